"""Worker processes, several event loops, proxies, and containers that start with an empty home."""

import asyncio
import copy
import gc
import json
import pickle
import ssl
import threading
import warnings
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import pytest

from fake_node import OK, FakeNodes
from stemedb import (
    AgentKeyWarning,
    AsyncClient,
    AsyncMemory,
    Client,
    Key,
    Keyring,
    LostKeyError,
    Memory,
    StemeDBError,
)


def test_a_copy_is_the_same_agent_in_the_same_scope(
    url: str, name: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    memory = Memory(url, agent=name, scope=name)
    saved = pickle.dumps(memory)
    memory.remember("me", "city", "Graz", "chat")
    monkeypatch.setenv("STEMEDB_KEYRING", str(tmp_path))  # as on another machine
    assert copy.deepcopy(memory).explain("me", "city").value == "Graz"
    assert pickle.loads(saved).forget("me", "city") == 1
    assert pickle.loads(pickle.dumps(memory.client)).health()["status"] == "ok"


def test_an_ssl_context_can_be_copied_but_not_pickled(url: str) -> None:
    client = Client(url, ca=ssl.create_default_context())
    assert copy.deepcopy(client).health()["status"] == "ok"
    with pytest.raises(TypeError, match="give ca as the path of a file"):
        pickle.dumps(client)


def test_each_event_loop_has_connections_that_end_with_it(url: str, name: str) -> None:
    gc.collect()
    with warnings.catch_warnings(record=True) as warned:
        warnings.simplefilter("always", ResourceWarning)
        memory = AsyncMemory(url, scope=name)
        asyncio.run(memory.remember("me", "city", "Graz", "chat"))
        memory = pickle.loads(pickle.dumps(memory))
        with ThreadPoolExecutor(2) as pool:
            facts = list(pool.map(lambda _: asyncio.run(memory.explain("me", "city")), range(6)))
        asyncio.run(memory.close())
        gc.collect()
    assert [fact.value for fact in facts] == ["Graz"] * 6
    assert not warned


@pytest.mark.parametrize("variable", ["HTTP_PROXY", "all_proxy"])
def test_only_other_machines_are_asked_through_a_proxy(
    url: str, fake: FakeNodes, variable: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    for name in ("NO_PROXY", "no_proxy", "HTTP_PROXY", "http_proxy"):
        monkeypatch.delenv(name, raising=False)
    monkeypatch.setenv(variable, fake.play(OK)[0])
    far = "http://node.invalid"
    for near in (url, url.replace("127.0.0.1", "localhost")):
        assert "leader" in Client(near).health()
        assert "leader" in asyncio.run(AsyncClient(near).health())
        both = Client([near, far])
        both._core._cluster.preferred = near
        assert "leader" in both.health()
    assert not fake.requests
    Client(far).health()
    assert [request.path for request in fake.requests] == [far + "/v1/health"]


def test_a_key_from_the_environment(
    url: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    key = Key(b"\x5e" * 32)
    key.save(tmp_path / "key.pem", name="ada")
    pem = (tmp_path / "key.pem").read_text()
    for form in (pem, pem.replace("\n", "\\n"), "5e" * 32 + "\n"):
        monkeypatch.setenv("STEMEDB_SIGNING_KEY", form)
        assert Memory(url).key.agent_id == key.agent_id
    monkeypatch.setenv("STEMEDB_SIGNING_KEY", "5e" * 31)
    with pytest.raises(StemeDBError, match="STEMEDB_SIGNING_KEY holds no signing key") as refusal:
        Key.from_env()
    assert "5e5e" not in str(refusal.value)


@pytest.mark.filterwarnings("error::stemedb.AgentKeyWarning")
def test_a_name_with_a_new_key_is_warned_once(url: str, name: str, key: Key) -> None:
    assert "notes" not in Memory(url, agent=name, scope=name).remember("me", "city", "Graz", "chat")
    same = Memory(url, agent=name, scope=name).correct("me", "city", "Linz", "call")
    assert "replaced nothing" not in str(same)

    with pytest.warns(AgentKeyWarning, match=f'"{name}" has the new key {key.agent_id[:12]}'):
        stored = Memory(url, agent=name, scope=name, key=key).correct("me", "job", "cook", "mail")
    assert "replaced nothing" in stored["notes"][0]
    assert "STEMEDB_SIGNING_KEY" in stored["notes"][1]
    Memory(url, agent=name, scope=name, key=key).remember("me", "pet", "cat", "chat")

    with pytest.warns(AgentKeyWarning, match="the two count as one"):
        Memory(url, agent=name + "2", scope=name, key=key).remember("me", "car", "none", "chat")


def test_a_restricted_api_key_writes_without_a_name(secured: tuple[str, str], name: str) -> None:
    url, root = secured
    body = {"role": "write", "subject_prefix": name + "/"}
    secret = Client(url, api_key=root).request("POST", "/v1/keys", body)["secret"]
    memory = Memory(url, agent=name, scope=name, api_key=secret)
    assert "notes" not in memory.remember("me", "city", "Graz", "chat")


@pytest.mark.filterwarnings("ignore::stemedb.AgentKeyWarning")
@pytest.mark.parametrize("agent", ["default", "redeployed", "restricted"])
def test_a_new_key_that_cannot_forget_or_replace_fails(
    secured: tuple[str, str], name: str, agent: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    url, secret = secured
    admin = Client(url, api_key=secret)
    if agent == "restricted":
        body = {"role": "write", "subject_prefix": name + "/"}
        secret = admin.request("POST", "/v1/keys", body)["secret"]
    old = Memory(url, agent=agent, scope=name, api_key=secret)
    old.remember("me", "city", "Graz", "chat")
    text = old.remember_text("My PIN is 7391.")

    monkeypatch.setenv("STEMEDB_KEYRING", str(tmp_path))
    new = Memory(url, agent=agent, scope=name, api_key=secret)
    new.remember("me", "pet", "cat", "chat")
    moved = {"action": "update", "subject": "me", "predicate": "city"}
    moved |= {"value": "Porto", "quote": "moved to Porto"}
    for call in (
        lambda: new.remember("me", "city", "Porto", "chat"),
        lambda: new.correct("me", "city", "Porto", "chat"),
        lambda: new.correct("me", "city", "Porto", "chat", replaces="Graz"),
        lambda: new.remember_text("I moved to Porto.", "chat", model=lambda _: [moved]),
        lambda: new.forget("me", "city"),
        lambda: new.forget_text(text),
        new.forget_all,
    ):
        with pytest.raises(LostKeyError, match=f"succeed {old.key.agent_id} {new.key.agent_id}"):
            call()
        assert new.explain("me", "city").text == "Graz"
    assert [each["predicate"] for each in admin.claims(name + "/me")] == ["city"]


def test_a_text_that_is_refused_in_a_later_reply_stores_no_fact(
    url: str, name: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    Memory(url, scope=name).remember("me", "city", "Graz", "form")
    monkeypatch.setenv("STEMEDB_KEYRING", str(tmp_path))
    replica, asked = Memory(url, scope=name), []

    def model(messages: Any) -> list[dict[str, str]]:
        asked.append(shown := str(json.loads(messages[1]["content"])["passages"]))
        return [
            {"action": "update", "subject": "me", "predicate": what, "value": value, "quote": value}
            for what, value in (("pet", "Tortoise"), ("city", "Porto"), ("job", "Baker"))
            if value in shown
        ]

    filler = " ".join(f"Day {n} was as calm as the one before." for n in range(300))
    with pytest.raises(LostKeyError):
        replica.remember_text(f"I have a Tortoise. {filler} I live in Porto.", model=model)
    assert len(asked) > 1
    assert [each["predicate"] for each in replica.client.claims(name + "/me")] == ["city"]

    asked.clear()
    text = replica.remember_text(f"I have a Tortoise. {filler} I am a Baker.", model=model)
    assert [each.value for each in text.claims] == ["Tortoise", "Baker"]
    assert len(asked) == len(set(asked))


def test_other_agents_and_writers_do_not_stop_a_memory(url: str, name: str, key: Key) -> None:
    Client(url).writer("crm", key=key).set(name + "/me", "city", "Linz")
    Memory(url, agent=name, scope=name).remember("me", "city", "Graz", "chat")

    for agent in ("default", name + "2"):
        memory = Memory(url, agent=agent, scope=name)
        assert memory.remember("me", "city", "Wels", "chat")["why_not"]["reason"] == "other_signer"
        assert len(memory.forget_all().others) == 2


def test_a_seed_stands_in_for_missing_keys(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    keyring = Keyring(tmp_path)
    kept = keyring.key("kept").agent_id

    monkeypatch.setenv("STEMEDB_KEYRING_SEED", "07" * 32)
    derived = "84d7b170facf840128967a47e447a6cabcf018ff033659433680341b9589f271"
    assert (keyring.key("Ärzte").agent_id, keyring.key("kept").agent_id) == (derived, kept)
    assert not keyring.path("Ärzte").exists()

    monkeypatch.setenv("STEMEDB_KEYRING_SEED", "short")
    with pytest.raises(StemeDBError, match="64 hexadecimal digits"):
        keyring.key("Ärzte")


def test_forty_models_wait_at_once(url: str, name: str, key: Key) -> None:
    everybody = threading.Barrier(40, timeout=90)

    def model(_: object) -> list[object]:
        everybody.wait()
        return []

    async def store() -> list[bool]:
        async with AsyncMemory(url, scope=name, key=key, model=model) as memory:
            calls = [memory.remember_text(f"I keep {n} hens.") for n in range(everybody.parties)]
            return [text.complete for text in await asyncio.gather(*calls)]

    assert all(asyncio.run(store()))
