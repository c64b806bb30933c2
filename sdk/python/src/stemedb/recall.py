"""What Memory.recall returns, and the block for a prompt that Memory.context gives."""

import re
from collections.abc import Callable, Iterable
from datetime import date
from typing import Any, TypedDict

from . import types
from ._budget import cut_to_budget, estimate_tokens
from ._scope import Scope
from .client import AsyncClient
from .facts import Fact, _hit

_MOST_FACTS = 1000
_SHORTEST_FACT = 6  # tokens
_STOPPED_EARLY = "the search was truncated, so results may be missing; add words"
_UNSENDABLE = re.compile("[\0\ud800-\udfff]")
_AGENT_ID = re.compile("[0-9a-f]{64}")


class RecallFilters(TypedDict, total=False):
    """Only what has a claim that meets all of these is recalled. Its answer still rests on all."""

    source: str | None  # the name of a source, or of texts
    agent: str | None  # a name, an id, or "me"
    since: date | float | str | None  # the time of the claim or message, not that of storing it
    until: date | float | str | None  # a date without a time includes its whole day, in UTC


class Recalled(list[Fact]):
    """The results of a search, best first."""

    def __init__(self, facts: Iterable[Fact] = ()) -> None:
        super().__init__(facts)
        self.unmatched: list[str] = []  # the words that match nothing in the scope
        self.total = len(self)  # with the results beyond the limit
        self.warnings: list[str] = []  # why results may be missing


def _parameters(filters: RecallFilters) -> dict[str, Any]:
    given: dict[str, Any] = {name: each for name, each in filters.items() if each is not None}
    if unknown := given.keys() - RecallFilters.__annotations__.keys():
        raise TypeError(f"there is no filter {min(unknown)!r}; give source, agent, since or until")
    if (agent := given.pop("agent", None)) is not None:
        given["agent_id" if _AGENT_ID.fullmatch(agent) else "agent_name"] = agent
    for name in given.keys() & {"since", "until"}:
        given["time"] = "stated"
        if isinstance(given[name], float):
            given[name] = int(given[name])
    return given


async def _search(
    client: AsyncClient, scope: Scope, words: str, by: str, limit: int, filters: RecallFilters
) -> types.SearchResponse:
    options = {**_parameters(filters), "limit": limit}
    if scope.prefix:
        options["subject"] = scope.prefix + "*"
    words = _UNSENDABLE.sub(" ", words)
    return await client.search(words, by=by, **options)


def _recalled(scope: Scope, found: types.SearchResponse) -> Recalled:
    recalled = Recalled(_hit(scope, hit) for hit in found["hits"])
    recalled.total = found["total"]
    recalled.unmatched, recalled.warnings = found.get("unmatched", []), found.get("warnings", [])
    return recalled


async def _recall(
    client: AsyncClient, scope: Scope, words: str, limit: int, filters: RecallFilters
) -> Recalled:
    found = await _search(client, scope, words, "recall", limit, filters)
    recalled = _recalled(scope, found)
    if found.get("truncated") and found.get("next_cursor") and len(recalled) < limit:
        recalled.warnings.append(_STOPPED_EARLY)
    return recalled


async def _context(
    client: AsyncClient,
    scope: Scope,
    words: str,
    budget: int,
    count: Callable[[str], int] | None,
    filters: RecallFilters,
) -> str:
    limit = max(1, min(budget // _SHORTEST_FACT, _MOST_FACTS))
    found = await _search(client, scope, words, "context", limit, filters)
    return cut_to_budget(found["context"], budget, count or estimate_tokens)
