"""A client signs a node's plan for a correction only if it changes what was left open."""

from typing import Any

import pytest

from fake_node import Answer, FakeNodes
from stemedb import Claim, Client, Key, VerificationError

WRONG = "a" * 64
RIGHT = Claim("shed", "colour", "teal", "paint log", timestamp=1_700_000_000)
KEPT = ("timestamp", "source_class", "confidence", "source_hash")


@pytest.mark.parametrize(
    ("change", "target"),
    [
        ({"timestamp": 1_600_000_000}, WRONG),
        ({"source_class": "Regulatory"}, WRONG),
        ({"confidence": 0.5}, WRONG),
        ({"source_hash": "b" * 64}, WRONG),
        ({"marks": {"denies": True}}, WRONG),
        ({"of": 1}, WRONG),
        ({}, "c" * 64),
    ],
)
def test_a_faulty_plan_is_not_signed(change: dict[str, Any], target: str) -> None:
    planned = {"of": 0, **{name: RIGHT.to_json()[name] for name in KEPT}, **change}
    plan = {"claims": [planned], "withdrawn": [{"hash": target}], "index": 1}
    with FakeNodes() as nodes, Client(nodes.play(Answer(plan))) as db:
        with pytest.raises(VerificationError, match="nothing was signed"):
            db.correct(RIGHT, WRONG, Key.generate())
        assert len(nodes.requests) == 1
