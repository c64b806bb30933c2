"""Staying with one database, and passing the nodes of others by."""

from ._http import DATABASE_HEADER, Call
from ._io import Reply
from .errors import APIError, UnreachableError

type Failure = APIError | UnreachableError


def database_of(call: Call, reply: Reply) -> str:
    """The database that a new client stays with after this reply, if any.

    A node that cannot serve, or that has not accepted the API key, may be a stray one, and must
    not keep the client from the others.
    """
    needs_key = call.path.startswith("/v1/") and call.path != "/v1/health"
    if not needs_key or reply.status >= 500 or reply.status == 401:
        return ""
    return reply.headers.get(DATABASE_HEADER, "")


def is_other_database(failure: Failure) -> bool:
    return isinstance(failure, APIError) and failure.code == "other_database"


def lost_position(refusal: APIError) -> APIError:
    """The error for a position when only other databases answer."""
    texts = {name: refusal.problem.get(name, "") for name in ("detail", "fix")}
    return APIError({**texts, "code": "history_mismatch", "status": 409}, refusal.url)


def count_nodes(refusals: list[APIError]) -> int:
    """How many nodes have refused. One may do so repeatedly while another is skipped."""
    return len({refusal.url for refusal in refusals})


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
        elif self._call.has_position and count_nodes(self._others) >= self._nodes:
            return lost_position(refusal)
        return refusal

    def _read_was_refused(self) -> bool:
        refused = isinstance(self._own, APIError) and self._own.status == 503
        return refused and self._call.method == "GET"


class WatchRefusals:
    """The connections of a watch that other databases have refused in a row."""

    def __init__(self, attempts: int, nodes: int) -> None:
        self._attempts, self._nodes = attempts, nodes
        self._refusals: list[APIError] = []

    def note(self, failure: Failure) -> None:
        """Take the failure of a connection, and raise once the database seems to be replaced."""
        if not isinstance(failure, APIError) or not is_other_database(failure):
            self.clear()
            return

        self._refusals.append(failure)
        if len(self._refusals) >= self._attempts and count_nodes(self._refusals) >= self._nodes:
            raise lost_position(failure) from None

    def clear(self) -> None:
        """Start counting again."""
        self._refusals.clear()
