"""The period that a correction takes over from the claims that it replaces."""

import math
import re
import time
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import UTC, datetime
from typing import Any, Self

from .claim import Claim
from .types import Assertion

_BOUND = re.compile(r"\d{4}(-\d\d(-\d\d(T\d\d:\d\d:\d\d(\.\d+)?(Z|[+-]\d\d:\d\d))?)?)?")
_FIRST_MOMENT = "0001-01-01T00:00:00Z"


@dataclass(frozen=True)
class Period:
    """When a claim holds, in Unix seconds. `marks` say that in its metadata, and may be empty."""

    start: float = -math.inf
    end: float = math.inf
    marks: Mapping[str, Any] = field(default_factory=dict, compare=False)

    @classmethod
    def of(cls, metadata: Mapping[str, Any] | None) -> Self:
        """Read a period as a node does, for which what is no time bounds nothing."""
        metadata, marks = metadata or {}, dict[str, Any]()
        start, end = _seconds(metadata.get("valid_from")), _seconds(metadata.get("valid_until"))
        if start is not None:
            marks["valid_from"] = metadata["valid_from"]
        if end is not None:
            marks["valid_until"] = metadata["valid_until"]
            if metadata.get("update") is True:  # so a context still names the standing value
                marks["update"] = True
        return cls(-math.inf if start is None else start, math.inf if end is None else end, marks)

    def __str__(self) -> str:
        bounds = ((word, self.marks.get(f"valid_{word}")) for word in ("from", "until"))
        return " ".join(f"{word} {bound}" for word, bound in bounds if bound)


def period_of(claim: Assertion) -> Period:
    return Period.of(claim.get("source_metadata"))


def of_named(old: Assertion, later: Iterable[Assertion]) -> Period:
    """Return the period of a claim that is singled out, up to where later claims took over.

    After "A from 2021" and "B from 2022", the period of A is from 2021 until 2022.
    """
    period = period_of(old)
    if not period.marks:
        return period

    for after in sorted(map(_period_or_date, later), key=lambda each: -each.start):
        if period.start < after.start < period.end <= after.end:
            marks = {**period.marks, "valid_until": after.marks["valid_from"]}
            period = replace(period, end=after.start, marks=marks)
    return period


def of_current(claim: Claim, claims: Sequence[Claim], replaced: Sequence[Assertion]) -> Period:
    """Return the period for one of the claims of a correction that singles nothing out.

    A value that is stated again keeps its own. Another one gets that of the newest claim that holds
    now, or else is yet to hold. In a list it gets one only if the dropped values agree on it.
    """
    now, denies = time.time(), _denies(claim._fields)
    open_ = [old for old in replaced if period_of(old).end > now and _denies(old) == denies]
    if not open_:
        return Period()

    current = [old for old in open_ if period_of(old).start <= now] or open_
    candidates = current if len(claims) == 1 else current + open_
    same = [old for old in candidates if old["object"] == claim._fields["object"]]
    if same or len(claims) == 1:
        return period_of((same or current)[0])

    stated = [each._fields["object"] for each in claims]
    dropped = [period_of(old) for old in current if old["object"] not in stated]
    periods = dropped or [period_of(old) for old in current]
    return periods[0] if len(set(periods)) == 1 else Period()


def _period_or_date(claim: Assertion) -> Period:
    if period_of(claim).marks:
        return period_of(claim)
    date = datetime.fromtimestamp(claim["timestamp"], UTC)
    return Period.of({"valid_from": f"{date:%Y-%m-%dT%H:%M:%SZ}"})


def _denies(claim: Mapping[str, Any]) -> bool:
    return (claim.get("source_metadata") or {}).get("denies") is True


def _seconds(bound: object) -> float | None:
    text = f"{bound:04}" if type(bound) is int else str(bound).strip()
    if not _BOUND.fullmatch(text):
        return None
    try:
        return datetime.fromisoformat(text + _FIRST_MOMENT[len(text) :]).timestamp()
    except ValueError:  # such as 30 February
        return None
