"""Storing a claim in place of others."""

from collections.abc import Mapping, Sequence
from contextlib import aclosing
from http import HTTPStatus
from typing import Any, TypeVar, cast

from ._lists import _MARK
from ._reads import Reads
from .claim import Claim
from .entries import Supersession
from .errors import APIError
from .keys import Key
from .options import Read
from .types import AssertResponse

# Marks in source_metadata
EVENT = "stemedb:event"
COMPLETE = "stemedb:complete"

_AnyClaim = TypeVar("_AnyClaim", bound=Claim)


async def correct(
    client: Reads, claim: Claim, targets: Sequence[str], key: Key, reason: str
) -> AssertResponse:
    """Send a correction, and sign it anew if it goes back to a claim that was stored before."""
    if not targets or any(each.agent_id != key.agent_id for each in claim.signatures):
        return await send(client, claim, targets, key, reason)

    claim = await _take_place(client, claim, targets, key)
    result = await send(client, claim, targets, key, reason)
    if await _goes_back(client, claim, targets[0], result):
        # The mark follows from the call, so that repeating it stores no further claim.
        result = await send(client, with_event(claim, targets[0][:16]), targets, key, reason)
    return result


async def send(
    client: Reads, claim: Claim, targets: Sequence[str], key: Key, reason: str
) -> AssertResponse:
    """Sign and send one request, and log no warning."""
    body = claim.sign(key).to_json()
    if targets:
        body["supersessions"] = [
            Supersession(old, "Replaces", claim.hash, reason).sign(key).to_json() for old in targets
        ]
    return cast(AssertResponse, await client._cluster.write("/v1/assert", body))


def with_event(claim: _AnyClaim, event: str, not_before: int = 0) -> _AnyClaim:
    """Return an unsigned copy that a node takes for a new claim."""
    return _marked(claim, {EVENT: event}, not_before)


def _marked(claim: _AnyClaim, marks: Mapping[str, object], not_before: int = 0) -> _AnyClaim:
    fields = dict(claim._fields)
    fields["source_metadata"] = {**fields.get("source_metadata", {}), **marks}
    fields["timestamp"] = max(fields["timestamp"], not_before)
    return claim.from_json(fields)


async def _take_place(client: Reads, claim: Claim, targets: Sequence[str], key: Key) -> Claim:
    """Mark the correction of what a writer has set.

    If it replaces all of that, it is complete too, or else the values from before would come back.
    If it replaces a part of a list, it joins the rest. If values were added since and none can
    come back, it gets no mark, so that the added ones stay.
    """
    if any(claim._fields.get("source_metadata", {}).get(n) for n in (_MARK, COMPLETE, "denies")):
        return claim
    try:
        old: Mapping[str, Any] = await client.get(targets[0])
    except APIError as error:
        if error.status != HTTPStatus.NOT_FOUND:
            raise
        return claim  # the node will refuse the correction

    marks = old.get("source_metadata", {})
    elsewhere = any(old[n] != claim._fields[n] for n in ("subject", "predicate", "source_hash"))
    if elsewhere or marks.get(COMPLETE) is not True:
        return claim

    needed = await _marks_in_place_of(client, old, targets, key)
    return _marked(claim, needed) if needed else claim


async def _marks_in_place_of(
    client: Reads, old: Mapping[str, Any], targets: Sequence[str], key: Key
) -> dict[str, object]:
    """Choose the marks by what the correction leaves of its signer's claims on the source."""
    mine: Read = {"agent_id": key.agent_id, "source_hash": old["source_hash"]}
    mine.update({"include": "superseded", "aliases": False})
    mark = old["source_metadata"].get(_MARK)

    passed = added = earlier = False
    async with aclosing(client._claims(old["subject"], old["predicate"], mine)) as claims:
        async for other in claims:  # newest first
            if other["timestamp"] < old["timestamp"] and (earlier or not added):
                break
            passed = passed or other["hash"] == old["hash"] or other["timestamp"] < old["timestamp"]
            if other["hash"] in targets:
                continue

            listed = mark and other.get("source_metadata", {}).get(_MARK) == mark
            if listed and other["timestamp"] == old["timestamp"]:
                return {_MARK: mark}
            if passed:
                earlier = earlier or not other.get("superseded")
            elif _is_addition_to(old, other):
                added = True
    return {} if added and not earlier else {COMPLETE: True}


def _is_addition_to(old: Mapping[str, Any], later: Mapping[str, Any]) -> bool:
    """Ignore what came after `old` was withdrawn, so that a repeated call gives the same marks."""
    in_time = all(later["log_index"] < each["log_index"] for each in old["supersessions"])
    return in_time and later.get("source_metadata", {}).get(COMPLETE) is not True


async def _goes_back(client: Reads, claim: Claim, target: str, result: AssertResponse) -> bool:
    """Whether the correction has failed only because the same claim was stored before."""
    why = result.get("why_not")
    if why and result.get("kept"):
        same_second = 0 < why.get("wins_at", 0) <= int(claim._fields["timestamp"])
        return same_second or why["reason"] in ("retracted", "restored")
    if not result.get("hint"):
        return False

    # The claim is withdrawn, and so is what it corrects. If an earlier call has put this very
    # claim in its place, this call is a late repeat of that one.
    old = await client.get(target)
    return not any(
        each.get("by") == claim.hash and each["log_index"] < result["index"]
        for each in old["supersessions"]
    )
