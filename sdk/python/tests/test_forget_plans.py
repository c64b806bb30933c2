"""What Memory signs of a node's plan for forgetting. The plans are tested in query/texts."""

import json
import time
from typing import Any

import pytest

from fake_node import Answer, FakeNodes
from nodes import ROOT
from stemedb import Key, Memory, VerificationError

CASES = json.loads((ROOT / "sdk/conformance/client/forget_plans.json").read_text())


def forget(memory: Memory, what: dict[str, Any]) -> list[str]:
    if "text" in what:
        return memory.forget_text(what["text"], "asked").restored
    if "all" in what:
        return memory.forget_all("asked").restored
    return memory.forget(what["subject"], what["predicate"], reason="asked").restored


@pytest.mark.parametrize("case", CASES["cases"], ids=lambda case: case["name"])
def test_only_what_was_asked_for_is_signed(fake: FakeNodes, case: dict[str, Any]) -> None:
    claims, now = CASES["claims"], int(time.time())
    names = {each["hash"]: name for name, each in claims.items()}

    def record(short: dict[str, Any]) -> dict[str, Any]:
        parts = {"claim", "replacement", "cause"} & short.keys()
        return {
            "type": short["type"],
            "superseded": claims[short.get("superseded", short["claim"])]["hash"],
            "timestamp": now - short.get("age", 0),
            **{part: claims[short[part]]["content"] for part in parts},
        }

    def answer(step: dict[str, Any]) -> Answer:
        if "records" not in step:
            return Answer(step["body"], step.get("status", 200))
        page = {
            "records": [record(each) for each in step["records"]],
            "claims": [claims[each]["hash"] for each in step["claims"]],
            "others": [],
        }
        return Answer({**page, **step.get("body", {})})

    urls = fake.play(*map(answer, case["exchanges"]))
    memory = Memory(urls, scope="ann", key=Key.generate(), exact_names=True)
    if case.get("faulty"):
        with pytest.raises(VerificationError, match="nothing was signed"):
            forget(memory, case["forget"])
    else:
        assert [names[each] for each in forget(memory, case["forget"])] == case["restored"]
    requests = []
    for request in fake.requests:
        body = json.loads(request.body or b"{}")
        signed = body.get("supersessions", [body])[0]
        path = request.path.partition("?")[0]
        if "superseded" in signed:
            assert (signed["reason"] == "asked") == (signed["type"] == "Retracts")
            path += f" {signed['type']} {names[signed['superseded']]}"
        requests.append(path)
    assert requests == [each["request"] for each in case["exchanges"]]
