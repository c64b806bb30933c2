from typing import Literal

import pytest

from stemedb import Memory
from stemedb.texts import Model
from team_log import QUESTIONS, Question, answers, current, extractor, play


def contexts(url: str, scope: str, model: Model | Literal[False]) -> dict[Question, str]:
    with Memory(url, scope=scope) as memory:
        play(memory, model)
        return {each: memory.context(each.asked) for each in QUESTIONS}


def test_context_has_the_current_states(url: str, name: str) -> None:
    blocks = contexts(url, name, extractor(recalled="add"))
    assert [each.asked for each, block in blocks.items() if not answers(each, block)] == []


def test_a_careless_model_hides_no_value_of_a_person(url: str, name: str) -> None:
    blocks = contexts(url, name, extractor(recalled="update"))
    misled = {each: block for each, block in blocks.items() if not answers(each, block)}
    assert len(misled) == 3
    for each, block in misled.items():
        line = f"{each.fact} = {current(each, block)} (according to the assistant; disputed; "
        assert f"{line}against: {each.answer}" in block


def test_a_failing_model_is_as_good_as_none(
    url: str, name: str, caplog: pytest.LogCaptureFixture
) -> None:
    def failing(_: object) -> str:
        raise RuntimeError("out of order")

    without = contexts(url, name + "a", False)
    blocks = contexts(url, name + "b", failing)
    held = [each for each in QUESTIONS if answers(each, without[each])]
    assert len(held) >= 16
    assert [each.asked for each in held if not answers(each, blocks[each])] == []
    assert "out of order" in caplog.text
