"""Warning of what is no error, but is probably not what the program means."""

import logging
import time
from datetime import datetime

from .errors import APIError, UnreachableError
from .types import WhyNot

_LOGGER = logging.getLogger("stemedb")
_QUIET_REFUSALS = 3  # seconds; an ordinary failover is shorter

_FIRST_NAIVE_TIME: dict[str, object] = {}


class Warnings:
    """Logs the first write that does not count for each reason."""

    def __init__(self) -> None:
        self._first: dict[str, WhyNot] = {}

    def note(self, why: WhyNot | None) -> None:
        """Take the reason in a result, which is None if the write counts."""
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


def note_expired_rows() -> None:
    """Log that a loop over the rows of a table may not see all of them."""
    _LOGGER.warning(
        "rows of a StemeDB table may be missing or out of order, "
        "because their history at that time has expired"
    )


def note_time(moment: object, field: str) -> None:
    """Log the first time without a zone, unless the program's zone is UTC all year round."""
    if not isinstance(moment, datetime) or moment.tzinfo or not (time.timezone or time.altzone):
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
