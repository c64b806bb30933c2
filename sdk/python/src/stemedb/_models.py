"""Calling the model that extracts claims."""

import inspect
import json
import re
import time
from collections.abc import Awaitable, Callable, Mapping
from dataclasses import dataclass, field
from email.utils import mktime_tz, parsedate_tz
from itertools import product
from typing import Any
from urllib.parse import urlsplit

from ._io import in_own_thread
from ._route import Route
from .errors import StemeDBError

#: Takes chat messages with a role and a content, and returns the text of the reply, the parsed
#: claims, or the message or response of a chat library.
type Model = Callable[[list[dict[str, str]]], Any]
type _Asker = Callable[[list[dict[str, str]], Mapping[str, Any] | None], Awaitable[str]]

_MAX_REPLY_BYTES = 1 << 20
_PAUSES = (0.5, 1, 2)  # in seconds, before each further attempt
_LONGEST_PAUSE = 60
# Where libraries keep the text of a reply, and why it has ended.
_CONTENTS = ("choices", "candidates", "message", "content", "parts", "output", "object", "text")
_ENDINGS = ("finish_reason", "finishReason", "stop_reason", "stopReason", "done_reason", "status")
_CUT_OFF = re.compile("length|max_(output_)?tokens|context_window|incomplete|content.filter", re.I)


class _CutOffError(StemeDBError):
    """The model was stopped before it had finished its reply."""


@dataclass(frozen=True)
class ChatModel:
    """A model behind an OpenAI-compatible address, such as http://localhost:11434/v1."""

    url: str
    name: str = ""
    api_key: str = field(default="", repr=False)
    headers: Mapping[str, str] = field(default_factory=dict, repr=False)
    timeout: float = 300  # in seconds; a local model may have to load first
    # Further members of each request, such as {"temperature": 0.7}.
    parameters: Mapping[str, Any] = field(default_factory=dict, repr=False)
    # The kinds of structured output that the service has turned out not to have.
    _refused: set[str] = field(default_factory=set, init=False, repr=False, compare=False)

    def __post_init__(self) -> None:
        parts = urlsplit(self.url)
        if parts.scheme not in ("http", "https") or not parts.hostname:
            raise ValueError("a model's address must be a URL like http://localhost:11434/v1")
        if not (self.api_key.isascii() and self.api_key.isprintable()):
            raise ValueError("the model's API key has a character that a header cannot hold")

    def __call__(
        self, messages: list[dict[str, str]], schema: Mapping[str, Any] | None = None
    ) -> str:
        """Return the model's final answer, in the form of a JSON `schema` if the service can.

        Redirects are not followed, so the text goes nowhere else.
        """
        named = {"model": self.name} if self.name else {}
        request = {"messages": messages, **named, **self.parameters}
        if "response_format" in self.parameters:
            schema = None
        strict = {"name": "claims", "strict": True, "schema": schema}
        formats = {"json_schema": {"json_schema": strict}, "json_object": {}} if schema else {}
        refused = []
        for kind in [each for each in formats if each not in self._refused]:
            wanted = {"type": kind, **formats[kind]}
            status, body = self._post({**request, "response_format": wanted})
            if not _refuses_format(status, body):
                break
            refused.append(kind)
        else:
            status, body = self._post(request)
        if not 200 <= status < 300:
            raise StemeDBError(f"HTTP status {status}: {body[:200]!r}")
        self._refused.update(refused)
        try:
            return _final_text(json.loads(body))
        except ValueError:
            return ""  # which counts as malformed, and is tried again

    def _post(self, request: Mapping[str, object]) -> tuple[int, bytes]:
        """Send a request, and again while the service is busy or failing."""
        parts = urlsplit(self.url)
        path = parts.path.rstrip("/").removesuffix("/chat/completions") or "/v1"
        url = parts._replace(path=path + "/chat/completions").geturl()
        key = {"Authorization": f"Bearer {self.api_key}"} if self.api_key else {}
        options: dict[str, Any] = {"headers": {**key, **self.headers}, "timeout": self.timeout}
        pauses = list(_PAUSES)
        with Route([url], None).client() as http:
            while True:
                body = b""
                with http.stream("POST", url, json=request, **options) as response:
                    for chunk in response.iter_bytes():
                        body += chunk
                        if len(body) > _MAX_REPLY_BYTES:
                            raise StemeDBError("its answer has more than 1 MiB")
                status = response.status_code
                if not pauses or (status != 429 and status < 500) or _refuses_format(status, body):
                    return status, body
                asked = _seconds_to_wait(response.headers.get("Retry-After", ""))
                if asked > _LONGEST_PAUSE:
                    raise StemeDBError(f"HTTP status {status}; try again in {asked:.0f} seconds")
                time.sleep(max(asked, pauses.pop(0)))


def _refuses_format(status: int, body: bytes) -> bool:
    if re.search(rb"(?i)context.(size|length|window)", body):  # the prompt is too long
        return False
    named = re.search(rb"response_format|json_schema|grammar", body)
    return status in (400, 422, 501) or (status >= 400 and named is not None)


def _seconds_to_wait(header: str) -> float:
    if re.fullmatch(r"[0-9]+(\.[0-9]+)?", header):
        return float(header)
    date = parsedate_tz(header)
    return mktime_tz(date) - time.time() if date else 0


def _final_text(reply: object) -> str:
    """Return the answer in a message or a response of a chat library, without its reasoning."""
    if reply is None or isinstance(reply, str):
        return reply or ""
    if isinstance(reply, list | tuple):
        return "".join(map(_final_text, reply))
    for holder, name in product((reply, _get(reply, "response_metadata")), _ENDINGS):
        if _CUT_OFF.search(why := str(_get(holder, name))):
            raise _CutOffError(f"{name} is {why}")
    kind = f"{_get(reply, 'type')} {_get(reply, 'part_kind')}"
    if _get(reply, "thought") is True or re.search("think|reason|tool|function", kind):
        return ""
    if (claims := _get(reply, "claims")) is not None:
        return json.dumps({"claims": claims}, default=lambda o: getattr(o, "__dict__", str(o)))
    for name in _CONTENTS:
        if (inner := _get(reply, name)) is not None:
            return _final_text(inner[:1] if name in ("choices", "candidates") else inner)
    return ""


def _get(holder: object, name: str) -> Any:
    return holder.get(name) if isinstance(holder, Mapping) else getattr(holder, name, None)


def _asker(model: Model | str, blocking: bool) -> _Asker:
    """Check a model, and return a function that gets its final answer."""
    given = ChatModel(model) if isinstance(model, str) else model
    if not callable(given):
        raise TypeError("model must be a callable, a ChatModel or an address")
    if blocking and inspect.iscoroutinefunction(given):
        raise TypeError("an async model needs AsyncMemory")

    async def ask(messages: list[dict[str, str]], schema: Mapping[str, Any] | None) -> str:
        def call() -> Any:  # a subclass may take only the messages
            return given(messages, schema) if type(given) is ChatModel else given(messages)

        if blocking:
            reply = call()
        elif inspect.isawaitable(reply := await in_own_thread(call)):
            reply = await reply
        parsed = isinstance(reply, list | tuple) and (not reply or _get(reply[0], "subject"))
        return _final_text({"claims": reply} if parsed else reply)

    return ask
