import re

import pytest

from long_chat import QUESTIONS, TURNS, facts, play, unmarked
from stemedb import Memory


@pytest.fixture(scope="module")
def memories(url: str) -> tuple[Memory, Memory]:
    by_turn, by_session = Memory(url, scope="chat by turn"), Memory(url, scope="chat by session")
    play(by_turn, by_session)
    return by_turn, by_session


def test_a_third_of_the_questions_share_no_word_with_their_evidence() -> None:
    def words(text: str) -> set[str]:
        return set(re.findall(r"\w{4,}", text.lower()))

    hard = [each for each in QUESTIONS if each.evidence]
    assert (len(TURNS), len(QUESTIONS), len(hard)) == (150, 40, 14)
    for question in hard:
        (turn,) = (each for each in TURNS if question.evidence in each.said)
        assert not words(question.asked) & words(f"{turn.said} {turn.question}")


def test_context_has_the_answers_and_marks_what_is_stale(memories: tuple[Memory, Memory]) -> None:
    blocks = {each: memories[0].context(each.asked) for each in QUESTIONS}
    missed = [q.asked for q, block in blocks.items() if not all(a in block for a in q.answers)]
    stale = [line for block in blocks.values() for line in unmarked(block)]
    print(f"{len(QUESTIONS) - len(missed)} answers, {len(stale)} lines without their mark")
    assert len(missed) <= 3, missed
    assert stale == []


def test_turns_and_whole_sessions_give_the_same_facts(memories: tuple[Memory, Memory]) -> None:
    assert facts(memories[0]) == facts(memories[1])
