"""Offline verification of receipts (docs/use/receipts.md)."""

import math
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from typing import Any

from blake3 import blake3

from . import _key_changes, _normalize, _zip215
from .claim import Claim
from .entries import Vote
from .errors import VerificationError
from .keys import verify_signature

_STATEMENT_CONTEXT = "stemedb 2026 answer receipt v1"
_EVIDENCE_CONTEXT = "stemedb 2026 receipt evidence v1"


@dataclass(frozen=True)
class ReceiptReport:
    """What a verified receipt holds. Rely on `statement`, not on the answer it came with."""

    statement: Mapping[str, Any]
    claims: list[Claim]
    votes: list[Vote]
    legacy: int  # signatures of version 1, which do not cover the value
    ownerless: int  # signatures by keys that nobody owns, which prove nothing


def verify_receipt(
    receipt: Mapping[str, Any], node_keys: Mapping[str, Any] | Iterable[str]
) -> ReceiptReport:
    """Check the node's signature, the hash of the evidence, and each claim and vote in it.

    `receipt` is a receipt or an answer that has one. `node_keys` are the keys that you trust,
    in hexadecimal or as `Client.node_keys` returns them. In that form they also tell of
    signatures that a revocation has voided since. Raises VerificationError.

    This does not compute the answer again; `stemectl answer verify-receipt` does.
    """
    revoked = ()
    if isinstance(node_keys, Mapping):
        revoked = node_keys.get("revoked", ())
        node_keys = [entry["key"] for entry in node_keys["keys"]]
    trusted = {node_keys} if isinstance(node_keys, str) else set(node_keys)
    try:
        receipt = receipt.get("receipt", receipt)
        _check_revocations(receipt, revoked)
        return _verify(receipt, trusted)
    except KeyError as error:
        raise VerificationError(f"invalid receipt: the field {error} is missing") from error
    except (ValueError, TypeError, AttributeError, RecursionError) as error:
        raise VerificationError(f"invalid receipt: {error}") from error


def _verify(receipt: Mapping[str, Any], trusted: set[str]) -> ReceiptReport:
    statement, evidence, node_key = receipt["statement"], receipt["evidence"], receipt["node_key"]
    if statement["version"] not in (1, 2, 3, 4, 5, 6, 7, 8, 9):
        raise ValueError("its version is unknown; upgrade this package")
    if node_key not in trusted:
        raise ValueError("it is not signed with one of the given node keys")
    verify_signature(node_key, _digest(_STATEMENT_CONTEXT, statement), receipt["signature"])
    if _digest(_EVIDENCE_CONTEXT, evidence).hex() != statement["evidence_hash"]:
        raise ValueError("the evidence does not match the statement")

    if statement.get("settled", {}).get("valid_until", math.inf) <= statement["at"]:
        raise ValueError("its decision has ended by the time of the answer")

    successions = evidence.get("successions", ())
    for succession in successions:
        _key_changes.verify("succession", succession)
    agent_keys = _key_changes.line_of(
        statement.get("parameters", {}).get("agent_id", ""),
        ((each["agent_id"], each["successor"]) for each in successions),
    )
    claims = [_check_claim(statement, data, agent_keys) for data in evidence["claims"]]
    if [claim.hash for claim in claims] != statement["claims"] or len(set(claims)) < len(claims):
        raise ValueError("the evidence does not have each claim of the statement exactly once")
    all_votes = [Vote.from_json(data) for data in evidence.get("votes", ())]
    votes = [vote for vote in all_votes if not _is_ownerless(vote.agent_id)]
    _check_votes(statement, votes)

    signatures = [signature for claim in claims for signature in claim.signatures]
    legacy = sum(signature.version == 1 for signature in signatures)
    ownerless = sum(_is_ownerless(signature.agent_id) for signature in signatures)
    return ReceiptReport(statement, claims, votes, legacy, ownerless + len(all_votes) - len(votes))


def _check_revocations(receipt: Mapping[str, Any], revoked: Iterable[Mapping[str, Any]]) -> None:
    evidence, index = receipt["evidence"], receipt["statement"]["index"]
    signed = [each for claim in evidence["claims"] for each in claim["signatures"]]
    signed += evidence.get("editions", ())
    # A vote does not say where it is in the log, so it is taken to be as late as the receipt.
    signed += [{**vote, "log_index": index} for vote in evidence.get("votes", ())]
    for key in revoked:
        if index < key["log_index"] and any(
            each["agent_id"] == key["agent_id"] and each["log_index"] >= key["void_from"]
            for each in signed
        ):
            raise ValueError(f"the key {key['agent_id']} has been revoked since it signed evidence")


def _check_claim(
    statement: Mapping[str, Any], data: Mapping[str, Any], agent_keys: set[str]
) -> Claim:
    claim = Claim.from_answer(data)
    if claim.hash != data["hash"]:
        raise ValueError(f"claim {data['hash']!r:.66} does not match its hash")
    if data.get("void"):
        raise ValueError(f"claim {claim.hash} is void, because its signing key is revoked")
    claim.verify(allow_legacy=True)
    description = statement.get("description", {})
    subjects = statement.get("names") or [statement["subject"]]
    predicates = [statement["predicate"], description.get("name"), *description.get("aliases", ())]
    if claim.subject not in subjects or claim.predicate not in predicates:
        raise ValueError(f"claim {claim.hash} is on another question")
    for name, wanted in statement.get("parameters", {}).items():
        if not _passes_filter(data, name, agent_keys if name == "agent_id" else wanted):
            raise ValueError(f"claim {claim.hash} does not pass the filter {name}")
    return claim


def _passes_filter(claim: Mapping[str, Any], name: str, wanted: Any) -> bool:
    match name:
        case "agent_id":
            return any(signature["agent_id"] in wanted for signature in claim["signatures"])
        case "source_class" | "source_hash" | "epoch":
            return bool(claim.get(name) == wanted)
        case "min_confidence":
            return bool(claim["confidence"] >= wanted)
        case "as_of":
            timed = {"valid_from", "valid_until"} & set(claim.get("source_metadata", ()))
            return bool(timed or claim["timestamp"] <= wanted)
    return True  # the other parameters depend on the cluster's state


def _check_votes(statement: Mapping[str, Any], votes: list[Vote]) -> None:
    listed = set(statement["claims"])
    for vote in votes:
        vote.verify()
        if vote.assertion_hash not in listed or vote.timestamp > statement["at"]:
            raise ValueError(f"vote {vote.hash} is on another question or later than the answer")
    if len({(vote.assertion_hash, vote.agent_id) for vote in votes}) < len(votes):
        raise ValueError("an agent votes twice on one claim")


def _digest(context: str, value: object) -> bytes:
    return blake3(_normalize.canonical_json(value), derive_key_context=context).digest()


def _is_ownerless(agent_id: str) -> bool:
    return _zip215.is_ownerless(_normalize.binary(agent_id, "agent_id"))
