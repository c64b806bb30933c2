"""Warning of writes that do not count."""

import logging

from .types import WhyNot

_LOGGER = logging.getLogger("stemedb")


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
