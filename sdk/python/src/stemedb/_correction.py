"""Checking the node's plan for a correction, and storing a claim in place of others."""

import time
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any, cast

from ._http import Call, encode_json, read_json
from ._lists import _MARK
from ._question_names import QuestionNames, hash_of
from ._reads import Reads
from .claim import Claim
from .entries import Supersession
from .errors import VerificationError
from .keys import Key
from .types import AssertResponse, CorrectResponse

_EVENT = "stemedb:event"
_MAX_CORRECTED = 16  # by one request
_MAX_AHEAD = 24 * 60 * 60  # of this machine's clock, for a planned date
_FAULTY = "the node's plan for the correction is faulty, so nothing was signed"


@dataclass
class Plan:
    """A plan that has been checked: the claims to sign, and the hashes of those to withdraw."""

    claims: list[Claim]
    targets: list[str]
    response: CorrectResponse


async def plan(client: Reads, key: Key, claims: Sequence[Claim], **choices: Any) -> Plan:
    """Ask the node for a plan. `choices` are the other members of a CorrectRequest."""
    given = [{**each._fields, "signatures": []} for each in claims]
    request = {"agent_id": key.agent_id, "claims": given, **choices}
    call = Call("POST", "/v1/correct/prepare", {}, encode_json(request))
    response: CorrectResponse = await client._cluster.send(call, read_json)

    changes: Sequence[Mapping[str, Any]] = response["claims"]
    nothing_found = "replaces" in request and not changes and not response["withdrawn"]
    if {each["of"] for each in changes} != set(range(len(claims))) and not nothing_found:
        raise VerificationError(f"{_FAULTY}: it does not have the values that were given")
    for each in changes:
        if problem := _problem(request, each):
            raise VerificationError(f"{_FAULTY}: it changes {problem}")
    await _check_withdrawn(client, request, response["withdrawn"])

    planned = [_changed(claims[each["of"]], each) for each in changes]
    return Plan(planned, [old["hash"] for old in response["withdrawn"]], response)


def _problem(request: Mapping[str, Any], change: Mapping[str, Any]) -> str:
    """Name what a plan changes in a claim although the request does not leave it open."""
    given, inherit = request["claims"][change["of"]], request.get("inherit", ())
    for name in ("source_class", "confidence", "source_hash"):
        if change[name] != given[name] and name not in inherit:
            return name

    keeps_date = request.get("dated") or request.get("update")
    too_late = change["timestamp"] > time.time() + _MAX_AHEAD
    if change["timestamp"] != given["timestamp"] and (keeps_date or too_late):
        return "the date"

    allowed = {_EVENT, _MARK, "stemedb:complete", "stemedb:corrects", *({"denies"} & {*inherit})}
    period = {"valid_from", "valid_until"}
    if not request.get("update") and period.isdisjoint(given.get("source_metadata", ())):
        allowed |= {*period, "update"}
    return next((repr(name) for name in change.get("marks", ()) if name not in allowed), "")


async def _check_withdrawn(
    client: Reads, request: Mapping[str, Any], withdrawn: Sequence[Mapping[str, Any]]
) -> None:
    """Only named claims may go. If none is named, they must be on the question."""
    names, given = QuestionNames(client), request["claims"][0]
    for old in withdrawn:
        if "corrects" in request:
            asked = old["hash"] in request["corrects"]
        else:
            shown = "claim" in old and hash_of(old["claim"]) == old["hash"]
            asked = shown and await names.is_on(old["claim"], given["subject"], given["predicate"])
        if not asked:
            problem = f"the claim {old['hash'][:12]} is not what was to be corrected"
            raise VerificationError(f"{_FAULTY}: {problem}")


def _changed[AnyClaim: Claim](claim: AnyClaim, change: Mapping[str, Any]) -> AnyClaim:
    fields = dict(claim._fields)
    fields.update(
        {n: change[n] for n in ("timestamp", "source_class", "confidence") if n in change}
    )
    if marks := change.get("marks"):
        fields["source_metadata"] = {**fields.get("source_metadata", {}), **marks}
    return claim.from_json(fields)


def with_event[AnyClaim: Claim](claim: AnyClaim, event: str, not_before: int = 0) -> AnyClaim:
    """Return an unsigned copy that a node takes for a new claim."""
    date = max(claim._fields["timestamp"], not_before)
    return _changed(claim, {"timestamp": date, "marks": {_EVENT: event}})


async def correct(
    client: Reads, claim: Claim, targets: Sequence[str], key: Key, reason: str, **choices: Any
) -> AssertResponse:
    """Plan and store the correction of named claims. One that others have signed cannot change."""
    if not targets or any(each.agent_id != key.agent_id for each in claim.signatures):
        return await replace(client, claim, targets, key, reason, was_wrong=False)

    planned = await plan(client, key, [claim], corrects=list(targets), **choices)
    for each in planned.claims[:-1]:  # there is one for each period of the targets
        stored = await replace(client, each, [], key, reason)
        if is_hidden(stored):
            return {**stored, "kept": planned.targets}
    last, was_wrong = planned.claims[-1], not choices.get("update")
    return await replace(client, last, planned.targets, key, reason, was_wrong=was_wrong)


async def replace(
    client: Reads,
    claim: Claim,
    targets: Sequence[str],
    key: Key,
    reason: str,
    *,
    was_wrong: bool = True,
) -> AssertResponse:
    """Sign and store a claim as it is, and withdraw others with it. It logs no warning.

    What was wrong goes as of the claim's own date, so that no earlier day has both.
    """
    now = int(time.time())
    date = min(now, claim._fields["timestamp"]) if was_wrong else now
    entries = [
        Supersession(old, "Replaces", claim.hash, reason, timestamp=date).sign(key)
        for old in targets
    ]
    body = claim.sign(key).to_json()
    if entries:
        body["supersessions"] = [each.to_json() for each in entries[:_MAX_CORRECTED]]
    first = cast(AssertResponse, await client._cluster.write("/v1/assert", body))

    rest = list(targets[_MAX_CORRECTED:])
    if not rest:
        return first
    if _fails_despite(first, rest):
        return {**first, "kept": first.get("kept", []) + rest}

    for entry in entries[_MAX_CORRECTED:]:
        await client._cluster.write(entry.route, entry.to_json())
    update_report(first, await client._cluster.write("/v1/assert", body))
    return first


def _fails_despite(answer: AssertResponse, rest: Sequence[str]) -> bool:
    """Whether a correction cannot count even if the rest of its targets are withdrawn."""
    if is_hidden(answer):
        return True
    in_the_way = answer["why_not"].get("claims") if "why_not" in answer else None
    return "kept" in answer and not (in_the_way and in_the_way[0]["hash"] in rest)


def is_hidden(answer: AssertResponse) -> bool:
    return answer["status"] == "quarantined" or is_withdrawn(answer)


def is_withdrawn(answer: AssertResponse) -> bool:
    return "hint" in answer or ("why_not" in answer and answer["why_not"]["reason"] == "retracted")


def update_report(answer: Any, later: Mapping[str, Any]) -> None:
    """Take over what a later request has found out about the same statement."""

    def copy(into: Any, *names: str) -> None:
        for name in names:
            into.pop(name, None)
        into.update({name: value for name, value in later.items() if name in names})

    copy(answer, "index", "counts", "why_not", "kept", "own_claims")
    for result in answer.get("results", ()):
        copy(result, "counts", "why_not")
