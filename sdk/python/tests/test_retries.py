"""What the clients do when nodes fail, limit them, or are not nodes at all."""

import asyncio
import json
import platform
import ssl
from itertools import islice
from pathlib import Path
from types import SimpleNamespace

import httpx2
import pytest
from opentelemetry import trace

from fake_node import DROP, HANG, OK, Answer, FakeNodes, problem
from nodes import STEMEDB, run, wait_for
from stemedb import APIError, AsyncClient, BatchError, Claim, Client, StemeDBError, UnreachableError
from stemedb.options import Connection


@pytest.fixture(autouse=True)
def pauses(monkeypatch: pytest.MonkeyPatch) -> list[float]:
    """The pauses of the blocking client, which are recorded instead of made."""
    recorded: list[float] = []

    async def record(_: object, seconds: float) -> None:
        recorded.append(seconds)

    monkeypatch.setattr("stemedb._io.BlockingIO.sleep", record)
    return recorded


def events(kind: str, *data: dict[str, object], rest: str = "") -> Answer:
    texts = (f"id: {d.get('position')}\nevent: {kind}\ndata: {json.dumps(d)}\n\n" for d in data)
    return Answer(": comment\n\n" + "".join(texts) + rest)


CUT_OFF = Answer("{", headers={"Content-Length": "9"})


@pytest.mark.parametrize("fault", [DROP, HANG, CUT_OFF, Answer("<p>", 502), problem(503, "busy")])
@pytest.mark.parametrize("blocking", [True, False])
def test_failover_stays_with_the_good_node(fake: FakeNodes, fault: Answer, blocking: bool) -> None:
    urls = fake.play(fault, OK, OK, nodes=5)

    async def ask_twice() -> None:
        async with AsyncClient(urls) as db:
            assert await db.health() == await db.health()

    if blocking:
        with Client(urls) as db:
            assert db.health() == db.health()
    else:
        asyncio.run(ask_twice())
    first, second, third = (request.node for request in fake.requests)
    assert first != second == third


@pytest.mark.parametrize(("nodes", "share"), [(3, 3), (5, 2)])
def test_a_node_gets_only_its_share_of_the_timeout(
    fake: FakeNodes, nodes: int, share: int, monkeypatch: pytest.MonkeyPatch
) -> None:
    limits: list[float] = []

    def hang(_: object, request: httpx2.Request, *__: object) -> None:
        limits.append(request.extensions["timeout"]["read"])
        raise httpx2.ReadTimeout("")

    monkeypatch.setattr("stemedb._io.BlockingIO.send", hang)
    monkeypatch.setattr("stemedb._cluster.time", SimpleNamespace(monotonic=lambda: 0.0))
    with pytest.raises(UnreachableError):
        Client(fake.play(nodes=nodes), timeout=6, attempts=2).health()
    assert limits[0] == share


def test_pauses_grow_until_the_attempts_run_out(fake: FakeNodes, pauses: list[float]) -> None:
    with pytest.raises(UnreachableError):
        Client(fake.play(*[DROP] * 9, nodes=2), attempts=8).health()
    assert (len(fake.requests), len(pauses), pauses) == (8, 3, sorted(pauses))


def test_the_timeout_ends_a_request(fake: FakeNodes) -> None:
    with pytest.raises(UnreachableError, match="within"):
        Client(fake.play(HANG, OK), timeout=0.1).health()


def test_a_limit_is_waited_out_at_the_same_node(fake: FakeNodes, pauses: list[float]) -> None:
    Client(fake.play(problem(429, "circuit_open", 8), OK, nodes=2)).health()
    assert fake.requests[0].node == fake.requests[1].node
    assert 8 <= sum(pauses) <= 10


def test_the_rate_of_every_node_is_used_first(fake: FakeNodes, pauses: list[float]) -> None:
    Client(fake.play(*[problem(429, "rate_limited", 1)] * 5, OK, nodes=3)).health()
    assert (len({request.node for request in fake.requests[:3]}), pauses) == (3, [1])


def test_lists_are_repeated_or_joined_as_the_schema_says(fake: FakeNodes) -> None:
    db = Client(fake.play(OK))
    db.request("GET", "/", entity=["a,b", "c"], names={"d"}, show="ef", include=("g", "h"))
    assert fake.requests[0].path == "/?entity=a%2Cb&entity=c&names=d&show=ef&include=g%2Ch"
    with pytest.raises(TypeError, match="give a list"):
        db.request("GET", "/", entity=iter("ab"))


def test_an_empty_list_of_entities_does_not_read_the_whole_table(fake: FakeNodes) -> None:
    db = Client(fake.play(OK))
    with pytest.raises(StemeDBError, match="entity is empty"):
        db.table(entity=[])
    assert fake.requests == []


@pytest.mark.parametrize(
    ("answer", "code"),
    [
        (problem(403, "not_owner"), "not_owner"),
        (problem(429, "quota_exceeded", 31), "quota_exceeded"),
        (Answer("", 307, {"Location": "/elsewhere"}), "unexpected_answer"),
        (Answer("<html>"), "unexpected_answer"),
        (Answer("<html>", 414), "the request is too long"),
        (Answer("<html>", 431), "the request is too long"),
    ],
)
def test_what_is_not_retried(fake: FakeNodes, answer: Answer, code: str) -> None:
    with pytest.raises(APIError, match=code):
        Client(fake.play(answer, OK)).health()


@pytest.mark.parametrize("lost", [DROP, problem(503, "outcome_unknown")])
def test_an_api_key_is_never_made_twice(fake: FakeNodes, lost: Answer) -> None:
    with pytest.raises(StemeDBError):
        Client(fake.play(problem(503, "no_leader"), lost, OK)).request("POST", "/v1/keys", {})
    assert len(fake.requests) == 2


def test_a_read_reports_a_refusal_rather_than_a_later_silence(fake: FakeNodes) -> None:
    with pytest.raises(APIError, match="no_leader"):
        Client(fake.play(problem(503, "no_leader"), DROP), attempts=2).query()


def test_reads_carry_index_key_and_trace(fake: FakeNodes) -> None:
    db = Client(fake.play(Answer({}, 200, {"X-Stemedb-Index": "41"}), OK), api_key="secret\n")
    db.assert_claim(Claim("s", "p", 1, "a"))
    with trace.use_span(trace.NonRecordingSpan(trace.SpanContext(0xABC, 1, is_remote=False))):
        db.query()
    read = fake.requests[1]
    assert (read.path, read.headers["X-API-Key"]) == ("/v1/query?min_index=41", "secret")
    assert "0abc-" in read.headers["traceparent"]


def test_a_batch_splits_by_size_and_keeps_its_results(fake: FakeNodes) -> None:
    created, spent = {"status": "created"}, {"status": "refused", "code": "work_reused"}
    first = Answer({"results": [spent] + [created] * 16, "index": 1})
    db = Client(fake.play(first, Answer({"results": [created], "index": 2}), problem(403, "no")))
    with pytest.raises(BatchError, match="claim 18 and") as broken:
        db.assert_batch([Claim("s", "p", "x" * 60_000, "a")] * 28)
    assert [request.body.count(b"\n") for request in fake.requests] == [17, 1, 11]
    assert [result["status"] for result in broken.value.results] == ["created"] * 17


@pytest.mark.parametrize("blocking", [True, False])
def test_a_batch_keeps_its_order_across_retries(fake: FakeNodes, blocking: bool) -> None:
    stored = Answer({"results": [{"status": "created"}] * 1000, "index": 1})
    urls = fake.play(DROP, stored, problem(503, "outcome_unknown"), problem(403, "no"), nodes=2)
    claims = [Claim("s", "p", number, "a") for number in range(2001)]

    async def store() -> None:
        async with AsyncClient(urls) as db:
            await db.assert_batch(claims)

    with pytest.raises(BatchError, match="claim 1001 and"), Client(urls) as db:
        db.assert_batch(claims) if blocking else asyncio.run(store())
    sent = [[json.loads(line) for line in each.body.splitlines()] for each in fake.requests]
    first, second = ([claim.to_json() for claim in claims[at : at + 1000]] for at in (0, 1000))
    assert sent == [first, first, second, second]


def test_a_watch_resumes_after_its_last_whole_event(fake: FakeNodes, pauses: list[float]) -> None:
    urls = fake.play(
        Answer({"index": 4}),
        events("change", {"position": "5.0"}, rest="id: 6.0\nevent: change\ndata: {}\n"),
        problem(503, "overloaded", 7),
        events("change", {"position": "6.0"}),
        events("problem", {"code": "key_revoked", "status": 401}),
    )
    watch = Client(urls).watch()
    assert [event["position"] for event in islice(watch, 2)] == ["5.0", "6.0"]
    with pytest.raises(APIError, match="key_revoked"):
        next(watch)
    assert [each.path.split("=")[1] for each in fake.requests[1:]] == ["4", "5.0", "5.0", "6.0"]
    assert pauses[1] >= 7


@pytest.mark.parametrize(("refusals", "warnings"), [(3, 0), (9, 1)])
def test_a_watch_warns_once_while_it_is_refused(
    fake: FakeNodes,
    monkeypatch: pytest.MonkeyPatch,
    caplog: pytest.LogCaptureFixture,
    refusals: int,
    warnings: int,
) -> None:
    clock = SimpleNamespace(monotonic=lambda: len(fake.requests))  # a second for each request
    monkeypatch.setattr("stemedb._warnings.time", clock)
    full = problem(503, "overloaded", 1, detail="128 watches are open")
    twice = [*[full] * refusals, events("change", {"position": "5.0"})] * 2

    assert len(list(islice(Client(fake.play(*twice)).watch(after="4"), 2))) == 2
    assert ["128 watches are open" in each for each in caplog.messages] == [True] * 2 * warnings


@pytest.mark.parametrize(
    "failure", [DROP, Answer(""), events("problem", {"code": "too_stale", "status": 503})]
)
def test_a_watch_warns_of_any_failure_that_lasts(
    fake: FakeNodes,
    monkeypatch: pytest.MonkeyPatch,
    caplog: pytest.LogCaptureFixture,
    failure: Answer,
) -> None:
    clock = SimpleNamespace(monotonic=lambda: len(fake.requests))
    monkeypatch.setattr("stemedb._warnings.time", clock)

    next(Client(fake.play(*[failure] * 6, events("change", {"position": "5.0"}))).watch(after="4"))
    assert ["keeps failing" in each for each in caplog.messages] == [True]


def test_a_watch_warns_while_its_node_hangs(
    fake: FakeNodes, monkeypatch: pytest.MonkeyPatch, caplog: pytest.LogCaptureFixture
) -> None:
    monkeypatch.setattr("stemedb._watch.QUIET_FAILURE", 0.01)
    late = events("change", {"position": "5.0"})
    late.meanwhile = lambda: wait_for(lambda: caplog.messages)

    next(Client(fake.play(late)).watch(after="4"))
    assert "no answer from" in caplog.messages[0]


BEHIND = problem(503, "too_stale", 1)


def test_a_read_leaves_nodes_that_are_behind_at_once(fake: FakeNodes, pauses: list[float]) -> None:
    Client(fake.play(BEHIND, BEHIND, OK, nodes=3)).query()
    assert (len({request.node for request in fake.requests}), pauses) == (3, [])


def test_a_watch_leaves_nodes_that_are_behind_at_once(fake: FakeNodes, pauses: list[float]) -> None:
    ending = 'id: 5.0\nevent: problem\ndata: {"code":"too_stale","status":503}\n\n'
    first = events("change", {"position": "5.0"}, rest="id: 5.0\n\n" + ending)
    urls = fake.play(first, BEHIND, events("change", {"position": "6.0"}), nodes=3)
    assert [event["position"] for event in islice(Client(urls).watch(after="4"), 2)] == [
        "5.0",
        "6.0",
    ]
    assert [each.path.split("=")[1] for each in fake.requests] == ["4", "5.0", "5.0"]
    assert (len({request.node for request in fake.requests}), pauses) == (3, [])


def test_waiting_for_a_private_node_uses_up_no_attempts(fake: FakeNodes) -> None:
    building = problem(503, "building", 1)
    Client(fake.play(building, building, OK), attempts=1).health()
    assert len(fake.requests) == 3


def test_a_watched_answer_is_not_repeated(fake: FakeNodes) -> None:
    statuses = ("Agreed", "Agreed", "Contested")
    streams = [events("resolution", {"first": True, "after": {"status": s}}) for s in statuses]
    _, change = islice(Client(fake.play(Answer({"index": 1}), *streams)).watch_answer("s", "p"), 2)
    assert (change["before"]["status"], change["after"]["status"]) == ("Agreed", "Contested")


def test_the_order_of_a_watched_list_is_no_change(fake: FakeNodes) -> None:
    def listing(*items: str) -> dict[str, object]:
        shown = [{"text": item, "value": {"type": "Text", "value": item}} for item in items]
        answer = {"text": "a few words", "verdict": "confirmed", "shown": shown}
        return {"status": "Agreed", "winner": shown[0]["value"], "answer": answer}

    lists = (listing("egg", "soy"), listing("soy", "egg"), listing("egg", "rye"))
    streams = [events("resolution", {"first": True, "after": each}) for each in lists]
    _, change = islice(Client(fake.play(Answer({"index": 1}), *streams)).watch_answer("s", "p"), 2)
    assert dict(change["after"]) == lists[2]


def test_a_broken_export_leaves_no_file(fake: FakeNodes, tmp_path: Path) -> None:
    with pytest.raises(UnreachableError, match="trailer"):
        Client(fake.play(Answer('{"stemedb_export":1}\n')), attempts=1).export(tmp_path / "export")
    assert not list(tmp_path.iterdir())


def test_https_needs_a_trusted_authority(
    fake: FakeNodes, tmp_path: Path, pauses: list[float], monkeypatch: pytest.MonkeyPatch
) -> None:
    run(STEMEDB, "certs", "ca", "--out=ca", cwd=tmp_path)
    run(
        STEMEDB,
        "certs",
        "node",
        "--ca=ca",
        "--name=n1",
        "--host=127.0.0.1",
        "--out=tls",
        cwd=tmp_path,
    )
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(tmp_path / "tls/n1.pem", tmp_path / "tls/n1-key.pem")
    urls = fake.play(OK, OK, tls=tls, nodes=2)
    monkeypatch.delenv("STEMECTL_CA", raising=False)
    unknown = r"^no secure connection.*certificate.*in STEMECTL_CA"
    with pytest.raises(UnreachableError, match=unknown):
        Client(urls + fake.play(DROP)).health()
    with pytest.raises(UnreachableError, match=unknown):
        asyncio.run(AsyncClient(urls).health())
    with pytest.raises(UnreachableError, match=unknown):
        next(Client(urls).watch(after="1"))
    assert not pauses
    assert Client(urls + fake.play(BEHIND, OK)).health()["status"] == "ok"

    monkeypatch.setenv("STEMECTL_CA", "missing.pem")
    with pytest.raises(UnreachableError, match="correct STEMECTL_CA: missing"):
        Client(urls).health()
    assert Client(urls, ca=tmp_path / "tls/ca.pem").health()["status"] == "ok"

    monkeypatch.setenv("STEMECTL_CA", str(tmp_path / "tls/ca.pem"))
    assert Client(urls).health()["status"] == "ok"


@pytest.mark.parametrize("system", ["Linux", "Darwin"])  # httpx uses truststore on the second
@pytest.mark.parametrize("by_option", [False, True])
def test_a_running_client_follows_a_rotation_of_the_ca(
    fake: FakeNodes, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, by_option: bool, system: str
) -> None:
    for ca in "old", "new":
        run(STEMEDB, "certs", "ca", f"--out={ca}", cwd=tmp_path)
    names = ("--ca=new", "--name=n1", "--host=127.0.0.1", "--out=tls")
    run(STEMEDB, "certs", "node", *names, cwd=tmp_path)
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(tmp_path / "tls/n1.pem", tmp_path / "tls/n1-key.pem")
    urls = fake.play(OK, OK, tls=tls)

    file = tmp_path / "old/ca.pem"
    monkeypatch.setattr(platform, "system", lambda: system)
    monkeypatch.setenv("STEMECTL_CA", "" if by_option else str(file))
    options: Connection = {"attempts": 1, "ca": file} if by_option else {"attempts": 1}
    db, async_db = Client(urls, **options), AsyncClient(urls, **options)
    with pytest.raises(UnreachableError, match="no secure connection"):
        db.health()

    file.write_text(file.read_text() + (tmp_path / "new/ca.pem").read_text())
    assert db.health()["status"] == asyncio.run(async_db.health())["status"] == "ok"


@pytest.mark.parametrize("bad", ["", "localhost:1", "http://u:secret@localhost", "http://[::1]?a"])
def test_bad_urls(bad: str) -> None:
    with pytest.raises(ValueError, match="URL") as error:
        Client(bad)
    assert "secret" not in str(error.value)
