"""What Memory.follow answers. str() gives short text for a prompt, with stored text in quotes."""

from collections.abc import Sequence
from dataclasses import dataclass

from . import types
from ._scope import Scope
from .facts import Fact, _fact, _show
from .values import Value


@dataclass(frozen=True)
class Hop:
    """One step of a chain."""

    start: str
    predicate: str
    backwards: bool
    value: Value | None  # where it leads; None if it leads nowhere, or to a denial
    text: str  # with its unit, and with "not" if it is denied
    verdict: str
    rival: bool  # it takes a value that lost
    fact: Fact | None  # the answer that it rests on, unless nothing is claimed


@dataclass(frozen=True)
class Chain:
    """One way along a path, up to the first hop that leads nowhere."""

    hops: list[Hop]
    verdict: str  # that of the weakest hop
    rival: bool

    def __str__(self) -> str:
        stops = [_show(hop.text) if hop.text else "nothing" for hop in self.hops]
        way = " > ".join([_show(self.hops[0].start), *stops])
        return f"{'if the rival is right: ' if self.rival else ''}{way} ({self.verdict})"


@dataclass(frozen=True)
class Followed:
    """Where a path leads."""

    text: str  # the ends of the chains that take no rival
    verdict: str  # the weakest of those chains, or none
    chains: list[Chain]
    incomplete: bool  # there may be further chains
    notes: list[str]

    def __str__(self) -> str:
        head = f"{_show(self.text) if self.text else 'nothing'} ({self.verdict})"
        more = ["more is not listed"] if self.incomplete else []
        return "\n  ".join([head, *map(str, self.chains), *more, *self.notes])


def _followed(scope: Scope, found: types.FollowResponse, notes: Sequence[str]) -> Followed:
    hops = [hop for chain in found["chains"] for hop in chain["hops"]]
    subjects = {hop["from"] for hop in hops}
    subjects |= {str(hop["to"]["value"]) for hop in hops if _leads_to_subject(hop)}

    def shown(hop: types.Hop) -> Hop:
        text = hop.get("text", "")
        return Hop(
            start=scope.shown_name(hop["from"]),
            predicate=hop["predicate"],
            backwards=hop.get("backwards", False),
            value=scope.shown_value(hop["to"]) if "to" in hop and not hop.get("denied") else None,
            text=scope.shown_text(text, *subjects) if _leads_to_subject(hop) else text,
            verdict=hop["verdict"],
            rival=hop.get("rival", False),
            fact=_fact(scope, hop["answer"], []) if "answer" in hop else None,
        )

    return Followed(
        text=scope.shown_text(found["text"], *subjects),
        verdict=found["verdict"],
        chains=[
            Chain([*map(shown, each["hops"])], each["verdict"], each.get("rival", False))
            for each in found["chains"]
        ],
        incomplete=bool(found.get("truncated") or found.get("next_cursor")),
        notes=[*notes, *(scope.shown_text(note, *subjects) for note in found.get("notes", ()))],
    )


def _leads_to_subject(hop: types.Hop) -> bool:
    return "to" in hop and hop["to"]["type"] == "Reference"
