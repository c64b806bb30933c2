"""The cases of sdk/conformance/memory."""

import json
from collections import defaultdict
from collections.abc import Callable
from typing import Any

import pytest

from nodes import ROOT
from stemedb import InvalidError, Key, Memory, source_hash

CASES = {
    f"{file.stem}: {case['name']}": case
    for file in sorted((ROOT / "sdk/conformance/memory").glob("*.json"))
    for case in json.loads(file.read_bytes())
}


def model_of(step: dict[str, Any]) -> Callable[[Any], str] | None:
    if replies := list(step.get("replies", ())):
        return lambda _: replies.pop(0)
    if "claims" in step:
        return lambda _: json.dumps({"claims": step["claims"]})
    return None


def administer(memory: Memory, action: str, args: list[str]) -> object:
    """Take a step that is not a call of the memory."""
    if action == "alias":
        return memory.client.describe_predicate(args[0], aliases=[args[1]])
    if action == "retract_source":
        return memory.client.retract_source(source_hash(args[0]), "a test")

    successor = Key.generate()
    body = {"agent_id": memory.key.agent_id, "successor": successor.agent_id}
    memory._core.key = successor
    return memory.client.request("POST", "/v1/admin/successions", body)


def play(memory: Memory, step: dict[str, Any], texts: dict[str, str], scope: str) -> str:
    """Take one step, and return what it shows."""
    args, options = step["args"], dict(step.get("options", {}))
    match step["do"]:
        case "remember_text":
            text = memory.remember_text(*args, **options, model=model_of(step))
            texts[step.get("as", "")] = text.id
            return str(text)
        case "remember" | "correct":
            stored = getattr(memory, step["do"])(*args, **options)
            return "\nNote: ".join([stored["status"], *stored.get("notes", ())])
        case "alias" | "rotate" | "retract_source":
            return str(administer(memory, step["do"], args))
        case "claims":
            return "\n".join(
                f"{each['object']['value']} {each['source_class']} {each['confidence']:g}"
                for each in memory.client.claims(f"{scope}/{args[0]}", args[1])
            )
        case "answer" if options:
            answer = memory.client.answer(f"{scope}/{args[0]}", args[1], **options)
            return f"[{', '.join(sorted(each['text'] for each in answer['shown']))}]"
        case "answer":
            return f"[{', '.join(sorted(each.text for each in memory.explain(*args).shown))}]"
        case "recall":
            found = memory.recall(*args, **options)
            return "\n".join([*map(str, found), *found.warnings])
        case "ask":
            return str(memory.explain(*args))
        case "forget_text":
            return "\n".join(memory.forget_text(texts[args[0]]).notes)
    return str(getattr(memory, step["do"])(*args, **options))


@pytest.mark.parametrize("case", CASES)
def test_memory(case: str, url: str, name: str) -> None:
    keys: dict[str, Key] = defaultdict(Key.generate)
    texts: dict[str, str] = {}
    for number, step in enumerate(CASES[case]["steps"], 1):
        with Memory(url, key=keys[step.get("agent", "ann")], scope=name) as memory:
            if step.get("refused"):
                with pytest.raises(InvalidError) as refusal:
                    play(memory, step, texts, name)
                shown = str(refusal.value)
            else:
                shown = play(memory, step, texts, name)
            keys[step.get("agent", "ann")] = memory.key
        wrong = [
            *(f"lacks {each!r}" for each in step.get("has", ()) if each not in shown),
            *(f"has {each!r}" for each in step.get("lacks", ()) if each in shown),
            *(f"not once {each!r}" for each in step.get("once", ()) if shown.count(each) != 1),
        ]
        assert not wrong, f"step {number}:\n{shown}"
