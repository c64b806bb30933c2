"""The names that a Memory's user sees, and the stored ones, "scope/subject"."""

from collections.abc import Awaitable, Callable, Mapping
from typing import Any

from . import _normalize
from .errors import InvalidError
from .options import Read
from .values import Reference, Value, value_of

_RESERVED_REFERENCES = ("stemedb:none", "stemedb:unknown")  # the same in every scope


class Scope:
    """Translates between the two."""

    def __init__(self, scope: str | None) -> None:
        self.prefix = "" if scope is None else _prefix(scope)
        # An alias could lead out of the scope.
        self.reading: Read = {"aliases": False} if self.prefix else {}
        self._allowed = self.prefix.count("/") < 2

    def allow_for(self, key_prefix: str) -> None:
        """Refuse a slash outside the API key's prefix, so that no memory contains another."""
        if "/" in self.prefix[:-1].removeprefix(key_prefix):
            detail = f"only the API key's prefix may have a /; give a scope like {key_prefix}NAME"
            raise InvalidError("subject_invalid", "scope", detail)
        self._allowed = True

    async def check(self, request: Callable[..., Awaitable[Any]]) -> None:
        """Ask for the API key's prefix if that is needed. It comes with any list of imports."""
        if not self._allowed:
            answer = await request("GET", "/v1/imports", source_hash="0" * 64)
            self.allow_for(answer.get("rights", {}).get("subject_prefix", ""))

    def question(self, subject: str, predicate: str) -> tuple[str, str]:
        subject = _trimmed_name(subject, "subject")
        if subject == "*":
            detail = "is a wildcard; name one subject"
            raise InvalidError("subject_invalid", "subject", detail)
        return self.prefix + subject, _trimmed_name(predicate, "predicate")

    def stored_value(self, value: Value) -> Value:
        if isinstance(value, Reference) and value.name not in _RESERVED_REFERENCES:
            return Reference(self.prefix + _trimmed_name(value.name, "object"))
        return value

    def contains(self, subject: str) -> bool:
        return subject.startswith(self.prefix)

    def shown_name(self, subject: str) -> str:
        return subject.removeprefix(self.prefix)

    def shown_value(self, stored: Mapping[str, Any]) -> Value:
        value = value_of(stored)
        return Reference(self.shown_name(value.name)) if isinstance(value, Reference) else value

    def shown_text(self, text: str, *subjects: str) -> str:
        """Take the scope off these subjects in a text that a node wrote."""
        for subject in subjects:
            text = text.replace(subject, self.shown_name(subject))
        return text


def _trimmed_name(name: str, field: str) -> str:
    code = f"{field}_invalid"
    return _normalize.name(_normalize.text(name, field, code).strip(), field, code)


def _prefix(scope: str) -> str:
    name = _normalize.name(scope, "scope", "subject_invalid")
    last = name.rpartition("/")[2]
    if not last or "*" in name or last != last.strip():
        detail = "give a name without /, * or surrounding spaces, after the API key's prefix if any"
        raise InvalidError("subject_invalid", "scope", detail)
    return name + "/"
