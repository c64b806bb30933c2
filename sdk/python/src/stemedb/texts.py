"""Storing a text in passages, and the claims that a model finds in it."""

import asyncio
import inspect
import json
import math
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import UTC, datetime
from typing import Any, TypeAlias, cast
from urllib.parse import urlsplit

from . import _normalize, types
from ._route import Route
from ._scope import Scope
from .claim import Claim
from .client import AsyncClient, _BlockingCore
from .errors import APIError, BatchError, InvalidError, StemeDBError
from .keys import Key
from .values import Value

#: Takes chat messages with a role and a content, and returns the text of the reply.
Model: TypeAlias = Callable[[list[dict[str, str]]], Any]
Text: TypeAlias = str | Sequence[str | Mapping[str, Any]]

_MAX_CORRECTED = 16  # by one request
_MAX_REPLY_BYTES = 1 << 20
_ATTEMPTS = 2


@dataclass(frozen=True)
class ChatModel:
    """A model behind an OpenAI-compatible address, such as http://localhost:11434/v1."""

    url: str
    name: str = ""
    api_key: str = field(default="", repr=False)
    headers: Mapping[str, str] = field(default_factory=dict, repr=False)
    timeout: float = 300  # in seconds; a local model may have to load first

    def __post_init__(self) -> None:
        parts = urlsplit(self.url)
        if parts.scheme not in ("http", "https") or not parts.hostname:
            raise ValueError("a model's address must be a URL like http://localhost:11434/v1")
        if not (self.api_key.isascii() and self.api_key.isprintable()):
            raise ValueError("the model's API key has a character that a header cannot hold")

    def __call__(self, messages: list[dict[str, str]]) -> str:
        """Return the model's reply. Redirects are not followed, so the text goes nowhere else."""
        parts = urlsplit(self.url)
        path = parts.path.rstrip("/").removesuffix("/chat/completions") or "/v1"
        url = parts._replace(path=path + "/chat/completions").geturl()
        key = {"Authorization": f"Bearer {self.api_key}"} if self.api_key else {}
        request = {"messages": messages, **({"model": self.name} if self.name else {})}
        body = bytearray()
        options: dict[str, Any] = {"headers": {**key, **self.headers}, "timeout": self.timeout}
        with (
            Route([url], None).client() as http,
            http.stream("POST", url, json=request, **options) as response,
        ):
            for chunk in response.iter_bytes():
                body += chunk
                if len(body) > _MAX_REPLY_BYTES:
                    raise StemeDBError("its answer has more than 1 MiB")
        if not response.is_success:
            raise StemeDBError(f"HTTP status {response.status_code}: {bytes(body[:200])!r}")
        try:
            return str(json.loads(body)["choices"][0]["message"]["content"] or "")
        except (ValueError, LookupError, TypeError):
            return ""  # which counts as malformed, and is tried again


@dataclass(frozen=True)
class StoredPassage:
    """One passage of a text."""

    hash: str
    text: str
    status: str  # created, exists or quarantined
    flags: list[str]  # what the content defence found, such as prompt_injection


@dataclass(frozen=True)
class ExtractedClaim:
    """A claim that the model found."""

    hash: str
    subject: str
    predicate: str
    value: Value
    denies: bool
    action: str  # add, contradict or update
    quote: str
    passages: list[str]  # the hashes of those that the quotation is in
    replaced: list[str]  # the hashes of the agent's claims that an update withdrew
    status: str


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
        ask = ChatModel(model) if isinstance(model, str) else model
        if ask is not None and not callable(ask):
            raise TypeError("model must be a callable, a ChatModel or an address")
        if isinstance(self.client, _BlockingCore) and inspect.iscoroutinefunction(ask):
            raise TypeError("an async model needs AsyncMemory")
        messages, notes = _messages(text, timestamp)
        request = {"messages": messages, "source": source, "source_class": source_class}
        prepared: types.TextResponse = await _prepare(
            self.client, "/v1/texts/prepare", self.key, request
        )
        result = RememberedText(prepared["id"], notes=notes + prepared.get("notes", []))
        await self._store_passages(prepared, result)
        if ask is not None:
            await self._extract(prepared["parts"], ask, result)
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

    async def _extract(self, parts: list[list[str]], model: Model, result: RememberedText) -> None:
        done = 0
        for part in parts:
            try:
                step = await self._consult(part, model)
                result.notes += step.get("notes", [])
                for each in step["claims"]:
                    await self._store_claim(each, result)
            except Exception as error:  # whatever a model raises, the caller learns of the text
                why = f"{type(error).__name__}: {error}"
                result.notes.append(f"the extraction stopped at passage {done + 1}: {why}")
                result.complete = False
                return
            if "malformed" in step:
                where = f"passages {done + 1} to {done + len(part)}"
                result.notes.append(f"the reply on {where} was malformed: {step['malformed']}")
                result.complete = False
            done += len(part)

    async def _consult(self, part: list[str], model: Model) -> types.ExtractResponse:
        request: dict[str, object] = {"passages": part, "exact": self.exact_names}
        step = await _prepare(self.client, "/v1/texts/extract", self.key, request)
        for _ in range(_ATTEMPTS):
            if "messages" in step:
                request["reply"] = await self._ask(model, step["messages"])
                step = await _prepare(self.client, "/v1/texts/extract", self.key, request)
        return cast(types.ExtractResponse, step)

    async def _ask(self, model: Model, messages: list[dict[str, str]]) -> str:
        if isinstance(self.client, _BlockingCore):
            reply = model(messages)
        elif inspect.isawaitable(reply := await asyncio.to_thread(model, messages)):
            reply = await reply
        if hasattr(reply, "content"):  # a message, as chat libraries return one
            return _content(reply.content)[0]
        return reply if isinstance(reply, str) else json.dumps(reply, default=str)

    async def _store_claim(self, draft: types.ExtractedClaim, result: RememberedText) -> None:
        content, replaces = cast(dict[str, Any], draft["assertion"]), draft.get("replaces", [])
        claim = Claim.from_json(content)
        subject = self.scope.shown_name(claim.subject)
        stored = await self.client.correct(claim, replaces[:_MAX_CORRECTED], self.key)
        if stored["status"] == "quarantined":
            replaces = []
        for start in range(_MAX_CORRECTED, len(replaces), _MAX_CORRECTED):
            await self.client.correct(claim, replaces[start : start + _MAX_CORRECTED], self.key)
        _note_findings(f"the claim on {subject!r} {claim.predicate!r}", stored, result)
        metadata = content["source_metadata"]
        result.claims.append(
            ExtractedClaim(
                hash=claim.hash,
                subject=subject,
                predicate=claim.predicate,
                value=claim.value,
                denies="denies" in metadata,
                action=draft["action"],
                quote=metadata["quote"],
                passages=content["derived_from"],
                replaced=replaces,
                status=stored["status"],
            )
        )


async def _prepare(client: AsyncClient, path: str, key: Key, body: Mapping[str, object]) -> Any:
    """Ask a route that says what an agent has to sign."""
    try:
        return await client.request("POST", path, {**body, "agent_id": key.agent_id})
    except APIError as error:
        if error.code in ("route_not_found", "method_not_allowed"):
            error.add_note("a node of version 0.2 cannot do this; upgrade it")
        raise


def _note_findings(name: str, stored: Mapping[str, Any], result: RememberedText) -> list[str]:
    flags = sorted({each["code"] for each in stored.get("findings", ())})
    if stored["status"] == "quarantined":
        found = f" ({', '.join(flags)})" if flags else ""
        result.notes.append(f"{name} is quarantined{found}, and hidden until it is reviewed")
    return flags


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
