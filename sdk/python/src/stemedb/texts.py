"""Storing a text in passages, and the claims that a model finds in it."""

import math
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from datetime import UTC, datetime
from typing import Any, TypeAlias

from . import _normalize, types
from ._extraction import ExtractedClaim, _Extraction, _note_findings, _prepare
from ._models import ChatModel, Model, _asker
from ._scope import Scope
from .claim import Claim
from .client import AsyncClient, _BlockingCore
from .errors import BatchError, InvalidError
from .keys import Key

__all__ = ["ChatModel", "ExtractedClaim", "Model", "RememberedText", "StoredPassage", "Text"]

Text: TypeAlias = str | Sequence[str | Mapping[str, Any]]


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
    passages: list[StoredPassage] = field(default_factory=list)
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
        self,
        text: Text,
        source: str,
        source_class: str,
        timestamp: datetime | float | None,
        model: Model | str | None,
    ) -> RememberedText:
        ask = None if model is None else _asker(model, isinstance(self.client, _BlockingCore))
        messages, notes = _messages(text, timestamp)
        request = {"messages": messages, "source": source, "source_class": source_class}
        prepared: types.TextResponse = await _prepare(
            self.client, "/v1/texts/prepare", self.key, request
        )
        result = RememberedText(prepared["id"], notes=notes + prepared.get("notes", []))
        await self._store_passages(prepared, result)
        if ask is not None:
            extraction = _Extraction(self.client, self.scope, self.key, self.exact_names, ask)
            await extraction.run(prepared["parts"], result)
        return result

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


def _messages(text: Text, default: object) -> tuple[list[dict[str, object]], list[str]]:
    """Return messages in the form that nodes take, and notes on what is no text."""
    given = [text] if isinstance(text, str) else text
    if not isinstance(given, list | tuple) or not given:
        raise InvalidError("object_invalid", "text", "give a text, or a list of chat messages")
    messages, notes = [], []
    for number, each in enumerate(given, 1):
        name, message = f"message {number}", {"content": each} if isinstance(each, str) else each
        if not isinstance(message, Mapping) or not message.keys() & {"content", "text", "role"}:
            raise InvalidError("object_invalid", name, "give a string, or a dict with a content")
        words, whole = _content(message.get("content", message.get("text")))
        speaker = message.get("name") or message.get("speaker") or message.get("role") or ""
        sent: dict[str, object] = {
            "text": _normalize.text(words, name, "object_invalid"),
            "speaker": _normalize.text(speaker, name, "object_invalid"),
        }
        if (said := message.get("timestamp", default)) is not None:
            sent["timestamp"] = _seconds(said, name)
        if not whole:
            notes.append(f"what is not text in {name} was left out")
        messages.append(sent)
    return messages, notes


def _content(content: object) -> tuple[str, bool]:
    """Return the text in a message's content, and whether that is all of it."""
    parts = content if isinstance(content, list) else [] if content is None else [content]
    found = [part.get("text") if isinstance(part, Mapping) else part for part in parts]
    texts = [each for each in found if isinstance(each, str)]
    return "\n\n".join(texts), len(texts) == len(parts)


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
