"""The clients against real nodes."""

import asyncio
import json
from concurrent.futures import ThreadPoolExecutor
from contextlib import aclosing, closing
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import assert_type

import pytest

from nodes import STEMECTL, cluster, run
from stemedb import (
    APIError,
    AsyncClient,
    AsyncMemory,
    Claim,
    Client,
    Endorsement,
    Epoch,
    Key,
    Memory,
    Reference,
    source_hash,
    types,
    verify_export,
    verify_receipt,
)


def values(db: Client, subject: str) -> list[object]:
    return [claim["object"]["value"] for claim in db.claims(subject)]


@pytest.mark.parametrize("pair", [(Client, AsyncClient), (Memory, AsyncMemory)])
def test_both_forms_have_the_same_methods(pair: tuple[type, type]) -> None:
    blocking, asynchronous = ({name for name in dir(form) if name[0] != "_"} for form in pair)
    assert blocking == asynchronous


def test_blocking_methods_keep_their_types(db: Client) -> None:
    assert_type(db.skeptic("s", "p", decay="none"), types.SkepticResponse)
    with pytest.raises(APIError, match="decy"):
        db.skeptic("s", "p", decy="none")  # type: ignore[call-arg]


def test_correct_retract_restore(db: Client, key: Key, name: str) -> None:
    wrong, right = Claim(name, "p", 1, "a"), Claim(name, "p", 2, "b")
    assert [db.assert_claim(wrong.sign(key))["status"] for _ in range(2)] == ["created", "exists"]
    with pytest.raises(APIError, match="not_owner"):
        db.correct(right, wrong.hash, Key.generate())
    assert values(db, name) == [1]
    db.correct(right, wrong.hash[:12], key, "misread")
    assert right.hash in json.dumps(db.trace(wrong.hash, depth=2))
    for _ in range(2):
        assert values(db, name) == [2]
        db.retract(right.hash, key)
        assert values(db, name) == []
        db.restore(right.hash, key)


def test_other_signed_entries(db: Client, key: Key, name: str) -> None:
    epoch, other = Epoch(name).sign(key), Key.generate()
    assert db.submit(epoch)["hash"] == epoch.hash
    claim = Claim(name, "must_use", Reference("TLS"), "policy", epoch=epoch.hash)
    db.assert_claim(claim.sign(key))
    assert db.assert_claim(claim.sign(other))["status"] == "cosigned"
    db.vote(claim.hash, 0.25, other)
    assert db.get(claim.hash)["vote_weight"] == 0.25
    db.submit(Endorsement(other.agent_id, 1).sign(key))
    assert db.trust(key.agent_id)["endorses"][0]["endorsed"] == other.agent_id
    assert db.constraints(name)["constraints"][0]["object"]["value"] == "TLS"


def test_settle_and_reopen(db: Client, key: Key, name: str) -> None:
    claims = [Claim(name, name, dose, dose).sign(key) for dose in ("0.12 g", "120 mg", "90 mg")]
    db.assert_batch(claims)
    db.describe_predicate(name, type="number", unit="mg")
    assert db.resolve(name, name)["winner"]["voices"] == 2
    assert db.predicates(after=name[:-1], limit=1)["predicates"][0]["name"] == name
    assert name in [question["subject"] for question in db.conflicts()["questions"]]
    assert db.conflicts(subject=name, settled=False, sort="dissent")["total"] == 1
    db.settle(name, name, 0, "withdrawn", [claims[0].hash])
    assert db.skeptic(name, name)["settled"]["value"]["value"] == 0
    assert db.decisions((name, "a"))["decisions"][0]["subject"] == name
    db.reopen(name, name, "new data")
    assert "settled" not in db.layered(name, name)
    with pytest.raises(APIError) as refused:
        db.settle(name, name, 1, "late", last_decision=0)
    assert refused.value.problem["decision"]["reason"] == "new data"
    with pytest.raises(APIError, match="changed_since"):
        db.settle(name, name, 2, "later", unchanged_since=1)
    db.settle(name, name, 1, "late", last_decision=db.answer(name, name)["last_decision"])
    history = db.decision_history(name)["decisions"]
    assert [each["reason"] for each in history] == ["late", "new data", "withdrawn"]
    db.settle(name, name, 1, "a list", also=[2], also_denied=[3])
    assert db.answer(name, name)["text"] == "1 mg, 2 mg, not 3 mg"
    assert db.decision_report(limit=1, preview=False)["decisions"] == 1


def test_a_decision_ends(db: Client, key: Key, name: str) -> None:
    db.assert_claim(Claim(name, name, "open", "scanner").sign(key))
    end = datetime(2090, 3, 1, tzinfo=UTC)
    for written in (end, end.date(), "2090-03", int(end.timestamp())):
        db.settle(name, name, "accepted", f"until {written}", valid_until=written)
        assert db.answer(name, name)["settled"]["valid_until"] == end.timestamp()
    assert db.answer(name, name, as_of=end)["text"] == "open"

    for before, listed in ((end.date(), True), (end - timedelta(seconds=1), False)):
        ending = db.decisions(ends_before=before)["decisions"]
        assert (name in [each["subject"] for each in ending]) == listed
    assert db.decisions(ends_before=2091)["decisions"] == []  # seconds, and not a year
    db.reopen(name, name, "fixed")


def test_standing_rules(db: Client, key: Key, name: str) -> None:
    stated = {"a": "EUR", "b": "HRK", "c": "HRK"}
    db.assert_batch([Claim(name, name, value, name + s).sign(key) for s, value in stated.items()])
    stored = db.describe_predicate(name, prefer=[name + "a", name + "z"])
    assert [warning["name"] for warning in stored["warnings"]] == [name + "z"]
    assert db.answer(name, name)["rule"] == {"prefer": name + "a", "outvoted": True}
    assert db.resolve(name, name)["winner"]["object"]["value"] == "EUR"
    assert db.resolve(name, name, "skeptic")["winner"]["object"]["value"] == "HRK"
    assert db.conflicts(subject=name, settled=False)["total"] == 0
    assert db.conflicts(subject=name, outvoted=True)["total"] == 1
    db.describe_predicate(name, prefer=[])
    assert "rule" not in db.answer(name, name)


def test_sources_and_aliases(db: Client, key: Key, name: str) -> None:
    db.register_source(name, title="Annual report")
    db.assert_claim(Claim(name, "p", 1, name).sign(key))
    assert "Annual report" in [source["title"] for source in db.sources()["sources"]]
    (summary,) = db.source_report(name)["sources"]
    assert (summary["name"], summary["claims"]) == ("Annual report", 1)
    assert db.impact(source_hash(name))["questions"][0]["subject"] == name
    db.retract_source(source_hash(name), "forged")
    assert values(db, name) == []
    db.reinstate_source(source_hash(name), "genuine")
    assert db.retract_source(f"{name}*", "forged")["sources"][0]["name"] == name
    assert db.timeline(name, "p", limit=1)["steps"][0]["answer"]["verdict"] == "none"
    db.reinstate_source(f"{name}*", "genuine")
    db.set_alias(name + " Ltd", name)
    assert db.skeptic(name + " Ltd", "p")["voices"] == 1


def test_exploring(db: Client, key: Key, name: str) -> None:
    kettle, oven, within = f"{name}/kettle", f"{name}/oven", f"{name}/*"
    db.assert_claim(Claim(kettle, "price", 40, name, vector=[1, 0, 0]).sign(key))
    db.assert_claim(Claim(oven, "price", 400, "shop", vector=[0, 1, 0]).sign(key))
    assert db.search("ketle", subject=within)["hits"][0]["subject"] == kettle
    assert db.search(vector=[0.1, 1, 0], subject=within)["hits"][0]["subject"] == oven
    found = db.find("price<200", "price>1", subject=within, sort="-price", show=["price"])
    assert [match["subject"] for match in found["matches"]] == [kettle]
    chosen = db.rows("price=[40, 400]", "!price>100", subject=within)
    assert [row["subject"] for row in chosen] == [kettle]
    (group,) = db.verdicts(within, where="price<200", by="price")["groups"]
    assert (group["value"], group["entities"]) == (40, 1)
    assert len(db.directory(within)["predicates"]) == 1
    assert len(db.subjects(name)["subjects"]) == 2
    assert [claim["subject"] for claim in db.claims(source=name)] == [kettle]
    assert db.skeptic(f"{name}/Oven", "price")["did_you_mean"][0]["subject"] == oven

    earlier = datetime.now(UTC) - timedelta(hours=1)
    assert len(db.diff(earlier, subject=within)["questions"]) == 2
    assert len(db.feed(since=earlier, limit=1)["events"]) == 1
    assert next(db.watch(oven, since=earlier))["assertion"]["subject"] == oven

    assert db.assert_claim(Claim(f"{name}/Oven", "price", 1, "shop").sign(key))["warnings"]
    assert db.lint("near_subjects", "near_predicates", subject=within)["findings"]


@pytest.mark.parametrize("subject", ["..", "a/../b", "50%25 ?#+", "code://x/é"])
def test_names_in_paths(db: Client, key: Key, subject: str) -> None:
    db.assert_claim(Claim(subject, "p", 1, "a").sign(key))
    assert db.describe(subject)["subject"] == subject


def test_a_large_batch_and_its_pages(db: Client, key: Key, name: str) -> None:
    claims = [Claim(f"{name}/{n}", "p", n, "a").sign(key) for n in range(1001)]
    results = db.assert_batch([*claims, Claim(name, "p", 0, "a")])["results"]
    assert [result["line"] for result in results] == list(range(1, 1003))
    assert results[-1]["code"] == "unsigned"
    assert len(values(db, name + "*")) == 1001
    assert db.assert_batch([])["results"] == []


def test_threads_share_a_client(db: Client, key: Key, name: str) -> None:
    with ThreadPoolExecutor(8) as pool:
        list(pool.map(db.assert_claim, (Claim(name, f"p{n}", n, "a").sign(key) for n in range(24))))
    assert set(values(db, name)) == set(range(24))


def test_a_watch_of_all_events_has_retractions(db: Client, key: Key, name: str) -> None:
    stored = db.assert_claim(Claim(name, "p", 1, "a").sign(key))
    db.retract(stored["hash"], key)
    with closing(db.watch(name, events="all", after=stored["index"])) as events:
        event = next(events)
    assert event["supersession"]["superseded"] == stored["hash"]
    assert event["questions"] == [{"subject": name, "predicate": "p"}]


def test_asyncio(db: Client, url: str, key: Key, name: str) -> None:
    async def main() -> None:
        async with AsyncClient(url) as client, aclosing(client.watch_answer(name, "p")) as changes:
            assert "winner" not in (await anext(changes))["after"]
            write = client.assert_claim(Claim(name, "p", 1, "a").sign(key))
            change, _ = await asyncio.gather(anext(changes), write)
            assert change["after"]["winner"]["value"] == 1
            with pytest.raises(TimeoutError):
                await asyncio.wait_for(anext(changes), 0.01)
            assert len([claim async for claim in client.claims(name)]) == 1
        assert values(db, name) == [1]  # the blocking client inside a running loop

    asyncio.run(main())


def test_verification_agrees_with_stemectl(db: Client, key: Key, name: str, tmp_path: Path) -> None:
    claim = Claim(name, "p", 1e20, "a", source_metadata={"é": "<&>"}).sign(key)
    db.assert_claim(claim)
    answer = db.skeptic(name, "p", receipt=True, agent_id=key.agent_id, min_confidence=0.5)
    assert verify_receipt(answer, db.node_keys()).claims == [claim]
    db.export(tmp_path / "export")
    assert verify_export(tmp_path / "export").digest in run(STEMECTL, "verify", tmp_path / "export")


def test_proof_of_work(tmp_path: Path, key: Key) -> None:
    first, *more = (Claim("s", f"p{n}", n, "a").sign(key) for n in range(3))
    with cluster(tmp_path, admission_enabled="true") as (node,), Client(node.url) as db:
        with Client(node.url, max_work=0) as idle, pytest.raises(APIError, match="work_required"):
            idle.assert_claim(first)
        assert db.assert_claim(first)["status"] == "created"
        assert {result["status"] for result in db.assert_batch(more)["results"]} == {"created"}


def test_a_watch_reads_an_answer_with_long_values(db: Client, key: Key) -> None:
    text = " ".join(f"clause {n} applies" for n in range(3000))
    for n in range(12):
        version = Claim("terms", "text", f"v{n} {text}", "site", timestamp=1_700_000_000 + n)
        db.assert_claim(version.sign(key))
    with closing(db.watch_answer("terms", "text")) as changes:
        assert len(str(next(changes))) > 1 << 20


def test_writes_and_a_watch_survive_the_leader(tmp_path: Path, key: Key) -> None:
    with cluster(tmp_path, 3) as nodes, Client([node.url for node in nodes], attempts=200) as db:
        start = db.assert_claim(Claim("other", "p", 0, "a").sign(key))["index"]
        leader = nodes[int(db.health()["leader"].removeprefix("node"))]
        db._core._cluster.preferred = leader.url
        with closing(db.watch("s", after=start)) as events:
            for n in range(6):
                if n == 3:
                    leader.process.kill()
                db.assert_claim(Claim("s", f"p{n}", n, "a").sign(key))
                assert next(events)["assertion"]["predicate"] == f"p{n}"
        assert len(db.query("s", consistency="local")["assertions"]) == 6
