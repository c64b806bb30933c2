"""Turning the objects of chat libraries into JSON. The node decides what they say."""

import math
from collections.abc import Iterable, Mapping
from datetime import datetime
from enum import Enum
from functools import cache
from typing import Any

from ._warnings import note_time
from .errors import InvalidError

# Only these members are sent, so that images and the arguments of tools stay here.
_MEMBERS = frozenset(
    {"role", "type", "kind", "part_kind", "name", "speaker", "id", "timestamp", "thought"}
    | {"content", "parts", "text", "refusal", "transcript", "tool_calls", "function_call"}
)
_WRAPPERS = ("data", "kwargs")  # of LangChain's serialised messages
_TOOL_RESULTS = ("tool", "tool_result", "tool-return")
# Gemini's parts have no type. One of these members says that a part is no text.
_NO_TEXT = ("inline_data", "file_data", "mime_type", "function_call", "function_response")
_NO_TEXT_IN_JSON = ("inlineData", "fileData", "mimeType", "functionCall", "functionResponse")
_SAYING = ("role", "type", "kind", "part_kind", "content", "parts", "text", *_WRAPPERS)
_DEEPEST = 8


def plain_history(history: object) -> list[Any]:
    """Return a history, or a single message, as a list that JSON can hold."""
    if (
        isinstance(history, str | Mapping)
        or hasattr(history, "content")
        or hasattr(history, "parts")
    ):
        return [_plain(history)]
    if not isinstance(history, Iterable) or isinstance(history, bytes):
        raise InvalidError("object_invalid", "text", "give a text, or a list of chat messages")
    return [_plain(each) for each in history]


def _plain(value: Any, depth: int = 0) -> Any:
    if isinstance(value, Enum):
        value = value.value
    if isinstance(value, str):  # JSON has no place for half of a surrogate pair
        whole = value.isascii()
        return (
            value if whole else value.encode("utf-16", "surrogatepass").decode("utf-16", "replace")
        )
    if isinstance(value, datetime):
        note_time(value, "a message's timestamp")
        return value.isoformat()
    if isinstance(value, float) and not math.isfinite(value):
        return str(value)
    if value is None or isinstance(value, int | float):
        return value
    if depth == _DEEPEST:
        return {}
    if isinstance(value, list | tuple):
        return [_plain(each, depth + 1) for each in value]
    return {name: _plain(each, depth + 1) for name, each in _members(value).items()}


def _members(value: Any) -> dict[str, Any]:
    if isinstance(value, Mapping):
        found = {name: value[name] for name in _MEMBERS.intersection(value)}
        found |= {name: value[name] for name in _WRAPPERS if isinstance(value.get(name), Mapping)}
    else:
        names = _MEMBERS.intersection(getattr(value, "__dict__", ())) | _of_class(value.__class__)
        found = {name: getattr(value, name, None) for name in names or _MEMBERS}
        found = {name: each for name, each in found.items() if each is not None}
    if all(found.get(name) is None for name in _SAYING) and (
        not isinstance(value, Mapping) or any(map(value.get, _NO_TEXT + _NO_TEXT_IN_JSON))
    ):
        return {"type": "file"}  # such as an image in place of a message
    if found.get("content") or found.get("parts"):
        found.pop("text", None)  # a copy of them
    if any(found.get(name) in _TOOL_RESULTS for name in ("role", "type", "part_kind")):
        found.pop("content", None)
    if not isinstance(found.get("id"), str | list | None):
        found["id"] = str(found["id"])
    return found


@cache
def _of_class(cls: type) -> frozenset[str]:
    """Asking a model of Pydantic for a member that it lacks is slow."""
    return _MEMBERS.intersection(dir(cls))
