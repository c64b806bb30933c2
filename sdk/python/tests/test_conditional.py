"""Conditional writes through a writer."""

import asyncio
import pickle
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from pathlib import Path
from threading import Barrier
from typing import Any

import pytest

from fake_node import DROP, FakeNodes, problem
from nodes import cluster
from stemedb import (
    AsyncClient,
    ChangedSinceError,
    Client,
    InvalidError,
    Key,
    WriteError,
)
from stemedb.writer import Row


def test_two_replicas_race_to_claim_a_device(tmp_path: Path, key: Key) -> None:
    devices = [f"device/{number}" for number in range(20)]
    both_have_read = Barrier(2, timeout=90)

    def claim(url: str, user: str) -> set[str]:
        won = set()
        with Client(url) as db:
            inventory = db.writer("inventory", key=key)
            for device in devices:
                seen = db.answer(device, "status")
                assert seen["text"] == "free"
                both_have_read.wait()

                rows = [(device, "status", "taken"), (device, "user", user)]
                with suppress(ChangedSinceError):
                    inventory.set_many(rows, unchanged_since=seen["index"])
                    won.add(device)
        return won

    with cluster(tmp_path, 3) as nodes, Client(nodes[0].url) as db, ThreadPoolExecutor() as pool:
        db.writer("inventory", key=key).set_many((device, "status", "free") for device in devices)
        ada, ben = pool.map(claim, [node.url for node in nodes[1:]], ["Ada", "Ben"])

        assert sorted([*ada, *ben]) == sorted(devices)
        users = {row["subject"]: row["cells"]["user"]["value"] for row in db.rows()}
        assert users == dict.fromkeys(ada, "Ada") | dict.fromkeys(ben, "Ben")


def test_tasks_lose_no_increment(url: str, key: Key, name: str) -> None:
    async def add_five(db: AsyncClient) -> None:
        left = 5
        while left:
            seen = await db.answer(name, "count")
            with suppress(ChangedSinceError):
                counter = db.writer("counter", key=key)
                await counter.set(
                    name, "count", int(seen["text"]) + 1, unchanged_since=seen["index"]
                )
                left -= 1

    async def count() -> str:
        async with AsyncClient(url) as db:
            await db.writer("counter", key=key).set(name, "count", 0)
            await asyncio.gather(*(add_five(db) for _ in range(4)))
            return (await db.answer(name, "count"))["text"]

    assert asyncio.run(count()) == "20"


def test_a_conflict_names_its_questions_and_stores_nothing(db: Client, key: Key, name: str) -> None:
    shop = db.writer("shop", key=key)
    index = shop.set(name, "price", 20, unchanged_since=0)["index"]
    shop.unset(name, "price", unchanged_since=index)

    with pytest.raises(ChangedSinceError, match="price") as raised:
        shop.set_many([(name, "stock", 3), (name, "price", 22)], unchanged_since=index)
    with pytest.raises(ChangedSinceError):
        shop.unset(name, "price", unchanged_since=0)

    error = pickle.loads(pickle.dumps(raised.value))
    assert (error.code, error.questions, error.stored) == ("changed_since", [(name, "price")], [])
    assert list(db.claims(name, "stock")) == []


def test_other_sources_never_conflict_and_other_signers_fail(
    db: Client, key: Key, name: str
) -> None:
    shop = db.writer("shop", key=key)
    index = shop.set(name, "price", 20)["index"]
    db.writer("market", key=key).set(name, "price", 21)
    with pytest.raises(WriteError, match=r"row 0 .*a source of your own") as raised:
        db.writer("shop", key=Key.generate()).set(name, "price", 22, unchanged_since=index)
    assert (raised.value.code, raised.value.stored) == ("other_signer", [])

    assert shop.set(name, "price", 23, unchanged_since=index)["counts"]


def test_a_dated_row_is_a_new_event(db: Client, key: Key, name: str) -> None:
    shop = db.writer("shop", key=key)
    assert shop.set(name, "sizes", [1, 2], timestamp="2024", unchanged_since=0)["counts"]
    with pytest.raises(ChangedSinceError):
        shop.set(name, "sizes", [1, 2], timestamp="2024", unchanged_since=0)


def test_a_row_that_would_not_count_stops_all(db: Client, key: Key, name: str) -> None:
    shop = db.writer("shop", key=key)
    index = shop.set(name, "price", 20)["index"]

    late: Row = {"subject": name, "predicate": "price", "value": 18, "timestamp": "2024"}
    with pytest.raises(WriteError, match=r"row 1 .*price.*would_not_count") as raised:
        shop.set_many([(name, "sizes", [1, 2, 3]), late], unchanged_since=index)

    assert (raised.value.code, raised.value.stored) == ("would_not_count", [])
    assert list(db.claims(name, "sizes")) == []


def test_it_gets_past_a_faster_clock(db: Client, key: Key, name: str) -> None:
    shop = db.writer("shop", key=key)
    index = shop.set(name, "price", 20, timestamp=time.time() + 50)["index"]

    rows = [(name, "sizes", [1, 2]), (name, "price", [21]), (name, "price", [22])]
    written = shop.set_many(rows, unchanged_since=index)
    assert [(len(each["hashes"]), each["counts"]) for each in written] == [
        (2, True),
        (1, True),
        (1, True),
    ]
    assert db.answer(name, "price")["text"] == "22"


def test_every_try_has_the_condition(fake: FakeNodes, key: Key) -> None:
    why = {"reason": "slower_clock", "detail": "behind", "fix": "wait", "wins_at": 2_000_000_000}
    behind = problem(422, "would_not_count", lines=[{"line": 1, "why_not": why}])
    with Client(fake.play(DROP, behind, behind)) as db, pytest.raises(WriteError, match="behind"):
        db.writer("shop", key=key).set("kettle", "price", 20, unchanged_since=0, cluster_id="c")

    lost, repeated, redated = fake.requests
    assert lost.body == repeated.body != redated.body
    paths = {request.path for request in fake.requests}
    assert paths == {"/v1/assert/batch?standing=true&unchanged_since=0&cluster_id=c"}


def test_a_lost_answer_leaves_the_outcome_open(fake: FakeNodes, key: Key) -> None:
    with Client(fake.play(DROP), attempts=1) as db, pytest.raises(WriteError) as raised:
        db.writer("shop", key=key).set("kettle", "price", 20, unchanged_since=7)

    assert raised.value.code == "unreachable"
    assert "either all rows are stored or none" in str(raised.value)


def test_an_index_of_another_cluster_is_refused(db: Client, key: Key, name: str) -> None:
    shop, own = db.writer("shop", key=key), db.health()["cluster_id"]
    index = shop.set(name, "price", 20, unchanged_since=0, cluster_id=own)["index"]

    with pytest.raises(WriteError) as raised:
        shop.unset(name, "price", unchanged_since=index, cluster_id="0" * len(own))
    assert raised.value.code == "history_mismatch"


def test_it_is_never_split(db: Client, key: Key, name: str) -> None:
    shop = db.writer("shop", key=key)
    with pytest.raises(InvalidError, match="512 values"):
        shop.set(name, "ports", list(range(513)), unchanged_since=0)
    with pytest.raises(WriteError, match="batch_too_long"):
        shop.set_many([(name, f"note {n}", "word " * 600) for n in range(100)], unchanged_since=0)

    assert shop.set_many([], unchanged_since=0) == []
    assert list(db.claims(name)) == []
    assert shop.set(name, "ports", list(range(512)), unchanged_since=0)["counts"]


@pytest.mark.parametrize("index", [-1, 1.5, "7", True, [], None])
def test_a_bad_condition_sends_nothing(fake: FakeNodes, key: Key, index: Any) -> None:
    with Client(fake.play()) as db, pytest.raises(InvalidError, match="unchanged_since"):
        db.writer("shop", key=key).set("kettle", "price", 20, unchanged_since=index, cluster_id="c")

    assert fake.requests == []
