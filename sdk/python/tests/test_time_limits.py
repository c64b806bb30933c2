"""The clients' own time limits measure progress, and those of the caller are absolute."""

import asyncio
import threading
from collections.abc import Awaitable, Callable
from dataclasses import replace
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest

from fake_node import HANG, OK, Answer, FakeNodes, problem
from stemedb import APIError, AsyncClient, Client, UnreachableError
from stemedb._http import Call
from stemedb._io import Probe


@pytest.fixture(params=[True, False])
def blocking(request: pytest.FixtureRequest) -> bool:
    return bool(request.param)


def call(blocking: bool, urls: list[str], method: str, *args: Any, **options: Any) -> Any:
    async def ask() -> Any:
        async with AsyncClient(urls, **options) as db:
            return await getattr(db, method)(*args)

    if not blocking:
        return asyncio.run(ask())
    with Client(urls, **options) as db:
        return getattr(db, method)(*args)


def test_an_erasure_waits_for_a_node_that_is_running(
    fake: FakeNodes, monkeypatch: pytest.MonkeyPatch, blocking: bool
) -> None:
    def frequent(_: float, alive: Callable[[], Awaitable[bool]]) -> Probe:
        async def after_the_erasure_has_arrived() -> bool:
            return not fake.requests or await alive()

        return Probe(0.05, after_the_erasure_has_arrived)

    monkeypatch.setattr("stemedb._cluster.Probe", frequent)
    probed = threading.Event()
    erased = Answer({"index": 7}, meanwhile=lambda: probed.wait(60))
    urls = fake.play(erased, OK, OK, Answer("ok", meanwhile=probed.set), *[OK] * 1000)
    assert call(blocking, urls, "request", "POST", "/v1/erasures", {}, attempts=1) == {"index": 7}
    assert [each.path for each in fake.requests[:4]] == ["/v1/erasures", *["/livez"] * 3]


@pytest.mark.parametrize("begun", [True, False])
def test_an_export_from_a_paused_node_fails(
    fake: FakeNodes, monkeypatch: pytest.MonkeyPatch, tmp_path: Path, blocking: bool, begun: bool
) -> None:
    monkeypatch.setattr("stemedb._cluster._LONGEST_SILENCE", 1.0)
    resumed = threading.Event()
    paused = Answer("", meanwhile=lambda: resumed.wait(60))
    stalled = Answer("{", headers={"Content-Length": "9"}, afterwards=paused.meanwhile)
    urls = fake.play(stalled if begun else paused, paused)
    with pytest.raises(UnreachableError, match="within"):
        call(blocking, urls, "export", tmp_path / "export", attempts=1)
    resumed.set()
    assert not list(tmp_path.iterdir())


def test_the_timeout_ends_an_erasure_on_a_running_node(fake: FakeNodes, blocking: bool) -> None:
    urls = fake.play(HANG, *[OK] * 100)
    with pytest.raises(UnreachableError, match="within"):
        call(blocking, urls, "request", "POST", "/v1/erasures", {}, timeout=0.2)


def test_only_a_given_timeout_ends_the_wait_for_a_private_node(
    fake: FakeNodes, monkeypatch: pytest.MonkeyPatch, blocking: bool
) -> None:
    clock = SimpleNamespace(now=0.0)
    clock.monotonic = lambda: clock.now
    monkeypatch.setattr("stemedb._cluster.time", clock)

    def work() -> None:
        clock.now += 25

    building = replace(problem(503, "building", 1), meanwhile=work)
    assert call(blocking, fake.play(*[building] * 5, OK), "health") == {"status": "ok"}
    with pytest.raises(APIError, match="building"):
        call(blocking, fake.play(*[building] * 5, OK), "health", timeout=60)


@pytest.mark.parametrize(
    ("extension", "slow"), [(None, False), ("ndjson", False), ("csv", True), ("xlsx", True)]
)
def test_only_table_files_may_be_silent(extension: str | None, slow: bool) -> None:
    assert Call("GET", "/v1/table", {"format": extension}).slow == slow
