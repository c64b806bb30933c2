"""Entries with a single signer: votes, endorsements, epochs and supersessions."""

import time
from abc import ABC, abstractmethod
from collections.abc import Mapping
from dataclasses import MISSING, asdict, dataclass, field, fields, replace
from typing import Any, ClassVar, Literal, Self

from blake3 import blake3

from . import _cbor, _normalize, _zip215
from .errors import InvalidError
from .keys import Key, verify_signature

MAX_REASON_BYTES = 1024

_SUPERSESSION_TYPES = ("Replaces", "Refines", "Retracts", "Restores")
_NO_SIGNATURE = "00" * 64


@dataclass(frozen=True, kw_only=True)
class Entry(ABC):
    """What these entries share. The signer is part of the content, and `sign` fills it in."""

    kind: ClassVar[str]
    route: ClassVar[str]

    agent_id: str = ""
    timestamp: int = field(default_factory=lambda: int(time.time()))
    signature: str = _NO_SIGNATURE

    @abstractmethod
    def _items(self, agent: bytes) -> list[_cbor.Item]:
        """The validated elements of the content, up to the timestamp."""

    @classmethod
    def from_json(cls, data: Mapping[str, Any]) -> Self:
        """Read the form that the entry's route takes. Call `verify` before trusting it."""
        required = ["agent_id", *(each.name for each in fields(cls) if each.default is MISSING)]
        return cls(**_normalize.members(data, required, [each.name for each in fields(cls)]))

    def to_json(self) -> dict[str, Any]:
        """Return the form that the entry's route takes."""
        return {name: value for name, value in asdict(self).items() if value is not None}

    @property
    def content(self) -> bytes:
        """The canonical CBOR of all fields but the signature."""
        items = self._items(_normalize.binary(self.agent_id, "agent_id"))
        return _cbor.encode([*items, _normalize.timestamp(_normalize.zoned(self.timestamp))])

    @property
    def hash(self) -> str:
        """The hash of the content, which identifies the entry."""
        context = f"stemedb 2026 {self.kind} content v1"
        return blake3(self.content, derive_key_context=context).hexdigest()

    def sign(self, key: Key) -> Self:
        """Return a signed copy, or raise InvalidError for what a node would refuse."""
        entry = replace(self, agent_id=key.agent_id)
        return replace(entry, signature=key.sign(bytes.fromhex(entry.hash)))

    def verify(self) -> None:
        """Raise InvalidError unless the entry and its signature are valid."""
        message = bytes.fromhex(self.hash)
        if self.signature == _NO_SIGNATURE:
            raise InvalidError("unsigned", "signature", "none; use what sign(key) returns")
        verify_signature(self.agent_id, message, self.signature)


@dataclass(frozen=True)
class Vote(Entry):
    """An agent's weight, 0 to 1, on a claim. Its newest vote counts."""

    kind = "vote"
    route = "/v1/vote"

    assertion_hash: str
    weight: float

    def _items(self, agent: bytes) -> list[_cbor.Item]:
        claim = _normalize.binary(self.assertion_hash, "assertion_hash")
        return [claim, agent, _normalize.fraction(self.weight, "weight", "vote_invalid")]


@dataclass(frozen=True)
class Endorsement(Entry):
    """An agent's trust, 0 to 1, in another agent. A weight of 0 takes it back."""

    kind = "endorsement"
    route = "/v1/trust/endorsements"

    endorsed: str
    weight: float

    def _items(self, agent: bytes) -> list[_cbor.Item]:
        endorsed = _normalize.binary(self.endorsed, "endorsed")
        if endorsed == agent:
            raise InvalidError("endorsement_invalid", "endorsed", "endorse another agent")
        return [agent, endorsed, _normalize.fraction(self.weight, "weight", "endorsement_invalid")]

    def verify(self) -> None:
        """Raise InvalidError unless the signature is valid and both keys can have an owner."""
        for name, agent_id in (("agent_id", self.agent_id), ("endorsed", self.endorsed)):
            if not _zip215.is_owned(_normalize.binary(agent_id, name)):
                raise InvalidError("endorsement_invalid", name, "nobody owns this key")
        super().verify()


@dataclass(frozen=True)
class Epoch(Entry):
    """A named state of knowledge, such as an edition of a guideline."""

    kind = "epoch"
    route = "/v1/epoch"

    name: str
    supersedes: str | None = None
    supersession_type: Literal["Replaces", "Refines", "Retracts"] | None = None

    def _items(self, agent: bytes) -> list[_cbor.Item]:
        code, how = "epoch_invalid", 0
        if (self.supersedes is None) != (self.supersession_type is None):
            raise InvalidError(code, "supersession_type", "give it together with supersedes")
        if self.supersession_type is not None:
            allowed = _SUPERSESSION_TYPES[:3]
            how = 1 + _normalize.ordinal(self.supersession_type, allowed, "supersession_type", code)
        earlier = _normalize.optional_binary(self.supersedes, "supersedes")
        return [_normalize.name(self.name, "name", code), earlier, how, agent]


@dataclass(frozen=True)
class Supersession(Entry):
    """Replaces or refines a claim `by` another one, retracts it, or restores it."""

    kind = "supersession"
    route = "/v1/supersede"

    superseded: str
    type: Literal["Replaces", "Refines", "Retracts", "Restores"]
    by: str | None = None
    reason: str = ""

    def _items(self, agent: bytes) -> list[_cbor.Item]:
        code = "supersession_invalid"
        how = 1 + _normalize.ordinal(self.type, _SUPERSESSION_TYPES, "type", "invalid_field")
        if (self.by is not None) != (self.type in ("Replaces", "Refines")):
            raise InvalidError(code, "by", "give it with Replaces and Refines, and only then")
        if self.by == self.superseded:
            raise InvalidError(code, "by", "a claim cannot supersede itself; name another")
        reason = _normalize.text(self.reason, "reason", code)
        if len(reason.encode()) > MAX_REASON_BYTES:
            raise InvalidError(code, "reason", f"shorten it to {MAX_REASON_BYTES} bytes")
        superseded = _normalize.binary(self.superseded, "superseded")
        return [superseded, _normalize.optional_binary(self.by, "by"), how, reason, agent]


ENTRY_TYPES: Mapping[str, type[Entry]] = {
    "vote": Vote,
    "endorsement": Endorsement,
    "epoch": Epoch,
    "supersession": Supersession,
}
