"""The proof of work that a cluster may ask of new agents (docs/operate/quotas.md)."""

from collections.abc import Iterable

from blake3 import blake3


def find_nonce(agent_id: str, timestamp: int, bits: int, nonces: Iterable[int]) -> int | None:
    """Return the first of the nonces whose proof has at least `bits` leading zero bits."""
    suffix = bytes.fromhex(agent_id) + timestamp.to_bytes(8)
    highest = ((1 << 256 - bits) - 1).to_bytes(32)
    for nonce in nonces:
        if blake3(nonce.to_bytes(8) + suffix).digest() <= highest:
            return nonce
    return None
