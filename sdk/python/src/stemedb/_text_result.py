"""What became of a text, its passages and the claims in it."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from .values import Value


@dataclass(frozen=True)
class ExtractedClaim:
    """A claim that the model found."""

    hash: str
    subject: str
    predicate: str
    value: Value
    denies: bool
    action: str  # add, also, contradict or update
    quote: str
    passages: list[str]  # the hashes of those that the quotation is in
    replaced: list[str]  # the hashes of the agent's claims that it withdrew
    status: str


@dataclass(frozen=True)
class StoredPassage:
    """One passage of a text."""

    hash: str
    text: str
    status: str  # created, exists or quarantined
    flags: list[str]  # what the content defence found, such as prompt_injection


@dataclass(frozen=True)
class ForgottenValue:
    """A value that a person has asked to forget. It was retracted, and is still in the history."""

    subject: str
    predicate: str
    value: Value
    claims: list[str]  # the hashes of the retracted claims and passages
    passages: list[str]  # the subjects of those passages, whose predicate is stemedb:passage


@dataclass
class RememberedText:
    """What became of a text. `forget_text` takes it, or its `id`."""

    id: str
    passages: list[StoredPassage] = field(default_factory=list)  # of a conversation, the new ones
    claims: list[ExtractedClaim] = field(default_factory=list)
    notes: list[str] = field(default_factory=list)  # what was quarantined or left out, and why
    complete: bool = True  # false if the model failed on some of the passages
    forgotten: list[ForgottenValue] = field(default_factory=list)

    def __str__(self) -> str:
        counts = f"passages: {len(self.passages)}, claims: {len(self.claims)}"
        return "\n  ".join([f"text {self.id} ({counts})", *self.notes])


def _note_findings(name: str, stored: Mapping[str, Any], result: RememberedText) -> list[str]:
    flags = sorted({each["code"] for each in stored.get("findings", ())})
    if stored["status"] == "quarantined":
        found = f" ({', '.join(flags)})" if flags else ""
        result.notes.append(f"{name} is quarantined{found}, and hidden until it is reviewed")
    return flags
