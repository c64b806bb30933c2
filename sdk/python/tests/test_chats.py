"""What the SDK adds to the node's rules for chats: its time zone, and what it asks and reports."""

import json
import re
import time
from collections.abc import Iterator
from datetime import datetime
from typing import Any

import pytest

from stemedb import APIError, Client, Key, Memory
from stemedb.forgetting import TextRemainsWarning


@pytest.fixture
def in_india(monkeypatch: pytest.MonkeyPatch) -> Iterator[None]:
    with monkeypatch.context() as patch:
        patch.setenv("TZ", "IST-5:30")
        time.tzset()
        yield
    time.tzset()


@pytest.mark.usefixtures("in_india")
def test_the_model_gets_the_speakers_date(url: str, db: Client, name: str) -> None:
    dates: list[str] = []

    def model(sent: list[Any]) -> list[object]:
        dates.append(json.loads(sent[1]["content"])["passages"][0]["date"])
        return []

    local = datetime.fromtimestamp(now := int(time.time()))
    with Memory(url, key=Key.generate(), scope=name, model=model) as memory:
        with pytest.raises(ValueError, match="no time zone"):
            memory.remember_text("I am in Pune.", timestamp=local)
        text = memory.remember_text("I am in Pune.", timestamp=local.astimezone())
        memory.remember_text("It is late.", timestamp=datetime.fromisoformat("2024-03-12T18:30-07"))
        memory.remember_text(["It is early."], timestamp=1710277200)  # 21:00 on the 12th in UTC
    assert db.get(text.passages[0].hash)["timestamp"] == now
    assert dates == [local.date().isoformat(), "2024-03-12", "2024-03-13"]


def test_an_erasure_takes_the_replies_and_names_other_mentions(
    secured: tuple[str, str], name: str
) -> None:
    url, root = secured
    with Memory(url, key=Key.generate(), scope=name, api_key=root) as memory:
        memory.remember("user", "city", "Graz", "form")
        memory.remember_text([("assistant", "You live in Graz.")])
        memory.remember_text([("user", "Graz is my city.")])
        note = memory.remember_text([("user", "The train ends in Graz.")])
        with pytest.warns(TextRemainsWarning, match=note.id):
            assert memory.forget("user", "city", erase=True) == 3
        assert [each.text for each in memory.recall("Graz")] == ["user: The train ends in Graz."]


@pytest.mark.parametrize("way_on", ["other_facts", "both"])
def test_an_erasure_stops_for_the_other_facts_of_a_message(
    secured: tuple[str, str], name: str, way_on: str
) -> None:
    url, root = secured
    facts = {"pin": "7391", "city": "Graz"}
    claims = [{"subject": "user", "predicate": p, "value": v, "quote": v} for p, v in facts.items()]
    with Memory(url, key=Key.generate(), scope=name, api_key=root) as memory:
        memory.remember("user", "pet", "cat", "form")
        memory.remember_text([("user", "I am in Graz, my PIN is 7391.")], model=lambda _: claims)
        pet, pin, city = (memory.explain("user", each) for each in ("pet", "pin", "city"))

        call = re.escape("forget('user', 'pin', erase=True, other_facts=True)")
        with pytest.raises(APIError, match=f'"user" "city".*{call}'):
            memory.forget("user", "pin", erase=True)
        with pytest.raises(APIError, match="backs_other_facts"):
            memory.forget([pet, pin], erase=True)
        assert len(list(memory.client.claims(f"{name}/*"))) == 4

        if way_on == "both":
            assert memory.forget([pin, city], erase=True) == 3
        else:
            assert memory.forget("user", "pin", erase=True, other_facts=True) == 3
        assert [each["predicate"] for each in memory.client.claims(f"{name}/*")] == ["pet"]


def test_an_erased_message_stays_out_of_a_window(secured: tuple[str, str], name: str) -> None:
    url, root = secured
    said = ["Hello.", "Hi.", "My code is marzipan.", "Noted.", "Rain?", "No.", "Thanks.", "Bye."]
    with Memory(url, key=Key.generate(), scope=name, api_key=root) as memory:
        for end in range(1, len(said) + 1):
            memory.remember_text(said[:end][-4:], "chat")
            if end == 5:
                assert memory.forget(memory.recall("marzipan"), erase=True) == 2
        assert "marzipan" not in str(list(memory.client.claims(f"{name}/*", include="superseded")))


@pytest.mark.filterwarnings("ignore::stemedb.forgetting.TextRemainsWarning")
def test_a_request_to_forget_can_be_undone_or_erased(secured: tuple[str, str], name: str) -> None:
    url, root = secured
    pin = "marzipan"  # digits may also stand in a random id
    fact = {"subject": "user", "predicate": "pin", "value": pin}
    claims = [{**fact, "quote": f"is {pin}"}, {**fact, "action": "forget", "quote": "Forget it"}]
    chat = [("user", f"My PIN is {pin}."), ("assistant", f"{pin}, noted."), ("user", "Forget it.")]
    with Memory(url, key=Key.generate(), scope=name, api_key=root) as memory:
        (gone,) = memory.remember_text(chat, model=lambda _: claims).forgotten
        assert (gone.value, len(gone.claims), len(gone.passages)) == (pin, 4, 3)
        assert pin not in memory.context("PIN")

        for claim in gone.claims:
            memory.client.restore(claim, memory.key)
        memory.remember_text([("assistant", f"Type {pin}.")], model=lambda _: [])
        assert memory.explain("user", "pin").text == pin
        assert memory.forget(memory.recall("type")[0], erase=True) == 1

        memory.remember_text([("user", "Forget it now.")], model=lambda _: claims[1:])
        for passage in gone.passages:
            memory.forget(passage, "stemedb:passage", erase=True)
        memory.forget(gone.subject, gone.predicate, value=gone.value, erase=True)
        left = memory.client.claims(f"{name}/*", include="superseded")
        assert list(left) == []


def test_forgetting_names_the_conclusions(url: str, name: str, key: Key) -> None:
    with Memory(url, key=key, scope=name) as memory:
        premise = memory.remember("roof", "age", 40, "deed")["hash"]
        memory.remember("roof", "plan", "renew", "me", derived_from=[premise])
        left = memory.forget("roof", "age")
    assert left.notes == ['"me" still states roof plan = "renew", which was derived from it']
