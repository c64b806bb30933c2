"""Warning of what is no error, but is probably not what the program means."""

import logging
import re
import time
from collections.abc import Iterable, Mapping
from datetime import datetime
from typing import Any

from .errors import APIError, UnreachableError
from .types import NameWarning, WhyNot

_LOGGER = logging.getLogger("stemedb")
_QUIET_REFUSALS = 3  # seconds; an ordinary failover is shorter

_EXPIRED = (
    "rows or values may be missing or out of order, because their history at that time has expired"
)
_THINNED = "replaced claims that have expired are left out"
_TRUNCATED_CELLS = "some cells are truncated, so they rest on only the newest claims"
_TRUNCATED_NOTE = re.compile(r"only the newest \d+ claims$")
_TIED = "some rows match only by a tie, so their value may not meet the condition"
_TIED_NOTE = re.compile(r"only by a tie with a value that does not$")

_FIRST_NAIVE_TIME: dict[str, object] = {}


class Warnings:
    """Logs the first write that does not count for each reason, and other surprises of writes."""

    def __init__(self) -> None:
        self._first: dict[str, WhyNot] = {}
        self._first_unpreferred: dict[str, NameWarning] = {}

    def note(self, why: WhyNot | None, others: Iterable[NameWarning] = ()) -> None:
        """Take the reason in a result, which is None if the write counts, and its warnings."""
        for warning in others:
            self._note_warning(warning)

        if why is None or why["reason"] == "later_date":
            return

        first = self._first.setdefault(why["reason"], why)  # atomic, so threads need no lock
        if first is why:
            _LOGGER.warning(
                "a write to StemeDB does not count (%s): %s; %s (logged once for each reason)",
                why["reason"],
                why["detail"],
                why["fix"],
            )

    def _note_warning(self, warning: NameWarning) -> None:
        """Log what a schema drops or copies, and each source's first unpreferred claim."""
        if warning["field"] in ("schema", "rules"):
            _LOGGER.warning("StemeDB: %s", warning["message"])
        elif warning["field"] == "source":
            first = self._first_unpreferred.setdefault(warning["name"], warning)
            if first is warning:
                _LOGGER.warning("StemeDB: %s (logged once for each source)", warning["message"])


class WatchRefusals:
    """Logs once that nodes keep refusing a watch. A watch that is accepted takes a new one."""

    def __init__(self) -> None:
        self._since: float | None = None
        self._logged = False

    def note(self, error: APIError | UnreachableError) -> None:
        """Take the failure of a connection."""
        if self._logged or not isinstance(error, APIError):
            return

        now = time.monotonic()
        if self._since is None:
            self._since = now
        if now - self._since >= _QUIET_REFUSALS:
            self._logged = True
            _LOGGER.warning(
                "StemeDB keeps refusing a watch, which gets no changes until a retry succeeds: %s",
                error,
            )


class Gaps:
    """Logs what the responses of one read lack, once for each reason.

    Whatever hands on less than a whole response, such as its rows or a file, passes it to `note`.
    """

    def __init__(self) -> None:
        self._logged: set[str] = set()

    def note(self, response: Mapping[str, Any]) -> None:
        """Take a response, or those of its members that mark it as incomplete."""
        notes = response.get("notes", ())  # names may stand anywhere but at their end
        expired = response.get("expired") or any(note.endswith("has expired") for note in notes)
        marks = {
            _EXPIRED: expired,
            _THINNED: response.get("thinned"),
            _TRUNCATED_CELLS: any(map(_TRUNCATED_NOTE.search, notes)),
            _TIED: any(map(_TIED_NOTE.search, notes)),
        }
        for gap, marked in marks.items():
            if marked and gap not in self._logged:
                self._logged.add(gap)
                _LOGGER.warning("a result from StemeDB is incomplete: %s", gap)


def is_ambiguous(moment: object) -> bool:
    """Whether it is a datetime without a zone, and the program's zone is not always UTC."""
    naive = isinstance(moment, datetime) and moment.utcoffset() is None
    return naive and bool(time.timezone or time.altzone)


def note_time(moment: object, field: str) -> None:
    """Log the first ambiguous time that is taken as UTC."""
    if not is_ambiguous(moment):
        return

    mine = object()
    if _FIRST_NAIVE_TIME.setdefault("caller", mine) is mine:  # atomic, so threads need no lock
        _LOGGER.warning(
            "%s %s has no time zone, so StemeDB takes it as UTC and not as local time (%s); "
            "use datetime.now(UTC), or .astimezone() for a local time (logged once)",
            field,
            moment,
            time.tzname[0],
        )
