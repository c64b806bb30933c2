"""A cluster that is restored from a backup while its clients run."""

from pathlib import Path
from urllib.parse import parse_qsl, urlencode, urlsplit

import pytest

from fake_node import HANG, Answer, FakeNodes, problem
from nodes import STEMECTL, cluster, run
from stemedb import APIError, Client, Memory, UnreachableError
from test_conformance import Case, cases


def check(db: Client, call: Case) -> None:
    options = {name: call[name] for name in ("after", "cluster_id") if name in call}
    positions, code = [], None
    try:
        match call["call"]:
            case "write":
                db.set_alias("a", "b")
            case "read":
                db.query(consistency="local", **options)
            case "health":
                db.health()
            case "feed":
                db.feed(**options)
            case "watch":
                for event in db.watch(**options):
                    positions += [event["position"]]
    except APIError as error:
        code = error.code
    assert (positions, code) == (call.get("positions", []), call.get("error"))


@cases("client/restores.json")
def test_scripted_restores(fake: FakeNodes, case: Case) -> None:
    play(fake, case)


@cases("client/databases.json")
def test_scripted_other_databases(fake: FakeNodes, case: Case) -> None:
    play(fake, case)
    sent = [each.headers.get("X-Stemedb-Database", "") for each in fake.requests]
    assert sent == [each["database"] for each in case["exchanges"]]


def test_a_position_is_not_lost_while_a_node_is_skipped(fake: FakeNodes) -> None:
    urls = fake.play(HANG, *[problem(503, "other_database")] * 5, nodes=2)
    with Client(urls, attempts=2, timeout=1) as db:
        with pytest.raises(UnreachableError):
            db.feed(after="4")
        with pytest.raises(APIError, match="other_database"):
            db.feed(after="4")
        with pytest.raises(APIError, match="end_of_script"):
            next(db.watch(after="4"))


def play(fake: FakeNodes, case: Case) -> None:
    def answer(exchange: Case) -> Answer:
        def meanwhile() -> None:
            if "meanwhile" in exchange:
                check(db, exchange["meanwhile"])

        return Answer(exchange["body"], exchange["status"], exchange["headers"], meanwhile)

    urls = fake.play(*map(answer, case["exchanges"]))
    with Client(urls, attempts=case.get("attempts", 12)) as db:
        for call in case["calls"]:
            check(db, call)
    sent = [
        (sorted_query(each.path), each.headers.get("X-Stemedb-Cluster", ""))
        for each in fake.requests
    ]
    assert sent == [(each["request"].split()[1], each["cluster"]) for each in case["exchanges"]]


def sorted_query(target: str) -> str:
    parts = urlsplit(target)
    return parts._replace(query=urlencode(sorted(parse_qsl(parts.query)))).geturl()


def test_a_memory_carries_on_and_a_watch_ends(tmp_path: Path) -> None:
    with cluster(tmp_path) as (node,), Memory(node.url) as memory:
        memory.remember("lamp", "watts", 40, "label")
        run(STEMECTL, "backup", "create", "--url", node.url, "--dir", tmp_path / "backups")
        for number in range(12):
            memory.remember(f"bulb {number}", "watts", 60, "label")
        watch = memory.client.watch(after=0)
        next(watch)
        node.process.kill()
        node.process.wait()

        (tmp_path / "new").mkdir()
        (backup,) = (tmp_path / "backups").iterdir()
        address = node.url.removeprefix("http://")
        with cluster(tmp_path / "new", http_addr=address, restore_from=str(backup)):
            assert memory.explain("lamp", "watts").value == 40
            assert memory.explain("bulb 3", "watts").value is None
            with pytest.raises(APIError, match="history_mismatch"):
                list(watch)
