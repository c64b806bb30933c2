"""Claims: building, hashing, signing and verifying them."""

import copy
import json
import struct
import time
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from datetime import date, datetime
from typing import Any, Self, TypedDict, Unpack

from blake3 import blake3

from . import _cbor, _normalize
from .errors import InvalidError
from .keys import Key, verify_signature
from .values import KINDS, Value, object_of, value_of

SOURCE_CLASSES = ("Regulatory", "Clinical", "Observational", "Expert", "Community", "Anecdotal")
LIFECYCLES = ("Proposed", "UnderReview", "Approved", "Deprecated", "Rejected")
MAX_CONTENT_BYTES = 62 << 10
MAX_DERIVED_FROM = 64
MAX_SIGNATURES = 16

_CONTEXT = "stemedb 2026 assertion content v2"
_REQUIRED = ("subject", "predicate", "object", "confidence", "source_hash", "timestamp")
_OPTIONAL = (
    "source_class",
    "source_metadata",
    "lifecycle",
    "parent_hash",
    "epoch",
    "visual_hash",
    "vector",
    "derived_from",
)


def source_hash(source: str) -> str:
    """Return the hash that identifies a source: BLAKE3 of its name, URL or text."""
    return blake3(source.encode()).hexdigest()


class ClaimOptions(TypedDict, total=False):
    """The optional fields of a claim."""

    source_hash: str  # instead of `source`
    source_class: str  # one of SOURCE_CLASSES; Anecdotal by default
    source_metadata: Mapping[str, Any]
    confidence: float  # 0 to 1; 1 by default
    timestamp: int | datetime  # now by default
    valid_from: str | date
    valid_until: str | date  # not included
    denies: bool  # the value is *not* the answer
    lifecycle: str  # one of LIFECYCLES; Proposed by default
    parent_hash: str  # makes the claim a lifecycle transition of that one
    derived_from: Iterable[str]
    epoch: str
    vector: Iterable[float]
    visual_hash: str


@dataclass(frozen=True)
class Signature:
    """An agent's signature on a claim. Version 1 covers only subject and predicate."""

    agent_id: str
    signature: str
    timestamp: int = 0
    version: int = 2


class Claim:
    """An immutable statement that a source gives `value` for a subject and predicate.

    The constructor normalises every field, and raises InvalidError for what a node would refuse.
    """

    def __init__(
        self,
        subject: str,
        predicate: str,
        value: Value,
        source: str | None = None,
        **options: Unpack[ClaimOptions],
    ) -> None:
        fields: dict[str, Any] = {
            "subject": _normalize.name(subject, "subject", "subject_invalid"),
            "predicate": _normalize.name(predicate, "predicate", "predicate_invalid"),
            "object": object_of(value),
            "confidence": 1,
            "source_class": "Anecdotal",
            "lifecycle": "Proposed",
            "timestamp": int(time.time()),
            **_normalize.members(options, (), ClaimOptions.__optional_keys__),
        }
        if source is not None and not isinstance(source, str):
            raise InvalidError("invalid_field", "source", "give a name or URL as a string")
        if bool(source) == ("source_hash" in fields):
            raise InvalidError("missing_field", "source", "give either source or source_hash")
        if source:
            fields["source_hash"] = source_hash(source)
        _move_qualifiers_to_metadata(fields)
        self._metadata = _normalize_options(fields)
        self._fields = fields
        self._dated = options.get("timestamp") is not None
        self._content = _encode(fields, self._metadata)
        self._signatures: tuple[Signature, ...] = ()

    @classmethod
    def from_json(cls, data: Mapping[str, Any]) -> Self:
        """Read the form that POST /v1/assert takes. Call `verify` before trusting it."""
        fields = _normalize.members(data, _REQUIRED, (*_OPTIONAL, "signatures"))
        signatures = fields.pop("signatures", ())
        claim = cls(value=value_of(fields.pop("object")), **fields)
        claim._signatures = tuple(
            Signature(**_normalize.members(s, ("agent_id", "signature"), ("timestamp", "version")))
            for s in signatures
        )
        return claim

    @classmethod
    def from_answer(cls, data: Mapping[str, Any]) -> Self:
        """Rebuild what was signed from a claim in an answer, to verify or co-sign it."""
        fields = {name: data.get(name) for name in (*_REQUIRED, *_OPTIONAL)}
        fields["lifecycle"] = data["stated_lifecycle"]
        fields["signatures"] = [
            {name: signature[name] for name in Signature.__dataclass_fields__}
            for signature in data["signatures"]
        ]
        return cls.from_json(fields)

    def to_json(self) -> dict[str, Any]:
        """Return every field, in the form that POST /v1/assert takes."""
        # The caller may change the result, and copy.deepcopy costs more than a signature.
        fields = {**self._fields, "object": dict(self._fields["object"])}
        if self._metadata is not None:
            fields["source_metadata"] = json.loads(self._metadata)
        for name in ("vector", "derived_from"):
            if name in fields:
                fields[name] = list(fields[name])

        return {**fields, "signatures": [dict(vars(each)) for each in self._signatures]}

    @property
    def subject(self) -> str:
        """What the claim is about."""
        return str(self._fields["subject"])

    @property
    def predicate(self) -> str:
        """The property of the subject."""
        return str(self._fields["predicate"])

    @property
    def value(self) -> Value:
        """What is claimed."""
        return value_of(self._fields["object"])

    @property
    def signatures(self) -> tuple[Signature, ...]:
        """The signatures so far."""
        return self._signatures

    @property
    def content(self) -> bytes:
        """The canonical CBOR of all fields but the signatures."""
        return self._content

    @property
    def hash(self) -> str:
        """The hash of the content, which identifies the claim."""
        return blake3(self._content, derive_key_context=_CONTEXT).hexdigest()

    def sign(self, *keys: Key) -> Self:
        """Return a copy that these keys have signed too."""
        message, now = bytes.fromhex(self.hash), int(time.time())
        by_agent = {signature.agent_id: signature for signature in self._signatures}
        for key in keys:
            by_agent.setdefault(key.agent_id, Signature(key.agent_id, key.sign(message), now))
        signed = copy.copy(self)
        signed._signatures = tuple(by_agent.values())
        return signed

    def verify(self, *, allow_legacy: bool = False) -> None:
        """Raise InvalidError unless the claim is signed and every signature is valid.

        `allow_legacy` admits what old clusters may hold: version 1, and keys that nobody owns.
        """
        _check_signers(self._signatures, allow_legacy)
        messages = {1: f"{self.subject}:{self.predicate}".encode(), 2: bytes.fromhex(self.hash)}
        for each in self._signatures:
            message = messages[each.version]
            verify_signature(each.agent_id, message, each.signature, allow_ownerless=allow_legacy)

    def __eq__(self, other: object) -> bool:
        """Claims with equal content are one claim, whoever signed them."""
        return isinstance(other, Claim) and self._content == other._content

    def __hash__(self) -> int:
        return hash(self._content)

    def __repr__(self) -> str:
        return f"<Claim {self.hash[:12]}: {self.subject!r} {self.predicate!r} {self.value!r}>"


def bound_of(value: object, field: str) -> object:
    """Write a date or a time as the bound of a period. Any other value stays as it is."""
    value = _normalize.zoned(value, field)
    if isinstance(value, datetime) and value.tzinfo is None:
        return value.isoformat() + "Z"
    return value.isoformat() if isinstance(value, date) else value


def _move_qualifiers_to_metadata(fields: dict[str, Any]) -> None:
    for name in ("valid_from", "valid_until", "denies"):
        qualifier = bound_of(fields.pop(name, None), name)
        if qualifier:
            fields["source_metadata"] = {**fields.get("source_metadata", {}), name: qualifier}


def _normalize_options(fields: dict[str, Any]) -> str | None:
    """Normalise the fields in place, and return the canonical text of the metadata."""
    fields["confidence"] = _normalize.fraction(
        fields["confidence"], "confidence", "confidence_out_of_range"
    )
    fields["timestamp"] = _normalize.timestamp(_normalize.zoned(fields["timestamp"]))
    if fields["source_class"] == "PeerReviewed":
        fields["source_class"] = "Clinical"
    metadata = None
    if "source_metadata" in fields:
        metadata = _normalize.metadata(fields["source_metadata"])
        fields["source_metadata"] = json.loads(metadata)
    if vector := _normalize.vector(fields.pop("vector", ())):
        fields["vector"] = list(vector)
    if premises := list(fields.pop("derived_from", ())):
        distinct = {_normalize.binary(premise, "derived_from") for premise in premises}
        if not len(distinct) == len(premises) <= MAX_DERIVED_FROM:
            detail = f"name at most {MAX_DERIVED_FROM} claims, each once"
            raise InvalidError("derived_from_invalid", "derived_from", detail)
        fields["derived_from"] = premises
    return metadata


def _encode(fields: Mapping[str, Any], metadata: str | None) -> bytes:
    vector = fields.get("vector")
    source_class, lifecycle = fields["source_class"], fields["lifecycle"]
    items = [
        fields["subject"],
        fields["predicate"],
        [KINDS.index(fields["object"]["type"]) + 1, fields["object"]["value"]],
        fields["confidence"],
        _normalize.ordinal(source_class, SOURCE_CLASSES, "source_class", "source_class_invalid"),
        _normalize.binary(fields["source_hash"], "source_hash"),
        metadata,
        _normalize.ordinal(lifecycle, LIFECYCLES, "lifecycle", "lifecycle_invalid"),
        _normalize.optional_binary(fields.get("parent_hash"), "parent_hash"),
        _normalize.optional_binary(fields.get("epoch"), "epoch"),
        _normalize.optional_binary(fields.get("visual_hash"), "visual_hash", 8),
        struct.pack(f"<{len(vector)}f", *vector) if vector else None,
        [bytes.fromhex(premise) for premise in fields.get("derived_from", ())],
        fields["timestamp"],
    ]
    content = _cbor.encode(items)
    if len(content) > MAX_CONTENT_BYTES:
        detail = f"the claim has {len(content)} bytes; shorten it to {MAX_CONTENT_BYTES}"
        raise InvalidError("too_large", "", detail)
    return content


def _check_signers(signatures: tuple[Signature, ...], allow_legacy: bool) -> None:
    field = "signatures"
    if not signatures:
        raise InvalidError("unsigned", field, "none; use the claim that sign(key) returns")
    if len(signatures) > MAX_SIGNATURES:
        raise InvalidError("too_many_signatures", field, f"give at most {MAX_SIGNATURES}")
    versions = {signature.version for signature in signatures}
    if not versions <= {1, 2}:
        raise InvalidError("signature_version_unsupported", field, "sign with version 2")
    if 1 in versions and not allow_legacy:
        raise InvalidError("signature_v1_disabled", field, "version 1 does not cover the value")
    if len(versions) > 1:
        raise InvalidError("signature_versions_mixed", field, "sign with version 2 only")
    if len({signature.agent_id for signature in signatures}) < len(signatures):
        raise InvalidError("duplicate_signer", field, "give one signature per agent")
