"""A window holds requests back from an overloaded node, and retries cost credits."""

import asyncio
import pickle
import random
import time
from collections.abc import AsyncGenerator, AsyncIterator
from contextlib import AsyncExitStack, asynccontextmanager, suppress
from selectors import DefaultSelector
from types import SimpleNamespace
from typing import Any

import httpx2
import pytest

from fake_node import OK, FakeNodes, problem
from stemedb import APIError, AsyncClient, Client, UnreachableError
from stemedb._credits import RetryCredits
from stemedb._http import Call
from stemedb._io import Reply
from stemedb._window import Window

OVERLOADED = problem(503, "overloaded", 1)
NODES = [f"http://127.0.0.1:{port}" for port in (1, 2, 3)]  # which are never dialled


@pytest.fixture(autouse=True)
def seeded_pauses(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(random, "uniform", random.Random(1).uniform)


@pytest.fixture(autouse=True)
def clock(monkeypatch: pytest.MonkeyPatch) -> SimpleNamespace:
    """The time of the clients, which passes only while they pause."""
    clock = SimpleNamespace(now=0.0)
    clock.monotonic = lambda: clock.now

    async def sleep(_: object, seconds: float) -> None:
        clock.now += seconds

    monkeypatch.setattr("stemedb._io.BlockingIO.sleep", sleep)
    monkeypatch.setattr("stemedb._cluster.time", clock)
    monkeypatch.setattr("stemedb._credits.time", clock)
    monkeypatch.setattr("stemedb._window.time", clock)
    return clock


def simulated_loop(clock: SimpleNamespace) -> asyncio.AbstractEventLoop:
    """An event loop that moves the clock on instead of waiting."""

    class Selector(DefaultSelector):
        def select(self, timeout: float | None = None) -> list[Any]:
            clock.now += timeout or 0
            return super().select(0)

    class Loop(asyncio.SelectorEventLoop):
        def time(self) -> float:
            return float(clock.now)

    return Loop(Selector())


def simulated_nodes(db: AsyncClient, per_second: float, status: int = 200) -> list[object]:
    """Let each node refuse the requests that would wait for over a second. Lists all requests."""
    requests: list[object] = []
    idle_at: dict[object, float] = {}

    async def chunks(body: bytes) -> AsyncIterator[bytes]:
        yield body

    @asynccontextmanager
    async def send(request: httpx2.Request, *_: object) -> AsyncGenerator[Reply]:
        requests.append(request)
        now = asyncio.get_running_loop().time()
        done = max(idle_at.get(request.url.port, 0), now) + 1 / per_second
        if done <= now + 1:
            idle_at[request.url.port] = done
            await asyncio.sleep(done - now)
            yield Reply(status, httpx2.Headers(), chunks(b'{"code": "not_found"}'))
            return

        await asyncio.sleep(1.1)
        yield Reply(503, httpx2.Headers({"Retry-After": "1"}), chunks(b'{"code": "overloaded"}'))

    vars(db._cluster.io)["send"] = send
    return requests


def test_credits(clock: SimpleNamespace) -> None:
    credits = RetryCredits()

    def retries_after(calls: int, retried: bool, status: int | None = None) -> int:
        error = APIError({"code": "any", "status": status}, "") if status else None
        for _ in range(calls):
            credits.earn(retried, error)
        return sum(iter(credits.spend, False))

    assert retries_after(0, False) == 1
    assert retries_after(1, True) == 2
    assert retries_after(35, False) == 3
    assert [retries_after(1, True, status) for status in (404, 429, 503)] == [2, 0, 0]
    assert retries_after(1000, True) == 64
    clock.now += 4.9
    assert retries_after(0, False) == 0
    clock.now += 3600
    assert retries_after(0, False) == 1


@pytest.mark.parametrize(("calls", "status"), [(5000, 200), (500, 404)])
def test_a_burst_is_worked_off(clock: SimpleNamespace, calls: int, status: int) -> None:
    db = AsyncClient(NODES)
    requests = simulated_nodes(db, 60, status)

    async def burst() -> list[object]:
        return [*await asyncio.gather(*(db.health() for _ in range(calls)), return_exceptions=True)]

    with asyncio.Runner(loop_factory=lambda: simulated_loop(clock)) as runner:
        results = runner.run(burst())
    assert {each.status if isinstance(each, APIError) else 200 for each in results} == {status}
    assert len(requests) < 3 * calls


def test_refused_calls_add_few_requests_and_can_be_cancelled(clock: SimpleNamespace) -> None:
    db = AsyncClient(NODES)
    requests = simulated_nodes(db, 0.5)

    async def give_up() -> None:
        with suppress(TimeoutError):
            await asyncio.wait_for(asyncio.gather(*(db.health() for _ in range(100))), 10)

    with asyncio.Runner(loop_factory=lambda: simulated_loop(clock)) as runner:
        runner.run(give_up())
    assert (len(requests), clock.now) == (102, pytest.approx(10))


@pytest.mark.parametrize("capacity", [20, 150])  # the second refuses nothing of a full window
def test_a_client_sends_little_more_than_a_node_serves(
    clock: SimpleNamespace, capacity: int
) -> None:
    db, possible = AsyncClient(NODES[0], attempts=1), 20 * capacity
    requests = simulated_nodes(db, capacity)

    async def offer() -> list[object]:
        calls = []
        for call in range(3 * possible):
            late = call % 7 * 0.01  # as timers are in a busy process
            calls.append(asyncio.create_task(asyncio.wait_for(db.health(), 2 + late)))
            await asyncio.sleep(1 / (3 * capacity))
        return [*await asyncio.gather(*calls, return_exceptions=True)]

    with asyncio.Runner(loop_factory=lambda: simulated_loop(clock)) as runner:
        results = runner.run(offer())
    assert sum(isinstance(each, dict) for each in results) > 0.8 * possible
    assert len(requests) < 1.5 * possible


def test_a_bulk_load_gets_on_beside_a_flood_of_its_own_client(clock: SimpleNamespace) -> None:
    db = AsyncClient(NODES[0], attempts=1)
    simulated_nodes(db, 110)

    async def load() -> None:
        await asyncio.sleep(4)
        for _ in range(3):
            await asyncio.wait_for(db.health(), 4)

    async def flood() -> None:
        loading, calls = asyncio.create_task(load()), []
        while not loading.done():
            calls.append(asyncio.create_task(asyncio.wait_for(db.health(), 2)))
            await asyncio.sleep(1 / 330)
        await asyncio.gather(*calls, return_exceptions=True)
        await loading

    with asyncio.Runner(loop_factory=lambda: simulated_loop(clock)) as runner:
        runner.run(flood())


@pytest.mark.parametrize(
    ("members", "narrows"),
    [
        ({"detail": "busy", "heavy_read": True}, False),
        ({"detail": "16 heavy reads"}, False),  # from a node of 0.10
        ({"detail": "no CPU time"}, True),
    ],
)
def test_only_the_overload_of_a_node_narrows_its_window(
    fake: FakeNodes, monkeypatch: pytest.MonkeyPatch, members: dict[str, object], narrows: bool
) -> None:
    for module in "_cluster", "_window":  # a thread really waits
        monkeypatch.setattr(f"stemedb.{module}.time", time)
    db = Client(fake.play(*[problem(503, "overloaded", 0, **members)] * 2, OK), attempts=1)
    (window,) = db._core._cluster._windows.values()

    for _ in range(2):
        with pytest.raises(APIError, match=str(members["detail"])):
            db.health()
    assert (window.get()._width < 50) == narrows
    assert db.health()["status"] == "ok"


@pytest.mark.parametrize(
    ("calls", "cause", "width"),
    [(30, httpx2.ReadTimeout, 8), (1, httpx2.ReadTimeout, 100), (30, httpx2.PoolTimeout, 100)],
)
def test_only_many_timeouts_at_once_narrow_a_window(
    clock: SimpleNamespace, calls: int, cause: type[Exception], width: int
) -> None:
    window, io = Window(), Client("http://127.0.0.1:1")._core._cluster.io

    async def time_out() -> None:
        async with window.attempt(io, "node", 1):
            await asyncio.sleep(0)  # the others begin meanwhile
            raise UnreachableError from cause("")

    async def burst() -> None:
        await asyncio.gather(*[time_out() for _ in range(calls)], return_exceptions=True)

    asyncio.run(burst())
    assert window._width == width


def test_occasional_timeouts_leave_a_busy_client_its_window(clock: SimpleNamespace) -> None:
    window, io = Window(), Client("http://127.0.0.1:1")._core._cluster.io

    async def time_out_beside_others() -> None:
        async with AsyncExitStack() as under_way:
            for _ in range(20):
                await under_way.enter_async_context(window.attempt(io, "node", 1))

            for _ in range(16):
                clock.now += 0.25
                with pytest.raises(UnreachableError):
                    async with window.attempt(io, "node", 1):
                        raise UnreachableError from httpx2.ReadTimeout("")
                assert window._width == 100

    asyncio.run(time_out_beside_others())


def test_a_lone_call_outlasts_an_overload(fake: FakeNodes, clock: SimpleNamespace) -> None:
    Client(fake.play(*[OVERLOADED] * 5, OK, nodes=3)).health()
    assert clock.now >= 20


def test_an_election_needs_no_credits(fake: FakeNodes, clock: SimpleNamespace) -> None:
    Client(fake.play(OVERLOADED, *[problem(503, "no_leader")] * 9, OK, nodes=3)).health()
    assert clock.now < 5


@pytest.mark.parametrize(("options", "longest"), [({"attempts": 3}, 3.25), ({"timeout": 4}, 4)])
def test_the_wait_for_a_credit_is_bounded(
    fake: FakeNodes, clock: SimpleNamespace, options: dict[str, Any], longest: float
) -> None:
    with pytest.raises(APIError, match="overloaded"):
        Client(fake.play(OVERLOADED, OVERLOADED, OK, nodes=3), **options).health()
    assert len(fake.requests) == 2
    assert 1 <= clock.now <= longest


def test_a_pickled_client_has_credits_of_its_own(fake: FakeNodes, clock: SimpleNamespace) -> None:
    db = Client(fake.play(OVERLOADED, OK, nodes=2))
    db._core._cluster._credits.get().spend()
    pickle.loads(pickle.dumps(db)).health()
    assert clock.now == 0


@pytest.mark.parametrize(
    ("left", "patience"), [(10, 5), (2.5, 1.5), (2, 1.5), (1.9, 1.4), (1.4, 1), (0.5, 0.5)]
)
def test_an_attempt_outlasts_a_refusal_if_there_is_time(left: float, patience: float) -> None:
    assert AsyncClient(NODES)._cluster._patience(Call("GET", "/"), left) == pytest.approx(patience)
