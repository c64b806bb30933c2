"""Storing any number of claims in requests that stay within a node's limits."""

from collections.abc import Iterable, Iterator, Mapping

from ._cluster import MAX_PROOFS, Cluster
from ._http import Call, encode_json, read_json
from .claim import Claim
from .errors import BatchError, StemeDBError
from .types import BatchResponse

MAX_CLAIMS = 1000
MAX_BYTES = 1 << 20  # a node takes more, but wants a whole request within 30 s, also at 1 Mbit/s


async def store(cluster: Cluster, claims: Iterable[Claim], *, warn: bool = True) -> BatchResponse:
    """Send the claims, and number the results across all requests."""
    total: BatchResponse = {"results": [], "index": 0}
    results = total["results"]
    try:
        for lines in _split(claims):
            part = await _send_until_proven(cluster, lines, {})
            total["index"] = max(total["index"], part["index"])
            for result in part["results"]:
                result["line"] = len(results) + 1
                results.append(result)
                if warn:
                    cluster.warnings.note(result.get("why_not"), result.get("warnings", ()))
    except StemeDBError as error:
        message = f"claim {len(results) + 1} and those after it may not be stored: {error}"
        raise BatchError(message, results) from error
    return total


async def store_together(
    cluster: Cluster, claims: Iterable[Claim], parameters: Mapping[str, object]
) -> BatchResponse:
    """Send claims that fit into one request, and leave any warnings to the caller."""
    return await _send_until_proven(cluster, list(map(_line, claims)), parameters)


def _line(claim: Claim) -> bytes:
    return encode_json(claim.to_json()) + b"\n"


def _split(claims: Iterable[Claim]) -> Iterator[list[bytes]]:
    lines: list[bytes] = []
    size = 0
    for claim in claims:
        line = _line(claim)
        if len(lines) == MAX_CLAIMS or (lines and size + len(line) > MAX_BYTES):
            yield lines
            lines, size = [], 0
        lines.append(line)
        size += len(line)
    if lines:
        yield lines


async def _send_until_proven(
    cluster: Cluster, lines: list[bytes], parameters: Mapping[str, object]
) -> BatchResponse:
    """Send again the lines whose proof of work was spent, as happens after a lost answer."""
    answer = await _send(cluster, lines, parameters)
    for _ in range(MAX_PROOFS):
        codes = (result.get("code") for result in answer["results"])
        spent = [at for at, code in enumerate(codes) if code in ("work_reused", "work_stale")]
        if not spent:
            break
        again = await _send(cluster, [lines[at] for at in spent], parameters)
        answer["index"] = max(answer["index"], again["index"])
        for at, result in zip(spent, again["results"], strict=True):
            answer["results"][at] = result
    return answer


async def _send(
    cluster: Cluster, lines: list[bytes], parameters: Mapping[str, object]
) -> BatchResponse:
    call = Call("POST", "/v1/assert/batch", parameters, b"".join(lines), "application/x-ndjson")
    answer: BatchResponse = await cluster.send(call, read_json)
    if len(answer["results"]) != len(lines):
        raise StemeDBError(f"got {len(answer['results'])} results for {len(lines)} claims")
    return answer
