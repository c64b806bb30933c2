"""Offline verification of exports (docs/reference/export-format.md), in constant memory."""

import json
import os
from collections import Counter
from dataclasses import dataclass, field
from typing import Any, BinaryIO

from blake3 import blake3

from . import _cbor, _key_changes, _normalize, _zip215
from .claim import Claim, source_hash
from .entries import ENTRY_TYPES
from .errors import VerificationError
from .keys import verify_signature

_MAX_LINE_BYTES = 7 << 20
_SECTIONS = (
    "revocation",
    "succession",
    "source",
    "epoch",
    "alias",
    "assertion",
    "source_status",
    "supersession",
    "vote",
    "endorsement",
    "label",
    "seeds",
    "decision",
    "predicate",
    "settlement",
    "erasure",
    "horizon",
)
_SORTED_WITH = {"cosignature": "assertion", "import_step": "supersession"}
_TOMBSTONE_SIGNERS = {"assertion": 16, "cosignature": 16, "vote": 1, "supersession": 1, "epoch": 1}


@dataclass(frozen=True)
class ExportReport:
    """What a verified export holds."""

    cluster_id: str
    index: int
    records: dict[str, int]  # by kind
    digest: str  # equal for clusters with equal content
    signatures: int
    legacy: int  # signatures of version 1, which do not cover the value
    ownerless: int  # signatures by keys that nobody owns, which prove nothing
    # The claims that a selection lacks: how many are "waiting" in quarantine, and "rejected".
    left_out: dict[str, int] = field(default_factory=dict)


def verify_export(file: str | os.PathLike[str] | BinaryIO) -> ExportReport:
    """Check every hash and signature, the order of the records, and the trailer.

    Raises VerificationError, which names the first faulty line.
    """
    if isinstance(file, str | os.PathLike):
        with open(file, "rb") as opened:
            return verify_export(opened)
    verifier = _Verifier(file)
    try:
        return verifier.run()
    except KeyError as error:
        raise VerificationError(f"line {verifier.line}: the field {error} is missing") from error
    except (ValueError, TypeError, AttributeError, RecursionError) as error:
        raise VerificationError(f"line {verifier.line}: {error}") from error


class _ContentDigest:
    """LtHash with 1,024 lanes of 16 bits, all kept in one integer."""

    _BYTES = 2048
    _HIGH_BITS = int.from_bytes(b"\x00\x80" * 1024, "little")
    _LOW_BITS = int.from_bytes(b"\xff\x7f" * 1024, "little")

    def __init__(self) -> None:
        self._lanes = 0

    def add(self, kind: str, element: bytes) -> None:
        context = "stemedb 2026 export content v1"
        hasher = blake3(kind.encode() + b"\0" + element, derive_key_context=context)
        expansion = int.from_bytes(hasher.digest(self._BYTES), "little")
        # The high bits are added by XOR, so that no carry crosses into the next lane.
        low = (self._lanes & self._LOW_BITS) + (expansion & self._LOW_BITS)
        self._lanes = low ^ ((self._lanes ^ expansion) & self._HIGH_BITS)

    def hexdigest(self) -> str:
        return blake3(self._lanes.to_bytes(self._BYTES, "little")).hexdigest()


class _Verifier:
    def __init__(self, file: BinaryIO) -> None:
        self.line = 0
        self._file = file
        self._digest = _ContentDigest()
        self._records: Counter[str] = Counter()
        self._place = (-1, 0, 0)
        self._signatures = self._legacy = self._ownerless = 0

    def run(self) -> ExportReport:
        raw = self._next_line()
        if not raw.startswith((b'{"stemedb_export":1,', b'{"stemedb_export":2,')):
            raise ValueError("not the header of an export of version 1 or 2")
        header = json.loads(raw, object_pairs_hook=_without_duplicates)
        cluster_id, index = header["cluster_id"], header["index"]
        checksum = blake3(raw)
        while not (raw := self._next_line()).startswith(b'{"end":'):
            checksum.update(raw)
            self._check_record(json.loads(raw, object_pairs_hook=_without_duplicates))
        self._check_trailer(raw, checksum.hexdigest())
        return ExportReport(
            cluster_id=cluster_id,
            index=index,
            records=dict(self._records),
            digest=self._digest.hexdigest(),
            signatures=self._signatures,
            legacy=self._legacy,
            ownerless=self._ownerless,
            left_out=header.get("left_out", {}),
        )

    def _next_line(self) -> bytes:
        self.line += 1
        raw = self._file.readline(_MAX_LINE_BYTES + 1)
        if len(raw) > _MAX_LINE_BYTES:
            raise ValueError(f"longer than {_MAX_LINE_BYTES} bytes")
        if not raw.endswith(b"\n"):
            raise ValueError("the file ends without a trailer; export it again")
        return raw

    def _check_record(self, data: object) -> None:
        required = ("kind", "position", "committed_at", "record")
        line = _normalize.members(data, required, ("hash", "authority", "quarantine"))
        kind, record = line["kind"], line["record"]
        section = record["of"] if kind == "tombstone" else kind
        self._check_order(_SORTED_WITH.get(section, section), line["position"])
        self._records[kind] += 1
        content_hash = None
        if kind in ("assertion", "cosignature"):
            content_hash = self._check_claim(record)
        elif kind == "tombstone":
            content_hash = self._check_tombstone(record)
        elif kind in ENTRY_TYPES:
            entry = ENTRY_TYPES[kind].from_json(record)
            content_hash = self._check_signer(kind, entry.hash, entry.to_json())
        elif kind == "import_step":
            content_hash = self._check_signer(kind, _import_step_hash(record), record)
        elif kind not in ("decision", "erasure"):
            if kind in ("succession", "revocation"):
                content_hash, signatures = _key_changes.verify(kind, record)
                self._signatures += signatures
            self._digest.add(kind, _normalize.canonical_json(record))
        if line.get("hash") != content_hash:
            raise ValueError("the hash does not match the record")
        text = record.get("content") if kind == "source" else None
        if text and source_hash(text) != record["hash"]:
            raise ValueError("the text of the source does not match its hash")

    def _check_order(self, section: str, position: str) -> None:
        index, offset = map(int, position.split("."))
        place = (_normalize.ordinal(section, _SECTIONS, "kind", "invalid_field"), index, offset)
        # The list of a revocation may take several lines, and a horizon has no position of its own.
        may_repeat = section in ("revocation", "horizon")
        if place < self._place or (place == self._place and not may_repeat):
            raise ValueError("the record is repeated or out of order")
        self._place = place

    def _check_claim(self, record: dict[str, Any]) -> str:
        claim = Claim.from_json(record)
        claim.verify(allow_legacy=True)
        for each in claim.signatures:
            self._signatures += 1
            self._legacy += each.version == 1
            self._ownerless += _zip215.is_ownerless(bytes.fromhex(each.agent_id))
            element = f"{claim.hash}{each.agent_id}{each.version:02x}{each.signature}"
            self._digest.add("signature", bytes.fromhex(element))
        return claim.hash

    def _check_signer(self, kind: str, content_hash: str, record: dict[str, Any]) -> str:
        agent_id, signature = record["agent_id"], record["signature"]
        self._signatures += 1
        if _zip215.is_ownerless(bytes.fromhex(agent_id)):
            self._ownerless += 1
        else:
            verify_signature(agent_id, bytes.fromhex(content_hash), signature)
        self._digest.add(kind, bytes.fromhex(content_hash + signature))
        return content_hash

    def _check_tombstone(self, data: object) -> str:
        """Adds the same elements to the digest as the record did before it was erased."""
        required = ("of", "hash", "timestamp", "signatures")
        record = _normalize.members(data, required, ("supersedes", "type"))
        kind, content_hash = record["of"], _normalize.binary(record["hash"], "hash")
        of_claim = kind in ("assertion", "cosignature")
        if not 0 < len(record["signatures"]) <= _TOMBSTONE_SIGNERS.get(kind, 0):
            raise ValueError("the signatures do not fit a tombstone of this kind")
        for each in record["signatures"]:
            agent, version = _normalize.binary(each["agent_id"], "agent_id"), each["version"]
            signature = _normalize.binary(each["signature"], "signature", 64)
            legacy, ownerless = of_claim and version == 1, _zip215.is_ownerless(agent)
            if version != 2 and not legacy:
                raise ValueError("a signature has an unknown version")
            if not legacy and not ownerless:  # version 1 signed the erased names
                verify_signature(each["agent_id"], content_hash, each["signature"])
            self._signatures += 1
            self._legacy += legacy
            self._ownerless += ownerless
            if of_claim:
                self._digest.add("signature", content_hash + agent + bytes([version]) + signature)
            else:
                self._digest.add(kind, content_hash + signature)
        return content_hash.hex()

    def _check_trailer(self, raw: bytes, checksum: str) -> None:
        trailer = {
            "end": True,
            "lines": self.line - 1,
            "records": dict(sorted(self._records.items())),
            "signatures": self._signatures,
            "digest": self._digest.hexdigest(),
            "blake3": checksum,
        }
        if raw != json.dumps(trailer, separators=(",", ":")).encode() + b"\n":
            raise ValueError("the trailer does not match: a line was changed, added or removed")
        if self._file.read(1):
            raise ValueError("data follows the trailer")


def _import_step_hash(data: object) -> str:
    """The hash of a step of an import. Its file and its team are not signed."""
    flags, counts = ("last", "keeps_dates"), ("added", "changed", "removed")
    required = ("import", "source_hash", "action", "timestamp", "agent_id", "signature")
    optional = ("hashes", "file", "team", "position", *flags, *counts)
    step = _normalize.members(data, required, optional)
    content: list[_cbor.Item] = [
        _normalize.binary(step["import"], "import"),
        _normalize.binary(step["source_hash"], "source_hash"),
        _normalize.name(step["action"], "action", "import_step_invalid"),
        [_normalize.binary(each, "hashes") for each in step.get("hashes", ())],
        _normalize.timestamp(step["timestamp"]),
        *(bool(step.get(name)) for name in flags),
        *(_normalize.timestamp(step.get(name, 0), name) for name in counts),
        _normalize.binary(step["agent_id"], "agent_id"),
    ]
    if position := _normalize.timestamp(step.get("position", 0), "position"):
        content.append(position)
    context = "stemedb 2026 import step content v1"
    return blake3(_cbor.encode(content), derive_key_context=context).hexdigest()


def _without_duplicates(pairs: list[tuple[str, Any]]) -> dict[str, Any]:
    # Another reader might take the value that was not verified.
    members = dict(pairs)
    if len(members) < len(pairs):
        raise ValueError("a field is given twice")
    return members
