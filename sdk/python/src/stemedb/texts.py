"""Storing a text in passages, and the claims that a model finds in it."""

import math
from collections.abc import Iterable
from dataclasses import dataclass, field
from datetime import datetime
from time import localtime
from typing import cast

from . import _normalize, types
from ._extraction import _Extraction
from ._history import plain_history
from ._lost_keys import Identity
from ._models import ChatModel, Model, _asker
from ._prepare import _prepare
from ._scope import Scope
from ._text_result import (
    ExtractedClaim,
    ForgottenValue,
    RememberedText,
    StoredPassage,
    _note_findings,
)
from .claim import Claim
from .client import AsyncClient, _BlockingCore
from .errors import BatchError, InvalidError
from .forgetting import _Plan
from .keys import Key

__all__ = [
    "ChatModel",
    "ExtractedClaim",
    "ForgottenValue",
    "Model",
    "RememberedText",
    "StoredPassage",
    "Text",
]

#: A text, or chat messages in the form of any library that docs/reference/memory.md lists.
type Text = str | Iterable[object]


@dataclass
class _Turn:
    """A turn of a chat that is stored in several calls, and that the model reads in one."""

    over: bool = True
    waiting: list[str] = field(default_factory=list)  # the passages that were stored so far

    def parts_to_read(self, prepared: types.TextResponse) -> list[list[list[str]]]:
        """Return the parts that are left from earlier turns, and those of this turn."""
        unread, parts = prepared.get("unread", []), prepared["parts"]
        if not self.over:
            self.waiting += [passage for part in parts for passage in part]
            return []
        waiting, self.waiting = set(self.waiting), []
        begun = [each for each in unread[-1] if each in waiting] if unread else []
        if begun and parts:
            rest = [each for each in unread[-1] if each not in waiting]
            unread = [*unread[:-1], rest] if rest else unread[:-1]
            parts = [begun + parts[0], *parts[1:]]
        return [unread, parts]


@dataclass
class _Writer:
    """Stores a text for one agent, through a client that keeps to its scope."""

    client: AsyncClient
    scope: Scope
    key: Key
    exact_names: bool
    identity: Identity
    instructions: str = ""
    prompt_budget: int | None = None
    turn: _Turn = field(default_factory=_Turn)

    async def remember(
        self, text: Text, timestamp: object, model: Model | str | None, request: dict[str, object]
    ) -> RememberedText:
        ask = None if model is None else _asker(model, isinstance(self.client, _BlockingCore))
        history = plain_history(text)
        timestamp = _parsed(_normalize.zoned(timestamp), "timestamp")
        when = {} if timestamp is None else {"timestamp": _seconds(timestamp, "timestamp")}
        request = {**request, "extract": ask is not None, "prompt_budget": self.prompt_budget}
        request = {name: value for name, value in request.items() if value}
        grows = not isinstance(text, str) or bool(request.keys() & {"conversation", "append"})
        content: dict[str, object] = (
            {"history": history} if grows else {"messages": [{"text": history[0]}]}
        )
        prepared = await self._prepare(request | content | when, timestamp)
        result = RememberedText(prepared["id"], notes=prepared.get("notes", []))
        edits = await _Plan.of_edits(self.client, self.scope, prepared)
        await self._store_passages(prepared, result)
        await edits.carry_out(self.client, self.key, "the message was edited")
        if ask is not None:
            author = (self.client, self.scope, self.key, self.exact_names, self.identity)
            extraction = _Extraction(*author, ask, self.instructions, self.prompt_budget)
            await extraction.run(self.turn.parts_to_read(prepared), result)
        return result

    async def _prepare(self, request: dict[str, object], time: object) -> types.TextResponse:
        """Add the caller's time zone to a request."""
        added = {
            "replace": "conversation" in request,
            "utc_offset": localtime().tm_gmtoff,
            "written_time": time.isoformat() if isinstance(time, datetime) else "",
        }
        full = request | {name: value for name, value in added.items() if value}
        prepared = await _prepare(self.client, "/v1/texts/prepare", self.key, full)
        return cast(types.TextResponse, prepared)

    async def _store_passages(self, prepared: types.TextResponse, result: RememberedText) -> None:
        claims = [Claim.from_json(each).sign(self.key) for each in prepared["passages"]]
        results = (await self.client.assert_batch(claims))["results"]
        for claim, stored in zip(claims, results, strict=True):
            name = f"passage {stored['line']}"
            if stored["status"] == "refused":
                why = f"{stored['code']}: {stored.get('detail')}; {stored.get('fix')}"
                raise BatchError(f"{name} of the text {result.id} was refused: {why}", results)
            flags = _note_findings(name, stored, result)
            result.passages.append(
                StoredPassage(claim.hash, str(claim.value), stored["status"], flags)
            )


def _parsed(time: object, name: str) -> object:
    if not isinstance(time, str):
        return time
    try:
        return datetime.fromisoformat(time)
    except ValueError:
        raise InvalidError("invalid_field", name, f"{time!r} is no ISO 8601 time") from None


def _seconds(time: object, name: str) -> int:
    if isinstance(time, float) and math.isfinite(time):
        time = math.floor(time)
    return _normalize.timestamp(time, name)
