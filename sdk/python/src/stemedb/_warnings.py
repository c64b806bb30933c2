"""Warning of what is no error, but is probably not what the program means."""

import logging
import time
from collections.abc import Iterable, Mapping
from datetime import datetime
from typing import Any

from .types import NameWarning, WhyNot

_LOGGER = logging.getLogger("stemedb")
QUIET_FAILURE = 3  # seconds; an ordinary failover is shorter

_THINNED = "replaced claims that have expired are left out"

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


class WatchFailures:
    """Logs once that a watch keeps failing, and again after a connection has worked."""

    def __init__(self) -> None:
        self._worked_at = time.monotonic()
        self._logged = False
        self._opened_at: float | None = None
        self._has_event = False

    def note_opened(self) -> None:
        """A node has accepted the watch."""
        self._opened_at = time.monotonic()

    def note_event(self) -> None:
        """The connection has brought an event."""
        self._has_event = True

    def note_ended(self, reason: object) -> None:
        """A connection has ended. It has worked if it has brought an event, or has lasted."""
        now = time.monotonic()
        lasted = self._opened_at is not None and now - self._opened_at >= QUIET_FAILURE
        if self._has_event or lasted:
            self._worked_at, self._logged = now, False
        self._opened_at, self._has_event = None, False

        if now - self._worked_at > QUIET_FAILURE:
            self.warn(reason)

    def warn(self, reason: object) -> None:
        """Log a failure that has lasted, unless an earlier one has been logged."""
        if not self._logged:
            self._logged = True
            _LOGGER.warning(
                "a watch of StemeDB keeps failing, and gets no changes until a retry succeeds: %s",
                reason,
            )


class Gaps:
    """Logs once that a list of claims lacks some that have expired."""

    def __init__(self) -> None:
        self._logged = False

    def note(self, response: Mapping[str, Any]) -> None:
        """Take a response of the list."""
        if response.get("thinned") and not self._logged:
            self._logged = True
            _LOGGER.warning("a result from StemeDB is incomplete: %s", _THINNED)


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
