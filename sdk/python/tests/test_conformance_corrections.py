"""The cases of sdk/conformance/client/corrections.json."""

import json
from collections.abc import Mapping
from typing import Any

import pytest

from nodes import ROOT
from stemedb import Claim, Client, Key

CASES = json.loads((ROOT / "sdk/conformance/client/corrections.json").read_bytes())


@pytest.mark.parametrize("case", CASES, ids=lambda case: case["name"])
def test_corrections(case: dict[str, Any], db: Client, key: Key, name: str) -> None:
    predicate = case.get("predicate", "colour")
    hashes: dict[str, str] = {}

    def take(step: dict[str, Any]) -> Mapping[str, Any]:
        date = 1_700_000_000 + 86_400 * step.get("day", 0)
        targets = [hashes[each] for each in step.get("of", ())]
        match step["do"]:
            case "retract":
                return db.retract(targets[0], key)
            case "restore":
                return db.restore(targets[0], key)
            case "set":
                writer = db.writer("paint log", key=key)
                written = writer.set(name, predicate, step["set"], timestamp=date)
                hashes.update(zip(step["set"], written["hashes"], strict=True))
                return written

        claim = Claim(name, predicate, step["value"], "paint log")
        if not step.get("undated"):
            claim = Claim(name, predicate, step["value"], "paint log", timestamp=date)
        if step["do"] == "assert":
            return db.assert_claim(claim.sign(key))
        return db.correct(claim, targets, key)

    for step in case["steps"]:
        result = take(step)
        hashes[step.get("as", step.get("value"))] = result["hash"]

        shown = sorted(str(each["value"]["value"]) for each in db.answer(name, predicate)["shown"])
        assert shown == step["answer"], step
        assert result["status"] == step.get("status", "created"), step
        assert len(result.get("kept", ())) == step.get("kept", 0), step
        if "replaced" in step:
            replaced = [each["object"]["value"] for each in result.get("replaced", ())]
            assert replaced == step["replaced"], step
