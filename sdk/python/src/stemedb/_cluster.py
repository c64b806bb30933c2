"""Getting a request answered by some node: failover, retries, limits and proofs of work."""

import os
import random
import secrets
import time
from collections.abc import AsyncGenerator, Awaitable, Callable, Mapping, Sequence
from contextlib import AsyncExitStack, asynccontextmanager
from dataclasses import replace
from typing import Any

import httpx2

from ._credits import RetryCredits, credit_pause
from ._database import Failures, database_of
from ._http import Call, base_url, encode_json, read_json
from ._io import IO, Probe, Reply
from ._local import LocalNode
from ._old_node import NODE_HEADER, not_understood, old_version
from ._process import PerProcess
from ._route import MAX_REQUESTS, Route
from ._seen import Place, Seen
from ._tls import FirstRound, remedy
from ._warnings import Warnings
from ._window import Window
from .errors import APIError, NodeTooOldError, UnreachableError
from .options import Connection
from .work import find_nonce

type Reader[T] = Callable[[str, Reply], Awaitable[T]]

DEFAULT_URL = "http://localhost:18180"
MAX_PROOFS = 5  # for one request
WORK_CODES = frozenset({"work_required", "work_invalid", "work_stale", "work_reused"})

_DOUBTS = frozenset({"history_mismatch", "min_index_not_reached"})
_NO_CONSISTENCY = dict.fromkeys(("consistency", "max_stale", "min_index"))
_STATUS = Call("GET", "/v1/cluster")
_NONCES_PER_TURN = 2048  # a few milliseconds, after which other tasks get to run
_ATTEMPTS_PER_NODE = 12
# In bytes a second. The operating system takes megabytes at once, and nobody sees them move.
_SLOWEST_UPLOAD = 100 << 10

# In seconds; the same as in the Go SDK.
_FIRST_PAUSE, _LONGEST_PAUSE = 0.025, 2.0
_SHORTEST_SILENCE, _LONGEST_SILENCE = 1.0, 30.0
# An attempt outlasts an overloaded node's refusal, as far as that leaves time for another node.
_REFUSAL_WAIT, _RESERVE_FOR_NEXT_NODE = 1.5, 0.5
_LONGEST_WORK = 24 * 60 * 60  # the silence of a slow call whose node goes on answering probes
_LONGEST_RETRY_AFTER = 30
_SKIP_HUNG_NODE_FOR = 5
_WAIT_FOR_VERSION = 2  # which only improves an error


class Cluster:
    """The nodes of one cluster, and what earlier requests have shown of them."""

    def __init__(
        self, url: str | Sequence[str] | None, options: Connection, make_io: Callable[..., IO]
    ) -> None:
        if unknown := options.keys() - Connection.__optional_keys__:
            raise TypeError(f"unexpected keyword argument {min(unknown)!r}")
        path = options.get("path")
        if path is not None and url is not None:
            raise ValueError("give a url or a path, not both")
        meaning = options.get("meaning", False)
        if meaning and path is None:
            raise ValueError("meaning= needs path=; for a server, see python -m stemedb.meaning -h")
        self._nodes = _nodes(url) if path is None else ["the private node"]
        self._api_key = _api_key(options, from_environment=path is None)
        self._timeout = options.get("timeout", 60)
        self._absolute = "timeout" in options  # the default does not cut off a node that works
        self.attempts = options.get("attempts", _ATTEMPTS_PER_NODE * len(self._nodes))
        if self._timeout <= 0 or self.attempts < 1:
            raise ValueError("timeout and attempts must be positive")
        self._max_work = options.get("max_work", 26)
        self._read_your_writes = options.get("read_your_writes", True)
        self._hung_until = dict.fromkeys(self._nodes, 0.0)
        self._windows = {node: PerProcess(Window) for node in self._nodes}
        self._credits = PerProcess(RetryCredits)
        self._database = ""  # the first that has answered; a client of a folder follows the folder
        self.seen = Seen()
        self.warnings = Warnings()
        self.preferred = random.choice(self._nodes)  # so that many clients spread out
        self.route = Route(self._nodes if path is None else [], options.get("ca"))
        self.io = make_io(self.route)
        self.local = None if path is None else LocalNode(path, options.get("timeout"), meaning)

    def __getstate__(self) -> dict[str, Any]:
        # A copy may go to another machine, whose monotonic clock differs.
        return {**vars(self), "_hung_until": dict.fromkeys(self._nodes, 0.0)}

    async def close(self) -> None:
        """Close the connections, and leave a private node."""
        await self.io.close()
        if self.local:
            await self.io.wait_for(self.local.leave)

    async def variables(self) -> dict[str, str]:
        """The environment in which stemectl reaches the same nodes."""
        url, api_key = ",".join(self._nodes), self._api_key
        if self.local:
            access = self.local.access() or await self.io.wait_for(self.local.join)
            url, api_key = access.url, api_key or access.api_key
        return {"STEMEDB_URL": url, "STEMEDB_API_KEY": api_key}

    async def read(self, path: str, /, **parameters: Any) -> Any:
        """GET a route that reads the replicated state."""
        return await self.send(Call("GET", path, parameters, fresh=True), read_json)

    async def write(
        self, path: str, body: Mapping[str, object], parameters: Mapping[str, object] | None = None
    ) -> Any:
        """POST the members of a body that are not None."""
        given = {name: value for name, value in body.items() if value is not None}
        return await self.send(Call("POST", path, parameters or {}, encode_json(given)), read_json)

    async def send[T](self, call: Call, read: Reader[T]) -> T:
        """Go round the nodes, pausing after each round, until one answers.

        A retry after `overloaded` also needs a credit. An attempt that has none even after a pause
        is not sent.
        """
        deadline = time.monotonic() + self._timeout
        node, attempts, pauses, asked = self._first_node(), 0, 0, 0.0
        first_round, failures = FirstRound(self.size), Failures(call, self.size)
        credits, paid = self._credits.get(), False
        while True:
            try:
                answer = await self._attempt(node, call, read, deadline)
                credits.earn(paid)
                return answer
            except (APIError, UnreachableError) as error:
                if not is_transient(error) or not (call.idempotent or _had_no_effect(error)):
                    credits.earn(paid, error)
                    raise
                code = error.code if isinstance(error, APIError) else ""
                if code == "building" and not self._absolute:
                    deadline = time.monotonic() + self._timeout
                if code == "building" and time.monotonic() + _SHORTEST_SILENCE < deadline:
                    continue  # a private node has held the request, and is making progress
                first_round.raise_if_hopeless(error)
                attempts += 1
                reported = failures.report(error)
                asked, wait = max(asked, retry_after(error)), 0.0
                limited = is_limited_everywhere(error)
                if not limited:
                    node = self.leave(node)
                if limited or attempts % len(self._nodes) == 0:
                    wait = backoff(pauses, asked)
                    pauses, asked = pauses + 1, 0.0
            await self._pause_or_give_up(wait, attempts, deadline, reported)

            while code == "overloaded" and not credits.spend():
                if wait:  # the attempt counts as refused; moving on spreads a burst over all nodes
                    attempts, node = attempts + 1, self._after(node)
                wait = credit_pause(retry_after(reported))
                await self._pause_or_give_up(wait, attempts, deadline, reported)
            paid = paid or code == "overloaded"

    @asynccontextmanager
    async def open(
        self, node: str, call: Call, silence: float, longest_work: float = _LONGEST_WORK
    ) -> AsyncGenerator[Reply]:
        """Send a request to one node, once, and yield its reply if that is a success.

        A slow call may be silent for `longest_work` seconds, as long as its node answers probes.
        """
        current, url, api_key = self.seen.current, node, self._api_key
        if self.local:
            access = self.local.access() or await self.io.wait_for(self.local.join)
            url, api_key = access.url, api_key or access.api_key
            self.local.erased |= call.erases
        timeout, probe = httpx2.Timeout(silence), None
        if call.slow:
            timeout = httpx2.Timeout(silence, read=longest_work)
            probe = Probe(silence / 2, lambda: self._is_alive(node, silence / 2))
        begun = False
        try:
            request = call.request(url, api_key, self._database, timeout)
            async with AsyncExitStack() as stack:
                reply = await self._begin(stack, request, probe, call.stream)
                if not self._database and not self.local:
                    self._database = database_of(call, reply)
                self.seen.note(current, call.method, reply)
                if reply.status // 100 != 2:
                    await self._raise_refusal(node, call, reply)
                self.preferred, self._hung_until[node] = node, 0.0
                begun = True
                yield reply
        except httpx2.PoolTimeout as error:
            busy = f"all {MAX_REQUESTS} connections of this client were busy for {silence:.1f} s"
            message = f"{node} was not asked: {busy}; send fewer requests at once"
            raise UnreachableError(message) from error
        except httpx2.TimeoutException as error:
            self._hung_until[node] = time.monotonic() + _SKIP_HUNG_NODE_FOR
            raise UnreachableError(f"no answer from {node} within {silence:.1f} s") from error
        except httpx2.RequestError as error:
            reason = str(error) or type(error).__name__
            if begun:
                message = f"the answer from {node} broke off: {reason}; its log may say why"
                raise UnreachableError(message) from error
            if fix := remedy(error, self.route.ca_problem):
                message = f"no secure connection to {node}: {reason}; {fix}"
                raise UnreachableError(message) from error
            raise UnreachableError(f"no answer from {node}: {reason}; is it running?") from error

    async def _begin(
        self, stack: AsyncExitStack, request: httpx2.Request, probe: Probe | None, stream: bool
    ) -> Reply:
        """Send a request, and repeat it if its handshake has failed and the CA file has changed."""
        trusted = self.route.authorities
        try:
            return await stack.enter_async_context(self.io.send(request, probe, stream))
        except httpx2.ConnectError as error:
            if remedy(error):
                self.route.read_ca_again()
            if self.route.authorities == trusted:
                raise
        return await stack.enter_async_context(self.io.send(request, probe, stream))

    @property
    def size(self) -> int:
        """The number of nodes."""
        return len(self._nodes)

    def leave(self, node: str) -> str:
        """Move on to the next node, past those that have just hung, and return it."""
        self.preferred = following = self._after(node)
        return following

    def _first_node(self) -> str:
        """The preferred node, unless a call would wait less for another one that does not hang."""
        nodes = [self.preferred]
        if self._windows[nodes[0]].get().backlog():
            for _ in self._nodes[1:]:
                nodes.append(self._after(nodes[-1]))
        return min(nodes, key=lambda node: self._windows[node].get().backlog())

    def _after(self, node: str) -> str:
        start, hung = self._nodes.index(node) + 1, self._hung()
        ring = self._nodes[start:] + self._nodes[:start]
        return next((each for each in ring if each not in hung), ring[0])

    async def _pause_or_give_up(
        self, wait: float, attempts: int, deadline: float, failure: APIError | UnreachableError
    ) -> None:
        """Wait for the next attempt, or raise the failure if there will be none."""
        if attempts >= self.attempts or time.monotonic() + wait >= deadline:
            failure.add_note(f"gave up after attempt {attempts}")
            raise failure from failure.__cause__
        if wait:
            await self.io.sleep(wait)

    async def _raise_refusal(self, node: str, call: Call, reply: Reply) -> None:
        """Raise the problem in a reply, with the node's version if that accounts for it."""
        try:
            await read_json(node, reply)
        except APIError as refusal:
            if call is not _STATUS and not_understood(refusal, reply):
                # A load balancer may ask another node, so this one is looked up by its name.
                status = await self._status(node)
                version = old_version(status, reply.headers[NODE_HEADER])
                if version:
                    raise NodeTooOldError(refusal.problem, node, version) from None
            raise

    async def _status(self, node: str) -> Any:
        try:
            async with self.open(node, _STATUS, _WAIT_FOR_VERSION) as reply:
                return await read_json(node, reply)
        except APIError, UnreachableError:
            return {}

    async def _is_alive(self, node: str, silence: float) -> bool:
        try:
            async with self.open(node, Call("GET", "/livez"), silence):
                return True
        except APIError, UnreachableError:
            return False

    def _hung(self) -> list[str]:
        return [node for node, until in self._hung_until.items() if until > time.monotonic()]

    def _patience(self, call: Call, deadline: float) -> float:
        """Share the remaining time among the attempts it takes to reach one node of a majority."""
        left = _time_left(deadline)
        shares, hung = len(self._nodes) // 2 + 1, len(self._hung())
        if hung < shares:  # otherwise the network is at fault, not the nodes
            shares -= hung
        if not call.idempotent or self.attempts == 1:
            shares = 1
        upload = len(call.body or b"") / _SLOWEST_UPLOAD
        share = min(_LONGEST_SILENCE / shares + upload, left / shares)
        for_refusal = min(_REFUSAL_WAIT, left - _RESERVE_FOR_NEXT_NODE)
        return min(left, max(share, for_refusal, _SHORTEST_SILENCE))

    async def _attempt[T](self, node: str, call: Call, read: Reader[T], deadline: float) -> T:
        proofs = 0
        while True:
            try:
                if call.stream:  # it may take hours, and the node has a limit for each kind
                    return await self._exchange(node, call, read, deadline)

                window = self._windows[node].get()
                async with window.attempt(self.io, node, self._patience(call, deadline)):
                    return await self._exchange(node, call, read, deadline)
            except APIError as refusal:
                if refusal.code not in WORK_CODES or proofs == MAX_PROOFS:
                    raise
                call.proof = await self._prove(refusal, deadline)
                proofs += 1

    async def _exchange[T](self, node: str, call: Call, read: Reader[T], deadline: float) -> T:
        """Ask one node, and start over if it doubts the index that this client has added.

        A linearizable read then shows where the cluster really stands, since it sees every
        acknowledged write.
        """

        async def ask[U](call: Call, read: Reader[U]) -> U:
            longest_work = _time_left(deadline) if self._absolute else _LONGEST_WORK
            async with self.open(node, call, self._patience(call, deadline), longest_work) as reply:
                return await read(node, reply)

        fresh = self._after_seen(call)
        try:
            return await ask(fresh, read)
        except APIError as refusal:
            if fresh is call or refusal.code not in _DOUBTS:
                raise
        linearizable = replace(call, parameters={**call.parameters, **_NO_CONSISTENCY})
        self.seen.lower(fresh.parameters["min_index"], await ask(linearizable, place_of))
        return await ask(self._after_seen(call), read)

    def _after_seen(self, call: Call) -> Call:
        """Make a read wait for everything that this client has seen."""
        if not (call.fresh and self._read_your_writes):
            return call
        cluster, index = self.seen.highest(call.cluster or call.parameters.get("cluster_id", ""))
        if index <= (call.parameters.get("min_index") or 0):
            return call
        return replace(call, parameters={**call.parameters, "min_index": index}, cluster=cluster)

    async def _prove(self, refusal: APIError, deadline: float) -> dict[str, str]:
        demand = refusal.problem.get("work")
        if demand is None:
            return {}  # the last proof is spent; without one, the node says what it wants
        bits, timestamp = demand["bits"], demand.get("time") or int(time.time())
        while bits <= self._max_work and time.monotonic() < deadline:
            start = secrets.randbits(63)  # a seeded generator would repeat spent proofs
            nonces = range(start, start + _NONCES_PER_TURN)
            if (nonce := find_nonce(demand["agent_id"], timestamp, bits, nonces)) is not None:
                return {"X-PoW-Nonce": str(nonce), "X-PoW-Timestamp": str(timestamp)}
            await self.io.sleep(0)
        refusal.add_note(f"{bits} bits exceed max_work or timeout; send fewer claims at once")
        raise refusal


class ScopedCluster(Cluster):
    """A view of a cluster whose requests keep to the subjects with a prefix."""

    __slots__ = ("_check", "_prefix")

    def __init__(self, cluster: Cluster, prefix: str, check: Callable[[], Awaitable[None]]) -> None:
        self.__dict__, self._prefix = cluster.__dict__, prefix  # all other state is shared
        self._check = check

    async def send[T](self, call: Call, read: Reader[T]) -> T:
        await self._check()
        return await super().send(replace(call, scope=self._prefix), read)


def is_transient(error: APIError | UnreachableError) -> bool:
    """Whether another attempt may succeed soon."""
    if isinstance(error, UnreachableError):
        return True
    transient = error.status in (502, 503, 504) or (error.status == 429 and error.retry_after > 0)
    return transient and error.retry_after <= _LONGEST_RETRY_AFTER


def is_limited_everywhere(error: APIError | UnreachableError) -> bool:
    """Whether a limit holds on every node alike. Of a rate, each node grants its own share."""
    return isinstance(error, APIError) and error.status == 429 and error.code != "rate_limited"


def retry_after(error: APIError | UnreachableError) -> float:
    """How long the node asked to wait, with jitter unless that would lose a part of a rate."""
    if not isinstance(error, APIError):
        return 0
    return error.retry_after * (1 if error.code == "rate_limited" else random.uniform(1, 1.25))


def backoff(pauses: int, asked: float) -> float:
    """The next pause: exponential with jitter, and never shorter than a node asked."""
    longest = min(_FIRST_PAUSE * (1 << min(pauses, 10)), _LONGEST_PAUSE)
    return max(longest * random.uniform(0.5, 1), asked)


async def place_of(_node: str, reply: Reply) -> Place:
    """Read only the cluster and the log index of an answer."""
    return Place.of(reply)


def _time_left(deadline: float) -> float:
    return max(deadline - time.monotonic(), 0.001)


def _had_no_effect(error: APIError | UnreachableError) -> bool:
    if isinstance(error, APIError):
        return error.status == 503 and error.code != "outcome_unknown"
    return isinstance(error.__cause__, httpx2.ConnectError)


def _nodes(url: str | Sequence[str] | None) -> list[str]:
    if url is None:
        url = os.environ.get("STEMEDB_URL") or DEFAULT_URL
    urls = url.split(",") if isinstance(url, str) else url
    nodes = list(dict.fromkeys(base_url(each) for each in urls if each.strip()))
    if not nodes:
        raise ValueError("give the URL of at least one node")
    return nodes


def _api_key(options: Connection, from_environment: bool) -> str:
    given = options.get("api_key")
    if given is None:
        given = os.environ.get("STEMEDB_API_KEY", "") if from_environment else ""
    key = given.strip()
    if not (key.isascii() and key.isprintable()):  # the HTTP library's error would quote it
        raise ValueError("the API key has a character that a header cannot hold")
    return key
