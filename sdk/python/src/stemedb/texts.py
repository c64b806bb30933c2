"""Storing a text in passages, and the claims that a model finds in it."""

import math
from collections.abc import Iterable
from dataclasses import dataclass, field
from datetime import UTC, datetime
from typing import TypeAlias, cast

from . import _normalize, types
from ._extraction import ExtractedClaim, _Extraction, _note_findings, _prepare
from ._history import plain_history
from ._models import ChatModel, Model, _asker
from ._scope import Scope
from .claim import Claim
from .client import AsyncClient, _BlockingCore
from .entries import Vote
from .errors import BatchError, InvalidError
from .keys import Key

__all__ = ["ChatModel", "ExtractedClaim", "Model", "RememberedText", "StoredPassage", "Text"]

#: A text, or chat messages in the form of any library that docs/use/texts.md lists.
Text: TypeAlias = str | Iterable[object]


@dataclass(frozen=True)
class StoredPassage:
    """One passage of a text."""

    hash: str
    text: str
    status: str  # created, exists or quarantined
    flags: list[str]  # what the content defence found, such as prompt_injection


@dataclass
class RememberedText:
    """What became of a text. `forget_text` takes it, or its `id`."""

    id: str
    passages: list[StoredPassage] = field(default_factory=list)  # of a conversation, the new ones
    claims: list[ExtractedClaim] = field(default_factory=list)
    notes: list[str] = field(default_factory=list)  # what was quarantined or left out, and why
    complete: bool = True  # false if the model failed on some of the passages

    def __str__(self) -> str:
        counts = f"passages: {len(self.passages)}, claims: {len(self.claims)}"
        return "\n  ".join([f"text {self.id} ({counts})", *self.notes])


@dataclass
class _Writer:
    """Stores a text for one agent, through a client that keeps to its scope."""

    client: AsyncClient
    scope: Scope
    key: Key
    exact_names: bool

    async def remember(
        self, text: Text, timestamp: object, model: Model | str | None, request: dict[str, object]
    ) -> RememberedText:
        ask = None if model is None else _asker(model, isinstance(self.client, _BlockingCore))
        history = plain_history(text)
        when = {} if timestamp is None else {"timestamp": _seconds(timestamp, "timestamp")}
        request = {name: value for name, value in request.items() if value}
        grows = not isinstance(text, str) or bool(request.keys() & {"conversation", "append"})
        content: dict[str, object] = (
            {"history": history, "extract": ask is not None, **when}
            if grows
            else {"messages": [{"text": history[0], **when}]}
        )
        prepared = await self._prepare(request | content)
        result = RememberedText(prepared["id"], notes=prepared.get("notes", []))
        await self._store_passages(prepared, result)
        if ask is not None:
            extraction = _Extraction(self.client, self.scope, self.key, self.exact_names, ask)
            for parts in (prepared.get("unread", []), prepared["parts"]):
                await extraction.run(parts, result, self._mark_read if grows else None)
        return result

    async def _prepare(self, request: dict[str, object]) -> types.TextResponse:
        prepared = await _prepare(self.client, "/v1/texts/prepare", self.key, request)
        return cast(types.TextResponse, prepared)

    async def _mark_read(self, part: list[str]) -> None:
        """Tell later calls that the model has read a part."""
        for passage in part:
            await self.client.submit(Vote(passage, 1).sign(self.key))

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


def _seconds(time: object, name: str) -> int:
    if isinstance(time, str):
        try:
            parsed = datetime.fromisoformat(time)
        except ValueError:
            raise InvalidError("invalid_field", name, f"{time!r} is no ISO 8601 time") from None
        time = parsed if parsed.tzinfo else parsed.replace(tzinfo=UTC)
    elif isinstance(time, float) and math.isfinite(time):
        time = math.floor(time)
    return _normalize.timestamp(time, name)
