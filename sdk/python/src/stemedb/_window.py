"""The limit on the requests under way at one node, with the same rules as in the Go SDK."""

import threading
import time
from collections import OrderedDict
from collections.abc import AsyncGenerator
from concurrent.futures import Future
from contextlib import asynccontextmanager

import httpx2

from ._io import IO
from ._route import MAX_REQUESTS
from .errors import APIError

# How far requests that time out can narrow a window. With fewer under way, the cause is not this
# client's load, but its timeout or a slow read.
_NARROWEST_AFTER_SILENCE = 8
# So many requests must time out within a second to narrow a window. Busy clients of healthy nodes
# have a few too.
_MANY_TIMEOUTS = 8
# A narrowed window widens by one for every ten requests that are served. It also widens by one each
# second, so that neither a slow request nor a window of zero holds the others back for long.
_WIDTH_PER_SERVED = 0.1
_NEWEST_FIRST_TIME = 1  # seconds after a call that had to wait has got no answer
# So many seconds earlier than a call that has given up must another have come, to count as more
# patient. Calls with the same patience give up in no exact order.
_OUTLAST_TIME = 0.5


class Window:
    """Narrows while a node is overloaded, so that the excess waits here and costs it nothing.

    Calls go in their order, so that none starves. Once they run out of time, the newest go first.
    The oldest would hang up before their answers came, and each would cost a new connection.
    But a call that outlasts a much later one has more time, as a bulk load beside a flood has, and
    keeps its place at the front.
    """

    def __init__(self) -> None:
        self._lock = threading.RLock()  # the garbage collector may close a call at any time
        self._width: float = MAX_REQUESTS
        self._widened_at = time.monotonic()
        self._busy = 0
        self._waiting: OrderedDict[Future[None], float] = OrderedDict()  # with their arrivals
        self._last_to_give_up = float("-inf")  # the latest arrival of a call that ran out of time
        self._newest_first_until = float("-inf")
        self._timeouts = 0  # in the second from _counted_from on
        self._counted_from = float("-inf")

    def backlog(self) -> int:
        """How many requests must end before a new call can go."""
        with self._lock:
            self._admit()
            return max(len(self._waiting) + 1 - self._room(), 0)

    @asynccontextmanager
    async def attempt(self, io: IO, node: str, patience: float) -> AsyncGenerator[None]:
        """Wait for room. If that takes longer than `patience`, the attempt counts as refused."""
        admitted: Future[None] = Future()
        with self._lock:
            self._admit()
            self._waiting[admitted] = time.monotonic()
            self._admit()
            ahead = len(self._waiting)

        outcome: BaseException | None = None
        try:
            end = time.monotonic() + patience
            while not admitted.done():
                left = end - time.monotonic()
                if left <= 0:
                    raise _not_sent(node)

                await io.wait(admitted, min(ahead, left))  # room comes even if no request ends
                with self._lock:
                    self._admit()
            yield
        except BaseException as error:
            outcome = error
            raise
        finally:
            self._leave(admitted, outcome, waited=ahead > 0)

    def _leave(self, admitted: Future[None], error: BaseException | None, waited: bool) -> None:
        with self._lock:
            self._widen_with_time()
            answered = admitted.done() and (error is None or isinstance(error, APIError))
            if admitted.done():
                self._busy -= 1
            else:
                self._last_to_give_up = max(self._last_to_give_up, self._waiting.pop(admitted))

            if _was_silent(error):
                self._note_timeout()

            if answered:
                self._learn(error)
            elif waited:
                self._newest_first_until = time.monotonic() + _NEWEST_FIRST_TIME
            self._admit()

    def _learn(self, error: BaseException | None) -> None:
        if not isinstance(error, APIError) or (error.status < 500 and error.status != 429):
            self._width = min(self._width + _WIDTH_PER_SERVED, MAX_REQUESTS)
        elif _is_node_overloaded(error):
            self._narrow(0)

    def _note_timeout(self) -> None:
        """Narrow the window if the node seems too busy even to refuse requests."""
        now = time.monotonic()
        if now - self._counted_from > 1:
            self._timeouts, self._counted_from = 0, now

        self._timeouts += 1
        if self._timeouts >= _MANY_TIMEOUTS and self._busy >= _NARROWEST_AFTER_SILENCE:
            self._narrow(_NARROWEST_AFTER_SILENCE)

    def _narrow(self, least: float) -> None:
        """Leave room only for the requests under way, and for one fewer than before."""
        self._width = min(self._width, max(min(self._width - 1, max(self._busy, 1)), least))

    def _admit(self) -> None:
        self._widen_with_time()
        while self._waiting and self._room() > 0:
            oldest = next(iter(self._waiting.values()))
            has_outlasted = oldest < self._last_to_give_up - _OUTLAST_TIME
            newest = time.monotonic() < self._newest_first_until and not has_outlasted
            admitted, _ = self._waiting.popitem(last=newest)
            self._busy += 1
            admitted.set_result(None)

    def _widen_with_time(self) -> None:
        now = time.monotonic()
        self._width = min(self._width + (now - self._widened_at), MAX_REQUESTS)
        self._widened_at = now

    def _room(self) -> int:
        return int(self._width) - self._busy


def _is_node_overloaded(error: APIError) -> bool:
    """False for the refusal of a heavy read, which leaves the node room for other requests."""
    # A node of 0.10 says it only in words.
    heavy = error.problem.get("heavy_read") or "heavy reads" in error.problem.get("detail", "")
    return error.code == "overloaded" and not heavy


def _was_silent(error: BaseException | None) -> bool:
    """False for a wait for the pool of connections, in which the node was not asked."""
    cause = error.__cause__ if error else None
    return isinstance(cause, httpx2.TimeoutException) and not isinstance(cause, httpx2.PoolTimeout)


def _not_sent(node: str) -> APIError:
    problem = {
        "status": 503,
        "code": "overloaded",
        "detail": f"{node} has not kept up with this client's other requests, "
        "so this one was not sent",
        "fix": "send fewer requests at once, or allow them more time",
    }
    return APIError(problem, node, retry_after=1)
