"""The values of claims, and their JSON form."""

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any, TypeAlias

from . import _normalize, _scalars
from .errors import InvalidError

KINDS = ("Text", "Number", "Boolean", "Reference")


@dataclass(frozen=True)
class Reference:
    """A value that names another subject."""

    name: str

    def __str__(self) -> str:
        return self.name


# Not a `type` statement, which isinstance() refuses.
Value: TypeAlias = str | float | bool | Reference  # noqa: UP040


def object_of(value: object) -> dict[str, Any]:
    """Return the normalised JSON form of a value, such as {"type": "Number", "value": 44.2}."""
    field, code = "object.value", "object_invalid"
    value = _scalars.widened(_scalars.content(value))
    match value:
        case bool():
            return {"type": "Boolean", "value": value}
        case str():
            return {"type": "Text", "value": _normalize.text(value, field, code)}
        case Reference(name):
            return {"type": "Reference", "value": _normalize.name(name, field, code)}
        case _ if _scalars.is_number(value):
            number = _normalize.number(value, field)
            if _normalize.loses_digits(value):
                raise InvalidError(code, field, f"{value} would lose digits; give it as a string")
            return {"type": "Number", "value": number}
    detail = f"got {type(value).__name__}; give a str, a number, a bool or a Reference"
    raise InvalidError(code, field, detail)


def value_of(data: Mapping[str, Any]) -> Value:
    """Return the Python value of an `object` in an answer. Also reads {"Number": 44.2}."""
    match data:
        case {"type": kind, "value": value, **rest} if not rest:
            pass
        case {**short} if len(short) == 1:
            ((kind, value),) = short.items()
        case _:
            kind = value = None
    match kind, value:
        case "Text", str(text):
            return text
        case "Boolean", bool(truth):
            return truth
        case "Reference", str(name):
            return Reference(name)
        case "Number", int() | float() if not isinstance(value, bool):
            return _normalize.number(value, "object.value")
    detail = f"give a type ({', '.join(KINDS)}) and a value of that type"
    raise InvalidError("object_invalid", "object", detail)
