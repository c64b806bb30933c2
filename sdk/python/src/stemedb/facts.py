"""What Memory answers. str() gives short text for a prompt, with stored text in quotes."""

import datetime
import json
from collections.abc import Mapping, Sequence
from dataclasses import KW_ONLY, dataclass, field, replace
from typing import Any

from . import types
from ._scope import Scope
from .claim import source_hash
from .values import Value

_PASSAGE = "stemedb:passage"
# JSON leaves these as they are, although they end a line.
_LINE_BREAKS = {code: f"\\u{code:04x}" for code in (0x85, 0x2028, 0x2029)}


class Remembered(types.AssertResponse, total=False):
    """What became of a value. For a list, `hash` is that of its first value."""

    notes: list[str]  # other spellings that were used, replaced values, and why it does not count
    results: list[types.BatchResult]  # for each value of a list


@dataclass(frozen=True)
class Candidate:
    """One value of a question, with its share of the support."""

    value: Value
    share: float
    voices: int
    holds: bool  # whether it is an answer; several are if the predicate has many values


@dataclass(frozen=True)
class SourcedValue:
    """One value of an answer, with the names of its strongest sources."""

    value: Value
    denied: bool  # it stands for "not value"
    text: str  # with its unit, and with "not" if it is denied
    sources: list[str]
    speakers: dict[str, str] = field(default_factory=dict)  # by source, if the message had a name
    # For each of the sources, what the node says of it: `signers`, and `cited` if its name is
    # a title and not what was signed
    citations: list[types.AnswerSource] = field(default_factory=list, repr=False, compare=False)

    def _origins(self) -> list[str]:
        return [_speaker_in(self.speakers.get(each, ""), each) for each in self.sources]

    def __str__(self) -> str:
        text = _words(self.text, [self.value])
        return f"{text} from {' and '.join(self._origins())}" if self.sources else text


@dataclass(frozen=True)
class Fact:
    """The answer to one question, as the node gave it."""

    subject: str
    predicate: str
    status: str  # Unanimous, Agreed, Contested, Settled, Quoted (a passage), or Unknown
    value: Value | None  # the first shown value, unless that is denied
    unit: str  # of numbers, if the predicate is described
    candidates: list[Candidate]
    flags: list[str]  # what the content defence found, such as prompt_injection
    _: KW_ONLY
    text: str = ""  # such as "20 mg", "peanuts, soy" or "not flu"
    verdict: str = "none"  # such as confirmed, disputed or settled; see docs/use/answers.md
    shown: list[SourcedValue] = field(default_factory=list)  # a decided value first
    against: list[SourcedValue] = field(default_factory=list)
    previously: list[SourcedValue] = field(default_factory=list)
    newer: Value | None = None  # what the newest evidence says, if it contradicts the answer
    incomplete: bool = False  # there are further values, or claims that were not read
    date: datetime.date | None = None  # of the newest claim for what is shown, in UTC
    matched: SourcedValue | None = None  # the value that the words of a search matched best
    standing: str = ""  # of that value: shown, against, compatible or previously
    alone: bool = False  # the result stands for that value only, as one of many
    scope: str = field(default="", repr=False)  # the prefix that was taken off the subject
    preferred: str = ""  # the source that gave the answer because a standing rule prefers it
    # For a passage: the answers to the claims from it, each with current, disputed or outdated
    drawn: list[tuple[str, Fact]] = field(default_factory=list)
    reply: list[Fact] = field(default_factory=list)  # the next speaker's, if the passage asks

    @property
    def passage(self) -> bool:
        """Whether this is a passage of a remembered text, which `text` then holds."""
        return self.predicate == _PASSAGE

    @property
    def sources(self) -> list[str]:
        """The names of the strongest sources of the shown values."""
        return list(dict.fromkeys(name for each in self.shown for name in each.sources))

    @property
    def contested(self) -> bool:
        """Whether the sources disagree and nobody has settled the question."""
        return self.status == "Contested"

    def __str__(self) -> str:
        return self._line()

    def _line(self, dated: bool = False) -> str:
        """The form for a block of context has the date, and quotes the names too."""
        question = " ".join(map(_show if dated else str, (self.subject, self.predicate)))
        if not self.shown and self.value is None and self.matched is None:
            return f"{question} is unknown"
        notes = self._notes(dated or self.passage)
        for standing, answer in self.drawn:
            notes.append(f"{'now' if standing == 'outdated' else standing}: {answer._line(dated)}")
        notes += [f"reply: {each._line(dated)}" for each in self.reply]
        values = [each.value for each in self.shown]
        text = _words(self.text, values) if self.shown else _show(self.value)
        if self.passage:
            return f"passage {text} ({'; '.join(notes)})"
        if not self.shown and self.matched:
            text = "nothing"
        return f"{question} = {text} ({'; '.join(notes)})"

    def _notes(self, dated: bool) -> list[str]:
        notes = [self.verdict if self.shown or self.matched else self.status]
        if self.sources:
            origins = dict.fromkeys(name for each in self.shown for name in each._origins())
            notes.append("from " + " and ".join(origins))
        if self.preferred:
            notes.append(f"a rule prefers {_show(self.preferred)}")
        if self.date and dated:
            notes.append(self.date.isoformat())
        if self.standing == "compatible":
            notes.append(f"compatible: {self.matched}")
        for label, others in (("against", self.against), ("previously", self.previously)):
            if others:
                notes.append(f"{label}: {', '.join(map(str, others))}")
        if self.newer is not None:
            notes.append(f"the newest evidence says {_show(self.newer)}")
        if self.incomplete:
            notes.append("more is not listed")
        if self.flags:
            notes.append("flagged as " + ", ".join(self.flags))
        return notes


@dataclass(frozen=True)
class Evidence:
    """One claim behind an answer."""

    hash: str
    value: Value
    denies: bool
    source: str  # its name if the claim carries it, or else its hash
    source_class: str
    agent_id: str
    timestamp: int
    previous: bool = False  # the answer lists its value as one that held before
    speaker: str = ""  # if it was drawn from a message that has a name

    def __str__(self) -> str:
        verb = "denies" if self.denies else "previously said" if self.previous else "says"
        origin = _speaker_in(self.speaker, self.source)
        return f"{origin} ({self.source_class}) {verb} {_show(self.value)}"


@dataclass(frozen=True)
class Explanation(Fact):
    """An answer with the reason for it and the newest claims on the question."""

    reason: str  # that of the decision, if there is one
    evidence: list[Evidence]
    did_you_mean: list[tuple[str, str]]  # near questions, if nothing answers this one
    _: KW_ONLY
    notes: list[str] = field(default_factory=list)  # on other spellings of the question

    def __str__(self) -> str:
        reason = self.reason if self.status != "Settled" else f"decided: {_show(self.reason)}"
        lines = [super().__str__(), *([reason] if self.shown else []), *map(str, self.evidence)]
        near = [f"did you mean {subject} {predicate}?" for subject, predicate in self.did_you_mean]
        return "\n  ".join([*lines, *near, *self.notes])


def _fact(scope: Scope, answer: Mapping[str, Any], values: Sequence[Mapping[str, Any]]) -> Fact:
    """Copy an Answer, and the values of a search hit or of the skeptic."""

    def sourced(name: str) -> list[SourcedValue]:
        return [_sourced(scope, each, answer) for each in answer.get(name, ())]

    shown = sourced("shown")
    status = answer["status"] if shown and answer["status"] != "NoClaims" else "Unknown"
    findings = (found for part in (answer, *values) for found in part.get("findings", ()))
    return Fact(
        subject=scope.shown_name(answer["subject"]),
        predicate=answer["predicate"],
        scope=scope.prefix,
        status="Settled" if "settled" in answer else status,
        value=shown[0].value if shown and not shown[0].denied else None,
        unit=answer.get("unit", ""),
        candidates=[
            Candidate(
                scope.shown_value(each["object"]), each["share"], each["voices"], each["holds"]
            )
            for each in values
        ],
        flags=sorted({found["code"] for found in findings}),
        text=_unscoped(scope, answer.get("text", ""), answer),
        verdict=answer.get("verdict", "none"),
        shown=shown,
        against=sourced("against"),
        previously=sourced("previously"),
        newer=scope.shown_value(answer["newer"]) if "newer" in answer else None,
        preferred=answer.get("rule", {}).get("prefer", ""),
        incomplete=bool(answer.get("unlisted") or answer.get("truncated")),
        date=_date(max((each["newest"] for each in answer.get("shown", ())), default=None)),
    )


def _sourced(scope: Scope, value: Mapping[str, Any], answer: Mapping[str, Any]) -> SourcedValue:
    return SourcedValue(
        scope.shown_value(value["value"]),
        value.get("denied", False),
        _unscoped(scope, value["text"], answer),
        [source["name"] for source in value["sources"]],
        {source["name"]: source["speaker"] for source in value["sources"] if "speaker" in source},
        list(value["sources"]),
    )


def _hit(scope: Scope, hit: Mapping[str, Any]) -> Fact:
    answer = hit.get("answer", hit)
    return replace(
        _fact(scope, answer, hit.get("top", ())),
        date=_date(hit.get("newest") if "top" in hit else answer["newest"]),
        matched=_sourced(scope, hit["value"], answer) if "value" in hit else None,
        standing=hit.get("standing", ""),
        alone=hit.get("alone", False),
        drawn=[(d["standing"], _fact(scope, d["answer"], ())) for d in hit.get("drawn", ())],
        reply=[_hit(scope, each) for each in hit.get("reply", ())],
    )


def _date(seconds: int | None) -> datetime.date | None:
    return datetime.datetime.fromtimestamp(seconds, datetime.UTC).date() if seconds else None


def _explanation(
    scope: Scope,
    answer: Mapping[str, Any],
    values: Sequence[Mapping[str, Any]],
    claims: Sequence[types.Assertion],
    notes: Sequence[str],
) -> Explanation:
    def questions(name: str) -> list[tuple[str, str]]:
        return [
            (scope.shown_name(near["subject"]), near.get("predicate", answer["predicate"]))
            for near in answer.get(name, ())
            if "subject" in near and scope.contains(near["subject"])
        ]

    others = [
        f"claims on {_show(subject)} {_show(predicate)} are not part of this answer"
        for subject, predicate in questions("other_spellings")
    ]
    return Explanation(
        **vars(_fact(scope, answer, values)),
        reason=answer.get("settled", {}).get("reason", _unscoped(scope, answer["reason"], answer)),
        evidence=[_evidence(scope, claim, answer) for claim in claims],
        did_you_mean=questions("did_you_mean"),
        notes=[*notes, *others],
    )


def _evidence(scope: Scope, claim: types.Assertion, answer: Mapping[str, Any]) -> Evidence:
    metadata = claim.get("source_metadata", {})
    name = str(metadata.get("source"))
    denies = metadata.get("denies") is True
    previous = [
        spelling
        for each in answer.get("previously", ())
        for spelling in (each["value"], *(source["wrote"] for source in each["sources"]))
    ]
    named = claim["source_hash"] == source_hash(name) or claim["source_hash"][:16] == metadata.get(
        "text"
    )
    return Evidence(
        hash=claim["hash"],
        value=scope.shown_value(claim["object"]),
        denies=denies,
        source=name if named else claim["source_hash"],
        source_class=claim["source_class"],
        agent_id=claim["signatures"][0]["agent_id"],
        timestamp=claim["timestamp"],
        previous=not denies and claim["object"] in previous,
        speaker=str(metadata.get("stemedb:speaker", "")),
    )


def _unscoped(scope: Scope, text: str, answer: Mapping[str, Any]) -> str:
    lists = (answer.get(name, ()) for name in ("shown", "against", "compatible", "previously"))
    values = (each["value"] for listed in lists for each in listed)
    return scope.shown_text(text, *(v["value"] for v in values if v["type"] == "Reference"))


def _speaker_in(speaker: str, source: str) -> str:
    return _show(f"{speaker} in {source}" if speaker else source)


def _words(text: str, values: Sequence[Value]) -> str:
    """Quote the text of some values, unless they are all numbers or booleans."""
    return text if all(isinstance(each, float | bool) for each in values) else _show(text)


def _show(value: Value | None) -> str:
    text = json.dumps(value, ensure_ascii=False, default=str)
    return text.translate(_LINE_BREAKS).removesuffix(".0")
