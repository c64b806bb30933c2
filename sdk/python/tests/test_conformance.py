"""The cases of sdk/conformance."""

import io
import json
from typing import Any

import pytest

from nodes import ROOT
from stemedb import (
    Claim,
    Client,
    InvalidError,
    Key,
    VerificationError,
    verify_export,
    verify_receipt,
)
from stemedb._budget import cut_to_budget
from stemedb.entries import ENTRY_TYPES
from stemedb.keys import verify_signature
from stemedb.work import find_nonce

Case = dict[str, Any]


def cases(file: str, **having: object) -> pytest.MarkDecorator:
    every = json.loads((ROOT / "sdk/conformance" / file).read_bytes())
    chosen = [case for case in every if having.items() <= case.items()]
    assert chosen
    return pytest.mark.parametrize("case", chosen, ids=lambda case: case["name"])


def decode(case: Case) -> Any:
    kind = Claim if case["kind"] == "assertion" else ENTRY_TYPES[case["kind"]]
    return kind.from_json(case["input"])


@cases("vectors.json", signature_version=2)
def test_vectors(case: Case) -> None:
    entry = decode(case).sign(*(Key(bytes.fromhex(seed)) for seed in case["seeds"]))
    assert (entry.content.hex(), entry.hash) == (case["content"], case["hash"])
    sent = json.loads(json.dumps(entry.to_json()))
    assert_matches(sent.get("signatures", [sent]), case["signatures"])
    entry.from_json(sent).verify()


@cases("vectors.json", signature_version=1)
def test_legacy_vectors(case: Case) -> None:
    signatures = [{**each, "version": 1} for each in case["signatures"]]
    claim = Claim.from_json({**case["input"], "signatures": signatures})
    assert claim.hash == case["hash"]
    claim.verify(allow_legacy=True)


@cases("signatures.json")
def test_signatures(case: Case) -> None:
    verdict = "valid"
    try:
        verify_signature(case["agent_id"], bytes.fromhex(case["message"]), case["signature"])
    except InvalidError as error:
        verdict = error.code
    assert verdict == case["verdict"]


@cases("refusals.json")
def test_refusals(case: Case) -> None:
    with pytest.raises(InvalidError) as refusal:
        decode(case).verify()
    assert refusal.value.code == case["code"]


@cases("work.json")
def test_work(case: Case) -> None:
    agent, timestamp, nonce = case["agent_id"], case["timestamp"], case["nonce"]
    assert find_nonce(agent, timestamp, case["bits"], [nonce]) == nonce
    assert find_nonce(agent, timestamp, case["bits"] + 1, [nonce]) is None


@cases("exports.json", valid=True)
def test_valid_exports(case: Case) -> None:
    assert verify_export(io.BytesIO(case["text"].encode())).digest == case["digest"]


@cases("exports.json", valid=False)
def test_invalid_exports(case: Case) -> None:
    with pytest.raises(VerificationError, match=r"^line \d"):
        verify_export(io.BytesIO(case["text"].encode()))


@cases("receipts.json", valid=True)
def test_valid_receipts(case: Case) -> None:
    report = verify_receipt(case["receipt"], case["node_keys"])
    assert [claim.hash for claim in report.claims] == case["receipt"]["statement"]["claims"]


@cases("receipts.json", valid=False)
def test_invalid_receipts(case: Case) -> None:
    with pytest.raises(VerificationError):
        verify_receipt(case["receipt"], case["node_keys"])


@cases("answers.json")
def test_answers(case: Case, db: Client) -> None:
    for each in case["claims"]:
        claim = Claim.from_json(each["input"]).sign(Key(bytes.fromhex(each["seed"])))
        db.assert_claim(claim)
        Claim.from_answer(db.get(claim.hash)).verify()
    for question in case["questions"]:
        ask = getattr(db, question["route"].removeprefix("/v1/"))
        assert_matches(ask(**question["parameters"]), question["expect"])


def assert_matches(got: Any, expected: object) -> None:
    if isinstance(expected, dict):
        for name, member in expected.items():
            assert_matches(got[name], member)
    elif isinstance(expected, list):
        for pair in zip(got, expected, strict=True):
            assert_matches(*pair)
    else:
        assert got == expected


@cases("client/budgets.json")
def test_budgets(case: Case) -> None:
    assert cut_to_budget(case["context"], case["budget"], len).split("\n") == case["block"]
