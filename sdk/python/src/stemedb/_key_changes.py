"""Successions and revocations of signing keys, as docs/reference/signing.md defines them."""

from collections.abc import Iterable

from blake3 import blake3

from . import _cbor, _normalize
from .keys import verify_signature


def verify(kind: str, data: object) -> tuple[str, int]:
    """Return the hash and the number of signatures, which is 0 if an administrator made it."""
    if kind == "succession":
        signers = {"agent_id": "signature", "successor": "successor_signature"}
        optional = tuple(signers.values())
    else:
        signers, optional = {"agent_id": "signature"}, ("signature", "after", "voids")
    record = _normalize.members(data, (*signers, "timestamp"), optional)
    content: list[_cbor.Item] = [_normalize.binary(record[key], key) for key in signers]
    content.append(_normalize.timestamp(record["timestamp"]))
    context = f"stemedb 2026 {kind} content v1"
    content_hash = blake3(_cbor.encode(content), derive_key_context=context).digest()
    if not any(field in record for field in signers.values()):
        return content_hash.hex(), 0
    if "after" in record or "voids" in record:
        raise ValueError("a key can revoke itself only from now on")
    for key, field in signers.items():
        verify_signature(record[key], content_hash, record[field])
    return content_hash.hex(), len(signers)


def line_of(key: str, successions: Iterable[tuple[str, str]]) -> set[str]:
    """The keys that are one voice with a key, given pairs of a key and its successor."""
    later = dict(successions)
    line = {key}
    for links in (later, {successor: old for old, successor in later.items()}):
        at = key
        while (at := links.get(at, key)) not in line:
            line.add(at)
    return line
