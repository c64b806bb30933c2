"""The only code that differs between the blocking and the asyncio clients.

Everything above is written once, as coroutines over `IO`. Those of BlockingIO never suspend, so
`blocking` runs them to their end without an event loop or a thread. That also works inside a
running loop, as in Jupyter.
"""

import asyncio
import functools
import os
import time
from collections.abc import AsyncGenerator, AsyncIterator, Awaitable, Callable, Generator
from contextlib import AbstractAsyncContextManager, asynccontextmanager
from typing import Any, ClassVar, Concatenate, NamedTuple, ParamSpec, Protocol, Self, TypeVar, cast

import httpx2

from ._process import PerProcess
from ._route import Route

P = ParamSpec("P")
T = TypeVar("T")


class Reply(NamedTuple):
    """A response whose body is still to be read."""

    status: int
    headers: httpx2.Headers
    chunks: AsyncIterator[bytes]


class IO(Protocol):
    """HTTP and waiting. Redirects are never followed, so that the API key stays with the nodes."""

    def send(self, request: httpx2.Request) -> AbstractAsyncContextManager[Reply]: ...
    async def sleep(self, seconds: float) -> None: ...
    async def wait_for(self, work: Callable[[], T]) -> T: ...
    async def close(self) -> None: ...


class _LoopClients:
    """One pool of connections for each event loop, since a connection works only in its own."""

    def __init__(self, route: Route) -> None:
        self._route, self._closed = route, False
        self._pools: dict[
            asyncio.AbstractEventLoop, tuple[httpx2.AsyncClient, AsyncGenerator[None, None]]
        ] = {}

    async def get(self) -> httpx2.AsyncClient:
        if self._closed:
            raise RuntimeError("Cannot send a request, as the client has been closed.")
        loop = asyncio.get_running_loop()
        if loop not in self._pools:
            for ended in [each for each in list(self._pools) if each.is_closed()]:
                self._pools.pop(ended, None)
            client = self._route.async_client()
            self._pools[loop] = client, _closing(client)
            await anext(self._pools[loop][1])
        return self._pools[loop][0]

    async def close(self) -> None:
        self._closed = True
        if pool := self._pools.pop(asyncio.get_running_loop(), None):
            await pool[1].aclose()


async def _closing(client: httpx2.AsyncClient) -> AsyncGenerator[None, None]:
    """Close a client when its loop ends: asyncio.run finishes the generators that have begun."""
    owner = os.getpid()
    try:
        yield
    finally:
        if os.getpid() == owner:
            await client.aclose()


class AsyncIO:
    def __init__(self, route: Route) -> None:
        self._http = PerProcess(functools.partial(_LoopClients, route))

    @asynccontextmanager
    async def send(self, request: httpx2.Request) -> AsyncGenerator[Reply, None]:
        response = await (await self._http.get().get()).send(request, stream=True)
        async with _Body(response.aiter_bytes(), response.aclose) as body:
            yield Reply(response.status_code, response.headers, body)

    async def sleep(self, seconds: float) -> None:
        await asyncio.sleep(seconds)

    async def wait_for(self, work: Callable[[], T]) -> T:
        return await asyncio.to_thread(work)

    async def close(self) -> None:
        await self._http.get().close()


class BlockingIO:
    def __init__(self, route: Route) -> None:
        self._http = PerProcess(route.client)

    @asynccontextmanager
    async def send(self, request: httpx2.Request) -> AsyncGenerator[Reply, None]:
        response = self._http.get().send(request, stream=True)
        chunks = self._chunks(response)

        async def close() -> None:
            await chunks.aclose()
            response.close()

        async with _Body(chunks, close) as body:
            yield Reply(response.status_code, response.headers, body)

    @staticmethod
    async def _chunks(response: httpx2.Response) -> AsyncGenerator[bytes, None]:
        for chunk in response.iter_bytes():
            yield chunk

    async def sleep(self, seconds: float) -> None:
        time.sleep(seconds)

    async def wait_for(self, work: Callable[[], T]) -> T:
        return work()

    async def close(self) -> None:
        self._http.get().close()


class _Body:
    """The body of a response, which only the process that asked for it may read or close.

    A forked child sees a broken connection, so that a watch resumes on a connection of its own.
    """

    _inherited: ClassVar[list["_Body"]] = []  # kept from the garbage collector, which closes them

    def __init__(self, chunks: AsyncIterator[bytes], close: Callable[[], Awaitable[None]]) -> None:
        self._chunks, self._close, self._owner = chunks, close, os.getpid()

    def __aiter__(self) -> Self:
        return self

    async def __anext__(self) -> bytes:
        if os.getpid() != self._owner:
            raise httpx2.ReadError("the connection belongs to the parent process")
        return await anext(self._chunks)

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *_: object) -> None:
        if os.getpid() == self._owner:
            await self._close()
        else:
            self._inherited.append(self)


def _run(awaitable: Awaitable[T]) -> T:
    try:
        next(awaitable.__await__())
    except StopIteration as finished:
        return cast(T, finished.value)
    raise RuntimeError("a coroutine of the blocking client waited for something other than its IO")


def blocking(
    method: Callable[Concatenate[Any, P], Awaitable[T]],
) -> Callable[Concatenate[Any, P], T]:
    """Turn a coroutine method into a plain one that calls it on `self._core`."""

    @functools.wraps(method)
    def call(self: Any, /, *args: P.args, **kwargs: P.kwargs) -> T:
        return _run(method(self._core, *args, **kwargs))

    return call


def blocking_generator(
    method: Callable[Concatenate[Any, P], AsyncGenerator[T, None]],
) -> Callable[Concatenate[Any, P], Generator[T, None, None]]:
    """Like `blocking`, for a method that is an asynchronous generator."""

    @functools.wraps(method)
    def iterate(self: Any, /, *args: P.args, **kwargs: P.kwargs) -> Generator[T, None, None]:
        items = method(self._core, *args, **kwargs)
        try:
            while True:
                yield _run(anext(items))
        except StopAsyncIteration:
            return
        finally:
            _run(items.aclose())

    return iterate
