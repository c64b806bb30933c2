"""Memory.forget with the results of recall."""

import pytest

from stemedb import InvalidError, Key, Memory

LONG = "My locker code is 4711. " + "The weather was fine all week. " * 30
CODE = {"subject": "locker", "predicate": "code", "value": "4711", "quote": "code is 4711"}


@pytest.mark.parametrize("erase", [False, True])
def test_a_message_goes_with_its_claims(secured: tuple[str, str], name: str, erase: bool) -> None:
    url, root = secured
    with Memory(url, api_key=root, key=Key.generate(), scope=name) as memory:
        history = ["I own a kayak.", LONG]
        memory.remember_text(history, conversation="one", model=lambda _: [CODE])
        found = memory.recall("locker weather")
        assert len(found) == 3
        assert memory.forget(found, erase=erase) == 3
        assert memory.forget(found[0], erase=erase) == 0
        memory.remember_text([*history, "Bye."], conversation="one")
        assert [each.text for each in memory.recall("kayak locker weather")] == history[:1]
        kept = memory.client.query(f"{name}/*", include="superseded")["assertions"]
        assert ("is 4711" in str(kept)) != erase


def test_one_of_many_values_goes_alone(url: str, name: str) -> None:
    with Memory(url, key=Key.generate(), scope=name) as memory:
        memory.client.describe_predicate(name, values="many")
        memory.remember("user", name, ["sailing", "chess"], "chat")
        (found,) = memory.recall("chess")
        other = Memory(url, key=memory.key, scope="other")
        with other, pytest.raises(InvalidError, match="another scope"):
            other.forget(found)
        with pytest.raises(TypeError, match="reason="):
            memory.forget(found, "a mistake")
        with pytest.raises(TypeError, match="a subject and a predicate"):
            memory.forget("user")
        assert memory.forget(found, reason="a mistake") == 1
        assert memory.explain("user", name).text == "sailing"
