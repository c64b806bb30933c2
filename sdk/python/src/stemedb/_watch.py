"""Following GET /v1/watch across connections and nodes, without gaps or repeats."""

import json
from collections.abc import AsyncGenerator, AsyncIterator, Mapping
from contextlib import aclosing
from functools import partial
from typing import Any

from ._cluster import Cluster, backoff, is_limited_everywhere, is_transient, place_of, retry_after
from ._database import WatchRefusals
from ._http import CLUSTER_HEADER, MAX_ANSWER_BYTES, Call, read_json
from ._seen import Place
from ._tls import FirstRound
from ._warnings import QUIET_FAILURE, WatchFailures
from .errors import APIError, StemeDBError, UnreachableError
from .types import Outcome, ResolutionChange

_SILENCE = 45  # seconds; a node sends a comment every 15


async def follow(
    cluster: Cluster, parameters: Mapping[str, object], cluster_id: str | None = None
) -> AsyncGenerator[Any]:
    """Yield the data of each event, until an error comes that retrying would not resolve."""
    query = dict(parameters)
    call = Call("GET", "/v1/watch", query)
    call.cluster = cluster_id or ""
    if query.get("after") is None and query.get("since") is None:
        # Pin "now", or a second connection would start later than the first.
        now = await _now(cluster, query.get("subject"))
        call.cluster, query["after"] = call.cluster or now.cluster, now.log_index
    node, failures, pauses, asked = cluster.preferred, 0, 0, 0.0
    first_round, outage = FirstRound(cluster.size), WatchFailures()
    refusals = WatchRefusals(cluster.attempts, cluster.size)
    while True:
        limited = False
        hanging = partial(outage.warn, f"no answer from {node}")
        answered = cluster.io.call_later(QUIET_FAILURE, hanging)
        try:
            async with (
                cluster.open(node, call, _SILENCE) as reply,
                aclosing(_events(reply.chunks)) as events,
            ):
                first_round.answered = True
                answered()
                refusals.clear()
                outage.note_opened()
                call.cluster = call.cluster or reply.headers.get(CLUSTER_HEADER, "")
                async for event in events:
                    if event["event"] == "problem":
                        raise APIError(json.loads(event["data"]), node)
                    if event["event"] in ("change", "resolution"):
                        query.update(after=event["id"], since=None)
                        failures, pauses = 0, 0
                        outage.note_event()
                        yield json.loads(event["data"])
            outage.note_ended("its connections end at once")
        except (APIError, UnreachableError) as error:
            if not is_transient(error):
                raise
            first_round.raise_if_hopeless(error)
            refusals.note(error)
            outage.note_ended(error)
            asked = max(asked, retry_after(error))
            limited = is_limited_everywhere(error)
        finally:
            answered()
        failures += 1
        if limited or failures % cluster.size == 0:
            await cluster.io.sleep(backoff(pauses, asked))
            pauses, asked = pauses + 1, 0.0
        node = cluster.leave(node)


async def _now(cluster: Cluster, subject: object) -> Place:
    """Return where a watch "from now" begins.

    That is the index of a node, which needs no leader, unless the node is still starting or is
    behind what this client has seen. Then a linearizable read decides. It names the watch's
    subject, as a key with a scope must.
    """
    health = await cluster.send(Call("GET", "/v1/health"), read_json)
    node = Place(health.get("cluster_id", ""), health["index"])
    starting = not node.log_index or health.get("status") == "recovering"
    if starting or cluster.seen.highest(node.cluster).log_index > node.log_index:
        read = Call("GET", "/v1/query", {"subject": subject, "limit": 1})
        return await cluster.send(read, place_of)
    return node


async def without_repeats(
    changes: AsyncGenerator[ResolutionChange],
) -> AsyncGenerator[ResolutionChange]:
    """Each connection starts with the current answer; pass that on only if it is news."""
    last: Outcome | None = None
    async with aclosing(changes):
        async for change in changes:
            answer = change["after"]
            if change.get("first") and last is not None:
                if _same_answer(last, answer):
                    continue
                change["first"], change["before"] = False, last
            last = answer
            yield change


def _same_answer(a: Outcome, b: Outcome) -> bool:
    """Compare as a node does before it reports a change."""

    def part(outcome: Mapping[str, Any], name: str, member: str) -> object:
        return outcome.get(name, {}).get(member)

    def shown(outcome: Outcome, member: str) -> list[Any]:
        values: Any = part(outcome, "answer", "shown")
        return [each[member] for each in values or []]

    def shows_winner(outcome: Outcome) -> bool:
        return outcome.get("winner") in shown(outcome, "value")

    if part(a, "answer", "verdict") != part(b, "answer", "verdict"):
        return False
    if sorted(shown(a, "text")) != sorted(shown(b, "text")):
        return False
    same_winner = a.get("winner") == b.get("winner") or (shows_winner(a) and shows_winner(b))
    same_decision = part(a, "settled", "value") == part(b, "settled", "value")
    return a["status"] == b["status"] and same_winner and same_decision


async def _events(chunks: AsyncIterator[bytes]) -> AsyncGenerator[dict[str, str]]:
    event: dict[str, str] = {}
    rest = bytearray()
    async for chunk in chunks:
        rest += chunk
        lines: list[bytearray] = []
        if b"\n" in chunk:  # so that a long line is not searched again with each chunk
            *lines, rest = rest.split(b"\n")
        if len(rest) > MAX_ANSWER_BYTES:
            raise StemeDBError(f"an event of the watch is longer than {MAX_ANSWER_BYTES} bytes")
        for line in lines:
            name, colon, value = line.decode().partition(":")
            if name in ("id", "event", "data"):
                event[name] = value.strip()
            elif not colon:
                if "event" in event:
                    yield event
                event = {}
