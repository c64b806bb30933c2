"""The cases of sdk/conformance/memory."""

import json
from collections import defaultdict
from typing import Any

import pytest

from nodes import ROOT
from stemedb import Key, Memory, source_hash

CASES = {
    f"{file.stem}: {case['name']}": case
    for file in sorted((ROOT / "sdk/conformance/memory").glob("*.json"))
    for case in json.loads(file.read_bytes())
}


def play(memory: Memory, step: dict[str, Any], texts: dict[str, str]) -> str:
    """Take one step, and return what it shows."""
    args, options = step["args"], dict(step.get("options", {}))
    match step["do"]:
        case "remember_text":
            if "claims" in step:
                options["model"] = lambda _: json.dumps({"claims": step["claims"]})
            if replies := list(step.get("replies", ())):
                options["model"] = lambda _: replies.pop(0)
            text = memory.remember_text(*args, **options)
            texts[step.get("as", "")] = text.id
            return str(text)
        case "recall":
            found = memory.recall(*args, **options)
            return "\n".join([*map(str, found), *found.warnings])
        case "ask":
            return str(memory.explain(*args))
        case "forget_text":
            return "\n".join(memory.forget_text(texts[args[0]]).notes)
        case "retract_source":
            return str(memory.client.retract_source(source_hash(args[0]), "a test"))
    return str(getattr(memory, step["do"])(*args, **options))


@pytest.mark.parametrize("case", CASES)
def test_memory(case: str, url: str, name: str) -> None:
    keys: dict[str, Key] = defaultdict(Key.generate)
    texts: dict[str, str] = {}
    for number, step in enumerate(CASES[case]["steps"], 1):
        with Memory(url, key=keys[step.get("agent", "ann")], scope=name) as memory:
            shown = play(memory, step, texts)
        wrong = [
            *(f"lacks {each!r}" for each in step.get("has", ()) if each not in shown),
            *(f"has {each!r}" for each in step.get("lacks", ()) if each in shown),
            *(f"not once {each!r}" for each in step.get("once", ()) if shown.count(each) != 1),
        ]
        assert not wrong, f"step {number}:\n{shown}"
