"""What one call of a client may not take from the others."""

import asyncio
import functools
import platform
import socket
import ssl
import threading
from concurrent.futures import ThreadPoolExecutor
from contextlib import AsyncExitStack, ExitStack, aclosing, closing
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import httpx2
import pytest

from fake_node import OK, FakeNodes
from nodes import STEMEDB, run
from stemedb import AsyncClient, Client, Key, UnreachableError
from stemedb._route import MAX_REQUESTS


def test_watches_leave_connections_for_requests(url: str, key: Key, name: str) -> None:
    with Client(url, timeout=10) as db, ExitStack() as watches:
        for _ in range(MAX_REQUESTS + 1):
            next(watches.enter_context(closing(db.watch_answer(name, "total"))))

        db.writer(name, key=key).set(name, "price", 20)
        assert db.answer(name, "price")["text"] == "20"


def test_watches_of_asyncio_leave_connections_too(
    secured: tuple[str, str], key: Key, name: str
) -> None:
    async def price() -> str:
        url, root = secured  # another node, since the first may still count the closed watches
        async with AsyncClient(url, api_key=root, timeout=10) as db, AsyncExitStack() as watches:
            for _ in range(MAX_REQUESTS + 1):
                watch = aclosing(db.watch_answer(name, "total"))
                await anext(await watches.enter_async_context(watch))

            await db.writer(name, key=key).set(name, "price", 20)
            return (await db.answer(name, "price"))["text"]

    assert asyncio.run(price()) == "20"


@pytest.mark.parametrize("blocking", [True, False])
def test_all_connections_are_kept(blocking: bool, monkeypatch: pytest.MonkeyPatch) -> None:
    # Otherwise they would expire on a slow machine.
    monkeypatch.setattr(httpx2, "Limits", functools.partial(httpx2.Limits, keepalive_expiry=None))
    all_open, connections = threading.Barrier(MAX_REQUESTS), set()

    class Handler(BaseHTTPRequestHandler):
        protocol_version = "HTTP/1.1"

        def do_GET(self) -> None:
            connections.add(self.connection)
            all_open.wait(60)
            self.wfile.write(b"HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n{}")

    class Server(ThreadingHTTPServer):
        request_queue_size = MAX_REQUESTS

    async def with_tasks(url: str) -> None:
        async with AsyncClient(url) as db:
            for _ in range(2):
                await asyncio.gather(*(db.health() for _ in range(MAX_REQUESTS)))

    def with_threads(url: str) -> None:
        with Client(url) as db, ThreadPoolExecutor(MAX_REQUESTS) as threads:
            for _ in range(2):
                list(threads.map(lambda _: db.health(), range(MAX_REQUESTS)))

    with Server(("127.0.0.1", 0), Handler) as server, ExitStack() as stack:
        threading.Thread(target=server.serve_forever, args=(0.01,)).start()
        stack.callback(server.shutdown)
        url = f"http://127.0.0.1:{server.server_port}"
        with_threads(url) if blocking else asyncio.run(with_tasks(url))
    assert len(connections) == MAX_REQUESTS


def server_context(folder: Path) -> ssl.SSLContext:
    """Make a certificate for 127.0.0.1, whose CA is in tls/ca.pem."""
    run(STEMEDB, "certs", "ca", "--out=ca", cwd=folder)
    names = ("--ca=ca", "--name=n1", "--host=127.0.0.1", "--out=tls")
    run(STEMEDB, "certs", "node", *names, cwd=folder)
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(folder / "tls/n1.pem", folder / "tls/n1-key.pem")
    return tls


@pytest.mark.parametrize("blocking", [True, False])
def test_http2_is_declined(fake: FakeNodes, tmp_path: Path, blocking: bool) -> None:
    """In HTTP/2, a connection would stay in use after one of its requests has timed out."""
    tls = server_context(tmp_path)
    tls.set_alpn_protocols(["h2", "http/1.1"])  # a client that takes the first gets no answer
    (url,) = fake.play(OK, tls=tls)
    ca = tmp_path / "tls/ca.pem"

    if blocking:
        health = Client(url, ca=ca, attempts=1).health()
    else:
        health = asyncio.run(AsyncClient(url, ca=ca, attempts=1).health())
    assert health["status"] == "ok"


def test_a_hung_handshake_holds_up_no_other_thread(
    fake: FakeNodes, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    (well,) = fake.play(OK, OK, OK, tls=server_context(tmp_path))

    monkeypatch.setattr(platform, "system", lambda: "Darwin")  # so that httpx uses truststore
    for variable in "SSL_CERT_FILE", "SSL_CERT_DIR", "STEMECTL_CA":
        monkeypatch.delenv(variable, raising=False)
    with pytest.raises(UnreachableError, match="no secure connection"):
        Client(well).health()

    monkeypatch.setenv("STEMECTL_CA", str(tmp_path / "tls/ca.pem"))
    assert asyncio.run(AsyncClient(well).health())["status"] == "ok"

    with ThreadPoolExecutor() as threads, socket.create_server(("127.0.0.1", 0)) as silent:
        hung = f"https://127.0.0.1:{silent.getsockname()[1]}"
        db = Client([hung, well], attempts=1)
        db._core._cluster.preferred = hung
        stuck = threads.submit(db.health)
        with silent.accept()[0] as connection:
            connection.recv(1)  # the handshake has begun
            db._core._cluster.preferred = well
            assert db.health()["status"] == "ok"
            assert not stuck.done()
