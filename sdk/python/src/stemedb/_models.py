"""Calling the model that extracts claims."""

import asyncio
import inspect
import json
from collections.abc import Awaitable, Callable, Mapping
from dataclasses import dataclass, field
from typing import Any, TypeAlias
from urllib.parse import urlsplit

from ._route import Route
from .errors import StemeDBError

#: Takes chat messages with a role and a content, and returns the text of the reply.
Model: TypeAlias = Callable[[list[dict[str, str]]], Any]
_Asker: TypeAlias = Callable[[list[dict[str, str]]], Awaitable[str]]

_MAX_REPLY_BYTES = 1 << 20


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


def _asker(model: Model | str, blocking: bool) -> _Asker:
    """Check a model, and return a function that gets the text of its reply."""
    call = ChatModel(model) if isinstance(model, str) else model
    if not callable(call):
        raise TypeError("model must be a callable, a ChatModel or an address")
    if blocking and inspect.iscoroutinefunction(call):
        raise TypeError("an async model needs AsyncMemory")

    async def ask(messages: list[dict[str, str]]) -> str:
        if blocking:
            reply = call(messages)
        elif inspect.isawaitable(reply := await asyncio.to_thread(call, messages)):
            reply = await reply
        if hasattr(reply, "content"):  # a message, as chat libraries return one
            parts = reply.content if isinstance(reply.content, list) else [reply.content]
            found = [part.get("text") if isinstance(part, Mapping) else part for part in parts]
            return "\n\n".join(each for each in found if isinstance(each, str))
        return reply if isinstance(reply, str) else json.dumps(reply, default=str)

    return ask
