"""A model-labelled chat, with the replies of a model that had seen only the prompts."""

import json
import re
from collections.abc import Iterator
from typing import Any

import pytest

from nodes import ROOT
from stemedb import Key, Memory

FOLDER = ROOT / "sdk/conformance/chats"
CHAT = json.loads((FOLDER / "household.json").read_bytes())
FACTS = re.compile(r"^current facts.*\n((?:.*\n)*?)(?:what .*:$|no match|\Z)", re.M)
VALUES = re.compile(r'^(?:"[^"]*"|[^"(])* = (?:"[^"]*"|[^"(])*')  # a line without its notes


@pytest.fixture(scope="module")
def memory(url: str) -> Iterator[Memory]:
    recorded = json.loads((FOLDER / "household_replies.json").read_bytes())
    waiting: list[str] = []
    history = []
    with Memory(url, scope="noor", key=Key.generate(), model=lambda _: waiting.pop(0)) as memory:
        for turn, replies in zip(CHAT["turns"], recorded, strict=True):
            waiting += replies
            for role in ("user", "assistant"):
                history.append({"role": role, "content": turn[role], "timestamp": turn["time"]})
            stored = memory.remember_text(history, "chat", conversation="home")
            assert stored.complete, stored
            assert not waiting
        yield memory


@pytest.mark.parametrize("check", CHAT["checks"], ids=lambda check: check["ask"])
def test_the_model_labelled_chat(memory: Memory, check: dict[str, Any]) -> None:
    block = memory.context(check["ask"]).lower()
    facts = "".join(FACTS.findall(block + "\n"))
    asked = [line for line in facts.splitlines() if check.get("of", "") in line]
    current = " ".join(values for line in asked for values in VALUES.findall(line))

    def missing(name: str, text: str) -> list[str]:
        return [word for word in check.get(name, []) if word.lower() not in text]

    assert not [word for word in CHAT["forgotten"] if word in block], block
    assert not missing("facts", facts), block
    assert any(not missing("line", line) for line in facts.splitlines()), block
    assert not missing("current", current), block
    assert missing("not_current", current) == check.get("not_current", []), block
