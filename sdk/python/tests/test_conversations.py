"""Conversations that grow, from end to end. The rules are tested in query/texts."""

import json
import os
import random
import re
import subprocess
import sys
import threading
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest

from nodes import ROOT, STEMEDB
from stemedb import APIError, Client, Key, Memory

START = 1714521600


@dataclass
class Life:
    """Makes up what a user says, and knows what a model should find in it and what still holds."""

    claims: dict[str, dict[str, object]] = field(default_factory=dict)  # by sentence
    standing: dict[str, str] = field(default_factory=dict)  # by sentence
    home: str = ""
    allergies: list[str] = field(default_factory=list)
    lockers: list[int] = field(default_factory=list)

    def say(self, sentence: str, predicate: str, value: str, action: str, **more: object) -> str:
        claim = {"subject": "user", "predicate": predicate, "value": value, "action": action}
        self.claims[sentence] = {**claim, "quote": sentence, **more}
        self.standing[sentence] = "disputed" if action == "contradict" else "current"
        return sentence

    def turn(self, n: int, event: str) -> tuple[str, str]:
        """Return what the user says, and the earlier sentence that it bears on."""
        if event == "move":
            earlier, self.home = self.home, f"I live in town{n}."
            self.standing[earlier] = "outdated"
            return self.say(self.home, "city", f"town{n}", "update"), earlier
        if event == "allergy":
            self.allergies.append(f"herb{n}")
            return self.say(f"I am allergic to herb{n}.", "allergy", f"herb{n}", "also"), ""
        if event == "retraction" and self.allergies:
            herb = self.allergies.pop(0)
            said, earlier = f"I was wrong about {herb}.", f"I am allergic to {herb}."
            self.standing[earlier] = "outdated"
            return self.say(said, "allergy", herb, "update", denies=True), earlier
        if event == "contradiction" and self.lockers:
            k = self.lockers.pop()
            said, earlier = f"Ben says that locker{k} is blue.", f"My locker{k} is red."
            self.standing[earlier] = "disputed"
            return self.say(said, f"locker{k}", "blue", "contradict"), earlier
        if event == "locker":
            self.lockers.append(n)
            return self.say(f"My locker{n} is red.", f"locker{n}", "red", "add"), ""
        return f"Thanks for tip {n % 7}.", ""

    def __call__(self, messages: list[dict[str, str]]) -> str:
        passages = json.loads(messages[1]["content"])["passages"]
        said = [each["text"].removeprefix("user: ") for each in passages]
        return json.dumps({"claims": [self.claims[each] for each in said if each in self.claims]})

    def check(self, memory: Memory, words: str, limit: int) -> set[str]:
        """Recall, check the mark of each statement, and return those statements."""
        seen = set()
        for fact in memory.recall(words, limit):
            if (sentence := fact.text.removeprefix("user: ")) in self.claims:
                assert [mark for mark, _ in fact.drawn] == [self.standing[sentence]], str(fact)
                assert self.standing[sentence] in str(fact)
                seen.add(sentence)
        return seen


def contents(db: Client, scope: str) -> list[Any]:
    """All claims of a scope, without what names the scope and the conversation."""
    return sorted(
        (
            re.sub(r"^[^/]*/(text:\w+)?", "", claim["subject"]),
            claim["predicate"],
            str(claim["object"]["value"]),
            claim["timestamp"],
            claim.get("superseded", False),
        )
        for claim in db.claims(f"{scope}/*", include="superseded")
    )


def test_a_chat_of_200_turns(url: str, db: Client, name: str, key: Key) -> None:
    events = ["move", "allergy", "allergy", "retraction", "locker", "contradiction", "talk", "talk"]
    life, history, draw = Life(), list[dict[str, str]](), random.Random(1)
    with (
        Memory(url, key=key, scope=f"{name}a") as whole,
        Memory(url, key=key, scope=f"{name}b") as window,
        Memory(url, key=key, scope=f"{name}c") as appended,
    ):
        for n in range(200):
            said, earlier = life.turn(n, draw.choice(events))
            history += [{"role": "user", "content": said}, {"role": "assistant", "content": "OK."}]
            options: dict[str, Any] = {"model": life, "timestamp": START + n // 4 * 3600}
            for text in (
                whole.remember_text(history, "chat", **options),
                window.remember_text(history[-9:], "chat", conversation="c", **options),
                appended.remember_text(
                    history[-2:], "chat", conversation="c", append=True, **options
                ),
            ):
                assert (len(text.passages), text.complete) == (2, True), f"turn {n}: {text}"
            seen = life.check((whole, window, appended)[n % 3], f"{said} {earlier}", 10)
            assert seen >= {said, earlier} & life.claims.keys()

        assert contents(db, f"{name}a") == contents(db, f"{name}b") == contents(db, f"{name}c")
        for word in ("live", "allergic", "wrong", "red", "blue"):
            assert life.check(whole, word, 200) >= {each for each in life.claims if word in each}
        assert f"I live in {whole.explain('user', 'city').value}." == life.home
        held = [each.value for each in whole.explain("user", "allergy").shown if not each.denied]
        assert set(held) <= set(life.allergies)
        assert len(held) > 1


@pytest.fixture
def memory(url: str, name: str, key: Key) -> Iterator[Memory]:
    with Memory(url, key=key, scope=name) as memory:
        yield memory


def test_a_history_may_outgrow_the_limit_of_a_text(memory: Memory) -> None:
    history = [f"Page {n}" + " " * 600_000 for n in range(14)]
    for turn in (1, 2, 3):
        assert len(memory.remember_text(history[:turn], "book").passages) == 1
    for too_much in (history[:5], history, history[0] * 2):
        with pytest.raises(APIError, match="body_too_large"):
            memory.remember_text(too_much, "book")


def test_calls_at_once_lose_nothing(memory: Memory) -> None:
    # All may land on one passage, and the text of an answer spells out ten values.
    said = [f"The crate holds item{n}." for n in range(10)]
    with ThreadPoolExecutor(len(said)) as pool:
        list(pool.map(lambda each: memory.remember_text(each, conversation="c", append=True), said))
    for n, each in enumerate(said):
        assert each in memory.recall(f"item{n}", 1)[0].text


def test_a_call_that_was_killed_before_its_extraction_is_finished(memory: Memory) -> None:
    def killed(_: object) -> str:
        raise KeyboardInterrupt

    life = Life()
    history = [["user", life.turn(1, "move")[0]]]
    with pytest.raises(KeyboardInterrupt):
        memory.remember_text(history, "chat", model=killed)
    for claims in (["town1"], []):
        history.append(["user", "Thanks."])
        text = memory.remember_text(history, "chat", model=life)
        assert [each.value for each in text.claims] == claims


def test_an_image_may_stand_in_place_of_a_message(memory: Memory) -> None:
    part = SimpleNamespace(text=None, inline_data=b"PNG")
    text = memory.remember_text([object(), b"PNG", part, "Is this a heron?"])
    assert [each.text for each in text.passages] == ["Is this a heron?"]
    assert "not text in messages 1, 2, 3" in str(text)


def test_erased_messages_are_not_stored_again(
    secured: tuple[str, str], name: str, key: Key
) -> None:
    url, root = secured
    with Client(url, api_key=root) as db, Memory(url, key=key, scope=name, api_key=root) as admin:
        created = db.request("POST", "/v1/keys", {"role": "write", "subject_prefix": f"{name}/"})
        history = [f"My doctor is Zofia {name}.", "My code is 4711."]
        with Memory(url, key=key, scope=name, api_key=created["secret"]) as agent:
            agent.remember_text(history, "chat")
            db.request("POST", "/v1/erasures", {"subjects": [f"Zofia {name}"], "reason": "asked"})
            assert db.request("GET", "/v1/erasures")["erasures"][-1]["claims"] == 1
            for said, erased in (("I row.", 2), ("I ski.", 1)):
                history.append(said)
                text = agent.remember_text(history, "chat")
                assert [each.text for each in text.passages] == [said]
                assert admin.forget_all(erase=True) == erased


def test_the_chat_loop_of_the_manual(tmp_path: Path) -> None:
    page = (ROOT / "docs/use/texts.md").read_text("utf-8")
    (loop,) = (each for each in re.findall(r"```python\n(.*?)```", page, re.S) if "while " in each)
    assert len(loop.splitlines()) <= 15
    assert "conversation=" in loop, "a trimmed history would store erased messages again"
    life = Life()

    class Handler(BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            messages = json.loads(self.rfile.read(int(self.headers["Content-Length"])))["messages"]
            extracts = '"claims"' in messages[0]["content"]
            asks = messages[-1]["content"].endswith("?")
            reply = life(messages) if extracts else messages[0]["content"] if asks else "OK."
            self.send_response(200)
            self.end_headers()
            self.wfile.write(json.dumps({"choices": [{"message": {"content": reply}}]}).encode())

    with HTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        program, replaced = re.subn("localhost:11434", f"127.0.0.1:{server.server_port}", loop)
        assert replaced == 1
        said = [life.turn(1, "move")[0], life.turn(2, "move")[0], "Do I live in town1?", "", ""]
        paths = {
            "PATH": f"{STEMEDB.parent}:{os.environ['PATH']}",
            "PYTHONPATH": str(ROOT / "sdk/python/src"),
        }
        done = subprocess.run(
            [sys.executable, "-c", program],
            input="\n".join(said),
            cwd=tmp_path,
            env={**os.environ, **paths},
            capture_output=True,
            text=True,
        )
        server.shutdown()
    assert re.search(r"I live in town1.*outdated.*town2", done.stdout), done.stdout + done.stderr
    assert done.returncode == 0, done.stderr
