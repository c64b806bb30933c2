"""The names that a Memory's user sees, and the stored ones, "scope/subject"."""

from collections.abc import Mapping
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

    def question(self, subject: str, predicate: str) -> tuple[str, str]:
        subject = _trimmed_name(subject, "subject")
        if subject.endswith("*"):
            detail = "ends in *, which reads take for a wildcard; rename it"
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
    if "/" in name or "*" in name or name != name.strip():
        detail = "give a name without /, * or surrounding spaces"
        raise InvalidError("subject_invalid", "scope", detail)
    return name + "/"
