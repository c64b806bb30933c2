"""What is particular to the writer in Python. tests/writers checks what all SDKs share."""

import json
import os
import pickle
from datetime import date, datetime, timedelta, timezone
from pathlib import Path
from typing import Any

import pytest

from fake_node import DROP, Answer, FakeNodes
from nodes import STEMEDB
from stemedb import Client, InvalidError, Key, WriteError


def test_the_key_comes_from_the_environment_and_is_never_made(
    db: Client, name: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    with pytest.raises(InvalidError, match="STEMEDB_SIGNING_KEY"):
        db.writer(name)

    monkeypatch.setenv("STEMEDB_SIGNING_KEY", "07" * 32)
    shop = pickle.loads(pickle.dumps(db.writer(f"shop {name}")))
    shop.set(name, "price", 20)
    assert shop.key.agent_id == Key(b"\7" * 32).agent_id
    assert db.answer(name, "price")["shown"][0]["sources"][0]["name"] == f"shop {name}"


def test_a_private_node_keeps_the_key(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("PATH", f"{STEMEDB.parent}:{os.environ['PATH']}")
    monkeypatch.setenv("XDG_CONFIG_HOME", str(tmp_path / "config"))
    monkeypatch.delenv("STEMEDB_KEYRING")
    for price in 20, 24:
        with Client(path=tmp_path / "db") as db:
            assert db.writer("shop").set("kettle", "price", price)["counts"]
            assert db.answer("kettle", "price")["text"] == str(price)


def test_all_forms_of_a_time_give_one_claim(db: Client, key: Key, name: str) -> None:
    shop = db.writer("shop", key=key)
    east = datetime(2024, 3, 1, 2, tzinfo=timezone(timedelta(hours=2)))
    forms: list[date | str] = ["2024-03", date(2024, 3, 1), datetime(2024, 3, 1), east]
    first = shop.set(name, "price", 20, timestamp=1709251200.5, valid_from="2024-03-01")
    for form in forms:
        assert shop.set(name, "price", 20, timestamp=form, valid_from=form)["hash"] == first["hash"]

    shop.set_many([(name, "due", {date(2024, 5, 1), east})])
    stored = {claim["object"]["value"] for claim in db.claims(subject=name, predicate="due")}
    assert stored == {"2024-05-01", "2024-03-01T00:00:00Z"}


@pytest.mark.parametrize("bound", ["soon", "2024-02-30", "2024-03-01T10:00:00", 2027, True])
def test_a_period_must_be_readable(db: Client, key: Key, bound: Any) -> None:
    with pytest.raises(InvalidError, match="valid_until"):
        db.writer("shop", key=key).set("kettle", "price", 20, valid_until=bound)


def test_a_failed_request_names_the_rows_before_it(fake: FakeNodes, key: Key) -> None:
    first = Answer({"index": 1, "results": [{"status": "created"}] * 600})
    with Client(fake.play(first, DROP), attempts=1) as db, pytest.raises(WriteError) as raised:
        db.writer("scan", key=key).set_many((host, "ports", list(range(600))) for host in "ab")

    error = pickle.loads(pickle.dumps(raised.value))
    assert (error.code, error.stored) == ("unreachable", [0])
    assert {json.loads(line)["subject"] for line in fake.requests[0].body.splitlines()} == {"a"}


def test_an_answer_says_since_when_it_has_held(db: Client, name: str, key: Key) -> None:
    shop = db.writer(f"shop {name}", key=key)
    shop.set(name, "price", 20)

    since = db.answer(name, "price", since=True)["since"]
    frame = db.table(entity=name, since=True).to_pandas()
    assert frame["price.since"][name].timestamp() == since
    assert frame["price.valid_until"].isna().all()


def test_a_short_answer_leaves_out_earlier_values(db: Client, name: str, key: Key) -> None:
    shop = db.writer(f"shop {name}", key=key)
    shop.set(name, "price", 20)
    shop.set(name, "price", 22)

    full, short = db.answer(name, "price"), db.answer(name, "price", previously=False)
    assert [value["text"] for value in full["previously"]] == ["20"]
    assert (short["text"], "previously" in short) == ("22", False)


def test_an_unchecked_row_goes_to_the_next_node(fake: FakeNodes, key: Key) -> None:
    unchecked = {"status": "created", "counts": False, "why_not": {"reason": "unchecked"}}
    behind = Answer({"index": 1, "results": [unchecked]})
    current = Answer({"index": 1, "results": [{"status": "exists", "counts": True}]})
    with Client(fake.play(behind, current, nodes=2)) as db:
        assert db.writer("shop", key=key).set("kettle", "price", 20)["counts"]

    assert fake.requests[0].node != fake.requests[1].node
