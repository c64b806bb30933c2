"""The only code that differs between the blocking and the asyncio clients.

Everything above is written once, as coroutines over `IO`. Those of BlockingIO never suspend, so
`blocking` runs them to their end without an event loop or a thread. That also works inside a
running loop, as in Jupyter.
"""

import asyncio
import functools
import time
from collections.abc import AsyncGenerator, AsyncIterator, Awaitable, Callable, Generator
from contextlib import AbstractAsyncContextManager, aclosing, asynccontextmanager, closing
from typing import Any, Concatenate, NamedTuple, ParamSpec, Protocol, TypeVar, cast

import httpx2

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
    async def close(self) -> None: ...


class AsyncIO:
    def __init__(self, **options: Any) -> None:
        self._http = httpx2.AsyncClient(**options)

    @asynccontextmanager
    async def send(self, request: httpx2.Request) -> AsyncGenerator[Reply, None]:
        async with aclosing(await self._http.send(request, stream=True)) as response:
            yield Reply(response.status_code, response.headers, response.aiter_bytes())

    async def sleep(self, seconds: float) -> None:
        await asyncio.sleep(seconds)

    async def close(self) -> None:
        await self._http.aclose()


class BlockingIO:
    def __init__(self, **options: Any) -> None:
        self._http = httpx2.Client(**options)

    @asynccontextmanager
    async def send(self, request: httpx2.Request) -> AsyncGenerator[Reply, None]:
        with closing(self._http.send(request, stream=True)) as response:
            async with aclosing(self._chunks(response)) as chunks:
                yield Reply(response.status_code, response.headers, chunks)

    @staticmethod
    async def _chunks(response: httpx2.Response) -> AsyncGenerator[bytes, None]:
        for chunk in response.iter_bytes():
            yield chunk

    async def sleep(self, seconds: float) -> None:
        time.sleep(seconds)

    async def close(self) -> None:
        self._http.close()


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
