"""Clients that were used before a fork."""

import asyncio
import json
import multiprocessing
import sys
import threading
from collections.abc import Callable, Iterator
from contextlib import closing
from functools import partial
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import pytest

from stemedb import AsyncClient, Client, Memory

pytestmark = [
    pytest.mark.skipif(sys.platform == "win32", reason="there is no fork"),
    pytest.mark.filterwarnings("ignore:.*use of fork:DeprecationWarning"),
]


def in_children(*tasks: Callable[[], object]) -> None:
    children = [multiprocessing.get_context("fork").Process(target=task) for task in tasks]
    for child in children:
        child.start()
    for child in children:
        child.join(90)
        child.kill()
    assert [child.exitcode for child in children] == [0] * len(tasks)


class Peers(BaseHTTPRequestHandler):
    """Keeps connections open, and answers with the port that a request came from."""

    protocol_version = "HTTP/1.1"

    def do_GET(self) -> None:
        body = json.dumps({"port": self.client_address[1]}).encode()
        self.send_response_only(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


@pytest.fixture
def peers() -> Iterator[str]:
    with ThreadingHTTPServer(("127.0.0.1", 0), Peers) as server:
        threading.Thread(target=server.serve_forever, args=(0.01,)).start()
        yield f"http://127.0.0.1:{server.server_port}"
        server.shutdown()


def test_a_child_opens_and_closes_only_its_own_connection(peers: str) -> None:
    with Client(peers, attempts=1) as db:
        parents = db.request("GET", "/")

        def child() -> None:
            assert parents != db.request("GET", "/") == db.request("GET", "/")
            db.close()

        in_children(child, db.close)
        assert db.request("GET", "/") == parents


def test_an_async_child_opens_and_closes_only_its_own_connection(peers: str) -> None:
    async def parent() -> None:
        async with AsyncClient(peers, attempts=1, timeout=10) as db:
            parents = await db.request("GET", "/")

            async def child() -> None:
                assert await db.request("GET", "/") != parents
                await db.close()

            in_children(lambda: asyncio.run(child()), lambda: asyncio.run(db.close()))
            assert await db.request("GET", "/") == parents

    asyncio.run(parent())


def test_workers_get_their_own_answers_although_a_lock_was_held(url: str, name: str) -> None:
    with Memory(url, scope=name) as memory:
        for number in range(3):
            memory.remember(f"room {number}", "floor", number, "plan")

        def work(number: int) -> None:
            assert {memory.explain(f"room {number}", "floor").value for _ in range(10)} == {number}

        with memory._core.client._cluster.seen._lock.get():
            in_children(*(partial(work, number) for number in range(3)))


def test_both_processes_continue_a_watch(url: str, name: str) -> None:
    with Memory(url, scope=name) as memory:
        start = memory.remember("gate", "state", "shut", "log")["index"] - 1
        with closing(memory.client.watch(f"{name}/*", after=start)) as watch:

            def expect(state: str) -> None:
                assert next(watch)["assertion"]["object"]["value"] == state

            expect("shut")
            memory.remember("gate", "state", "open", "log")
            in_children(lambda: expect("open"), watch.close)
            memory.remember("gate", "state", "ajar", "log")
            expect("open")
            expect("ajar")
