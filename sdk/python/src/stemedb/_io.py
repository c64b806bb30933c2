"""The only code that differs between the blocking and the asyncio clients.

Everything above is written once, as coroutines over `IO`. Those of BlockingIO never suspend, so
`blocking` runs them to their end without an event loop. That also works inside a running loop,
as in Jupyter. Only a Probe and `call_later`, which returns how to cancel it, need a second thread.
"""

import asyncio
import contextvars
import functools
import os
import threading
import time
from collections.abc import AsyncGenerator, AsyncIterator, Awaitable, Callable, Generator, Iterator
from concurrent import futures
from contextlib import AbstractAsyncContextManager, asynccontextmanager
from typing import Any, ClassVar, Concatenate, NamedTuple, Protocol, Self, cast

import httpx2

from ._process import PerProcess
from ._route import Route


class Reply(NamedTuple):
    """A response whose body is still to be read."""

    status: int
    headers: httpx2.Headers
    chunks: AsyncIterator[bytes]


class Probe(NamedTuple):
    """How to tell a node that works silently from one that hangs."""

    interval: float  # the seconds of silence before each check
    alive: Callable[[], Awaitable[bool]]


class IO(Protocol):
    """HTTP and waiting. Redirects are never followed, so that the API key stays with the nodes.

    Streams have a pool of their own, so that they never take a connection that a request needs.
    """

    def send(
        self, request: httpx2.Request, probe: Probe | None, stream: bool
    ) -> AbstractAsyncContextManager[Reply]: ...
    async def sleep(self, seconds: float) -> None: ...
    async def wait(self, event: futures.Future[None], seconds: float) -> None: ...
    def call_later(self, seconds: float, work: Callable[[], None]) -> Callable[[], None]: ...
    async def wait_for[T](self, work: Callable[[], T]) -> T: ...
    async def close(self) -> None: ...


class _LoopClients:
    """One pool of connections for each event loop, since a connection works only in its own."""

    def __init__(self, route: Route, streams: bool) -> None:
        self._route, self._streams, self._closed = route, streams, False
        self._pools: dict[
            asyncio.AbstractEventLoop, tuple[httpx2.AsyncClient, AsyncGenerator[None]]
        ] = {}

    async def get(self) -> httpx2.AsyncClient:
        if self._closed:
            raise RuntimeError("Cannot send a request, as the client has been closed.")
        loop = asyncio.get_running_loop()
        if loop not in self._pools:
            for ended in [each for each in list(self._pools) if each.is_closed()]:
                self._pools.pop(ended, None)
            client = self._route.async_client(self._streams)
            self._pools[loop] = client, _closing(client)
            await anext(self._pools[loop][1])
        return self._pools[loop][0]

    async def close(self) -> None:
        self._closed = True
        if pool := self._pools.pop(asyncio.get_running_loop(), None):
            await pool[1].aclose()


async def _closing(client: httpx2.AsyncClient) -> AsyncGenerator[None]:
    """Close a client when its loop ends: asyncio.run finishes the generators that have begun."""
    owner = os.getpid()
    try:
        yield
    finally:
        if os.getpid() == owner:
            await client.aclose()


class AsyncIO:
    def __init__(self, route: Route) -> None:
        self._requests = PerProcess(functools.partial(_LoopClients, route, streams=False))
        self._streams = PerProcess(functools.partial(_LoopClients, route, streams=True))

    @asynccontextmanager
    async def send(
        self, request: httpx2.Request, probe: Probe | None, stream: bool
    ) -> AsyncGenerator[Reply]:
        pool = self._streams if stream else self._requests
        http = await pool.get().get()
        response = await self._probing(http.send(request, stream=True), probe)
        chunks = response.aiter_bytes()
        async with _Body(
            lambda: self._probing(anext(chunks, None), probe), response.aclose
        ) as body:
            yield Reply(response.status_code, response.headers, body)

    @staticmethod
    async def _probing[T](step: Awaitable[T], probe: Probe | None) -> T:
        """Wait for a step of a request, for as long as its node answers the probe."""
        if probe is None:
            return await step
        task = asyncio.ensure_future(step)
        try:
            while True:
                await asyncio.wait([task], timeout=probe.interval)
                if await _is_done(task.done, probe):
                    return task.result()
        finally:
            if task.cancel():
                await asyncio.wait([task])

    async def sleep(self, seconds: float) -> None:
        await asyncio.sleep(seconds)

    async def wait(self, event: futures.Future[None], seconds: float) -> None:
        await asyncio.wait([asyncio.wrap_future(event)], timeout=seconds)

    def call_later(self, seconds: float, work: Callable[[], None]) -> Callable[[], None]:
        return asyncio.get_running_loop().call_later(seconds, work).cancel

    async def wait_for[T](self, work: Callable[[], T]) -> T:
        return await asyncio.to_thread(work)

    async def close(self) -> None:
        await self._requests.get().close()
        await self._streams.get().close()


class BlockingIO:
    def __init__(self, route: Route) -> None:
        self._requests = PerProcess(route.client)
        self._streams = PerProcess(functools.partial(route.client, streams=True))

    @asynccontextmanager
    async def send(
        self, request: httpx2.Request, probe: Probe | None, stream: bool
    ) -> AsyncGenerator[Reply]:
        pool = self._streams if stream else self._requests
        exchange = _BlockingExchange(probe)

        async def close() -> None:
            exchange.close()

        async with _Body(exchange.read, close) as body:
            response = await exchange.send(pool.get(), request)
            yield Reply(response.status_code, response.headers, body)

    async def sleep(self, seconds: float) -> None:
        time.sleep(seconds)

    async def wait(self, event: futures.Future[None], seconds: float) -> None:
        futures.wait([event], seconds)

    def call_later(self, seconds: float, work: Callable[[], None]) -> Callable[[], None]:
        timer = threading.Timer(seconds, work)
        timer.daemon = True
        timer.start()

        def cancel() -> None:
            timer.cancel()
            timer.join()

        return cancel

    async def wait_for[T](self, work: Callable[[], T]) -> T:
        return work()

    async def close(self) -> None:
        self._requests.get().close()
        self._streams.get().close()


class _BlockingExchange:
    """One request of the blocking client.

    A read that times out ends its connection. So with a probe, each step waits in a thread of its
    own, and the caller's thread checks the node meanwhile.
    """

    def __init__(self, probe: Probe | None) -> None:
        self._probe = probe
        self._response: httpx2.Response | None = None
        self._chunks: Iterator[bytes] = iter(())
        self._last_step: futures.Future[Any] | None = None

    async def send(self, http: httpx2.Client, request: httpx2.Request) -> httpx2.Response:
        def step() -> httpx2.Response:
            self._response = response = http.send(request, stream=True)
            self._chunks = response.iter_bytes()
            return response

        return await self._probing(step)

    async def read(self) -> bytes | None:
        return await self._probing(lambda: next(self._chunks, None))

    def close(self) -> None:
        """Close the response, or leave that to a step that was given up and is still waiting."""

        def close(_: object = None) -> None:
            if self._response is not None:
                self._response.close()

        if self._last_step is None:
            close()
        else:
            self._last_step.add_done_callback(close)

    async def _probing[T](self, step: Callable[[], T]) -> T:
        if self._probe is None:
            return step()
        outcome: futures.Future[T] = futures.Future()

        def run() -> None:
            try:
                outcome.set_result(step())
            except Exception as error:
                outcome.set_exception(error)

        # An executor would keep the program from ending while the node hangs.
        threading.Thread(target=run, daemon=True).start()
        self._last_step = outcome
        while True:
            futures.wait([outcome], self._probe.interval)
            if await _is_done(outcome.done, self._probe):
                return outcome.result()


async def _is_done(done: Callable[[], bool], probe: Probe) -> bool:
    """Whether a step has ended. Raises a timeout if it has not and its node hangs."""
    if not (done() or await probe.alive() or done()):
        raise httpx2.ReadTimeout("the node does not answer a probe")
    return done()


class _Body:
    """The body of a response, which only the process that asked for it may read or close.

    A forked child sees a broken connection, so that a watch resumes on a connection of its own.
    """

    _inherited: ClassVar[list[_Body]] = []  # kept from the garbage collector, which closes them

    def __init__(
        self, read: Callable[[], Awaitable[bytes | None]], close: Callable[[], Awaitable[None]]
    ) -> None:
        self._read, self._close, self._owner = read, close, os.getpid()

    def __aiter__(self) -> Self:
        return self

    async def __anext__(self) -> bytes:
        if os.getpid() != self._owner:
            raise httpx2.ReadError("the connection belongs to the parent process")
        chunk = await self._read()
        if chunk is None:
            raise StopAsyncIteration
        return chunk

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *_: object) -> None:
        if os.getpid() == self._owner:
            await self._close()
        else:
            self._inherited.append(self)


async def in_own_thread[T](work: Callable[[], T]) -> T:
    """Wait for slow work outside asyncio's few shared threads, which also look up host names."""
    pool = futures.ThreadPoolExecutor(1, "stemedb")
    try:
        return await asyncio.wrap_future(pool.submit(contextvars.copy_context().run, work))
    finally:
        pool.shutdown(wait=False)


def _run[T](awaitable: Awaitable[T]) -> T:
    try:
        next(awaitable.__await__())
    except StopIteration as finished:
        return cast(T, finished.value)
    raise RuntimeError("a coroutine of the blocking client waited for something other than its IO")


def blocking[**P, T](
    method: Callable[Concatenate[Any, P], Awaitable[T]],
) -> Callable[Concatenate[Any, P], T]:
    """Turn a coroutine method into a plain one that calls it on `self._core`."""

    @functools.wraps(method)
    def call(self: Any, /, *args: P.args, **kwargs: P.kwargs) -> T:
        return _run(method(self._core, *args, **kwargs))

    return call


def blocking_generator[**P, T](
    method: Callable[Concatenate[Any, P], AsyncGenerator[T]],
) -> Callable[Concatenate[Any, P], Generator[T]]:
    """Like `blocking`, for a method that is an asynchronous generator."""

    @functools.wraps(method)
    def iterate(self: Any, /, *args: P.args, **kwargs: P.kwargs) -> Generator[T]:
        items = method(self._core, *args, **kwargs)
        try:
            while True:
                yield _run(anext(items))
        except StopAsyncIteration:
            return
        finally:
            _run(items.aclose())

    return iterate
