"""What Memory answers. str() gives short text for a prompt, with stored text in quotes."""

import json
from dataclasses import dataclass

from .values import Value


@dataclass(frozen=True)
class Candidate:
    """One value of a question, with its share of the support."""

    value: Value
    share: float
    voices: int
    holds: bool  # whether it is an answer; several are if the predicate has many values


@dataclass(frozen=True)
class Fact:
    """The answer to one question, with the values that compete for it."""

    subject: str
    predicate: str
    status: str  # Unanimous, Agreed, Contested, Settled, or Unknown if nothing answers
    value: Value | None  # the settled value, or else the leading one
    unit: str  # of numbers, if the predicate is described
    candidates: list[Candidate]
    flags: list[str]  # what the content defence found, such as prompt_injection

    @property
    def contested(self) -> bool:
        """Whether the sources disagree and nobody has settled the question."""
        return self.status == "Contested"

    def __str__(self) -> str:
        if self.value is None:
            return f"{self.subject} {self.predicate} is unknown"
        notes = self.status
        if any(each.value != self.value for each in self.candidates):
            shares = (f"{_show(each.value)} {each.share:.0%}" for each in self.candidates)
            notes += ": " + ", ".join(shares)
        if self.flags:
            notes += "; flagged as " + ", ".join(self.flags)
        unit = f" {self.unit}" if self.unit and isinstance(self.value, float) else ""
        return f"{self.subject} {self.predicate} = {_show(self.value)}{unit} ({notes})"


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

    def __str__(self) -> str:
        verb = "denies" if self.denies else "says"
        return f"{_show(self.source)} ({self.source_class}) {verb} {_show(self.value)}"


@dataclass(frozen=True)
class Explanation(Fact):
    """An answer with the reason for it and the newest claims on the question."""

    reason: str
    evidence: list[Evidence]
    did_you_mean: list[tuple[str, str]]  # near questions, if nothing answers this one

    def __str__(self) -> str:
        near = [f"did you mean {subject} {predicate}?" for subject, predicate in self.did_you_mean]
        return "\n  ".join([super().__str__(), *map(str, self.evidence), *near])


def _show(value: Value) -> str:
    return json.dumps(value, ensure_ascii=False, default=str).removesuffix(".0")
