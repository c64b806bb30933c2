"""Staying with one database, and passing the nodes of others by."""

from ._http import DATABASE_HEADER, Call
from ._io import Reply
from .errors import APIError, UnreachableError

type Failure = APIError | UnreachableError


def database_of(reply: Reply) -> str:
    """The database that a new client stays with after this reply, if any.

    A node that cannot serve, or that does not know the API key, may be a stray one, and must not
    keep the client from the others.
    """
    if reply.status >= 500 or reply.status == 401:
        return ""
    return reply.headers.get(DATABASE_HEADER, "")


def is_other_database(failure: Failure) -> bool:
    return isinstance(failure, APIError) and failure.code == "other_database"


def lost_position(refusal: APIError) -> APIError:
    """The error for a position when only other databases answer."""
    texts = {name: refusal.problem.get(name, "") for name in ("detail", "fix")}
    return APIError({**texts, "code": "history_mismatch", "status": 409}, refusal.url)


class Failures:
    """Chooses the error to report among those of a call's attempts."""

    def __init__(self, call: Call, nodes: int) -> None:
        self._call, self._nodes = call, nodes
        self._others: list[APIError] = []  # the refusals of other databases
        self._own: Failure | None = None

    def report(self, latest: Failure) -> Failure:
        """Take the failure of an attempt, and return the error with which the call would end now.

        A refusal by the client's own database says most, and silence says least.
        """
        if isinstance(latest, APIError) and is_other_database(latest):
            self._others.append(latest)
        elif isinstance(latest, APIError) or not self._read_was_refused():
            self._own = latest

        if isinstance(self._own, APIError) or not self._others:
            return self._own or latest

        refusal = self._others[-1]
        if self._own:
            refusal.__cause__ = self._own
        elif self._call.has_position and len(self._others) >= self._nodes:
            return lost_position(refusal)
        return refusal

    def _read_was_refused(self) -> bool:
        refused = isinstance(self._own, APIError) and self._own.status == 503
        return refused and self._call.method == "GET"
