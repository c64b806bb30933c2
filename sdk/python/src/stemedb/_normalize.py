"""The normal form and the limits of signed fields, as docs/reference/signing.md defines them.

Each function returns a field in its normal form, or raises InvalidError.
"""

import json
import math
import numbers
import re
import struct
import unicodedata
from collections.abc import Collection, Iterable, Mapping
from datetime import UTC, datetime
from decimal import Decimal
from fractions import Fraction
from typing import Any

import rfc8785

from . import _scalars
from ._warnings import is_ambiguous, note_time
from .errors import InvalidError

MAX_NAME_BYTES = 512
MAX_METADATA_BYTES = 8 << 10
MAX_METADATA_DEPTH = 32
MAX_VECTOR_LENGTH = 4096
MAX_COMBINING_MARKS = 30

_CONTROL = re.compile(r"[\x00-\x1f\x7f-\x9f]")
_SURROGATE = re.compile(r"[\ud800-\udfff]")
_HEX = re.compile(r"[0-9a-f]*")

# Nodes normalise by Unicode 15.0. These are the runs between later characters that compose or
# reorder.
_UNICODE_15_RUN = re.compile(
    r"[^\u0897\u1acf-\u1aff\U000105c0-\U000105ff\U00010d40-\U00010d8f\U00010ec0-\U00010efc"
    r"\U00011380-\U000113ff\U00016100-\U0001613f\U00016d40-\U00016d7f\U0001e5d0-\U0001e5ff"
    r"\U0001e6c0-\U0001e6ff]+"
)


def text(value: object, field: str, code: str) -> str:
    """Free text: NFC without NUL."""
    if not isinstance(value, str):
        raise _wrong_type(value, field, "a string")
    value = str.__str__(value)  # a subclass may print or join differently
    if "\0" in value or _SURROGATE.search(value):
        raise InvalidError(code, field, "contains a NUL or a lone surrogate; remove it")
    if value.isascii():
        return value
    return _UNICODE_15_RUN.sub(lambda run: _composed(run[0], field), value)


def _composed(run: str, field: str) -> str:
    """NFC of characters that Unicode 15.0 has, which is the same in every later version."""
    _check_combining_marks(run, field)
    return unicodedata.normalize("NFC", run)


def _check_combining_marks(value: str, field: str) -> None:
    run = 0
    # Character by character, because normalising a long run of marks takes quadratic time.
    for character in value:
        for part in unicodedata.normalize("NFKD", character):
            run = run + 1 if unicodedata.combining(part) else 0
            if run > MAX_COMBINING_MARKS:
                detail = f"more than {MAX_COMBINING_MARKS} combining marks in a row; remove some"
                raise InvalidError("too_many_combining_marks", field, detail)


def name(value: object, field: str, code: str) -> str:
    """A subject, predicate, reference or name of an epoch."""
    normal = text(value, field, code)
    size = len(normal.encode())
    if not 1 <= size <= MAX_NAME_BYTES:
        raise InvalidError(code, field, f"has {size} bytes; give 1 to {MAX_NAME_BYTES}")
    if _CONTROL.search(normal):
        raise InvalidError(code, field, "contains a control character; remove it")
    return normal


def number(value: object, field: str) -> float:
    """A finite double without negative zero."""
    if not _scalars.is_number(value):
        raise _wrong_type(value, field, "a number")
    try:
        double = float(value) + 0.0
    except OverflowError, ValueError:  # the latter for a signalling NaN
        double = math.inf
    if not math.isfinite(double):
        raise InvalidError("number_not_finite", field, "not finite; leave unknown values out")
    return double


def fraction(value: object, field: str, code: str) -> float:
    """A confidence or weight."""
    double = number(value, field)
    if not 0 <= double <= 1:
        raise InvalidError(code, field, f"is {double}; give a number from 0 to 1")
    return double


def zoned(value: object, field: str = "timestamp") -> object:
    """A time that decides which value counts, so its zone is never guessed."""
    if is_ambiguous(value):
        detail = (
            f"{value} has no time zone, and this machine's is not UTC; use datetime.now(UTC), "
            ".astimezone() for a local time, or .replace(tzinfo=UTC)"
        )
        raise InvalidError("invalid_field", field, detail)
    return value


def timestamp(value: object, field: str = "timestamp") -> int:
    """Unix seconds. A datetime without a time zone is taken as UTC."""
    note_time(value, field)
    if isinstance(value, datetime):
        value = math.floor((value if value.tzinfo else value.replace(tzinfo=UTC)).timestamp())
    if isinstance(value, bool) or not isinstance(value, numbers.Integral):
        raise _wrong_type(value, field, "whole unix seconds or a datetime")
    if not 0 <= int(value) < 1 << 64:
        raise InvalidError("invalid_field", field, "out of range; give a time since 1970")
    return int(value)


def binary(value: object, field: str, size: int = 32) -> bytes:
    """The bytes of a hash, key or signature in lower-case hexadecimal."""
    if not isinstance(value, str):
        raise _wrong_type(value, field, "a hexadecimal string")
    if len(value) != 2 * size or not _HEX.fullmatch(value):
        raise InvalidError("hash_invalid", field, f"give {2 * size} lower-case hexadecimal digits")
    return bytes.fromhex(value)


def optional_binary(value: object, field: str, size: int = 32) -> bytes | None:
    """Like `binary`, for a field that may be absent."""
    return None if value is None else binary(value, field, size)


def ordinal(value: object, names: tuple[str, ...], field: str, code: str) -> int:
    """The position of a name in an enumeration."""
    if value not in names:
        raise InvalidError(code, field, f"{value!r:.50} is unknown; use {', '.join(names)}")
    return names.index(value)


def vector(components: Iterable[object]) -> tuple[float, ...]:
    """An embedding in single precision."""
    singles = []
    for position, component in enumerate(components):
        field = f"vector[{position}]"
        if position == MAX_VECTOR_LENGTH:
            raise InvalidError("vector_invalid", "vector", f"give at most {position} components")
        try:
            singles.append(_nearest_single(number(component, field)))
        except OverflowError:
            raise InvalidError("vector_invalid", field, "too large for single precision") from None
    return tuple(singles)


def _nearest_single(double: float) -> float:
    """Round the decimal that a double prints as, like a node that reads it from JSON.

    Rounding the double itself differs when it lies exactly halfway between two singles.
    """
    below = _single(math.nextafter(double, -math.inf))
    above = _single(math.nextafter(double, math.inf))
    if below != above and double == (below + above) / 2:
        written, halfway = Decimal(repr(double)), Decimal(double)
        if written != halfway:
            return below if written < halfway else above
    return _single(double)


def _single(double: float) -> float:
    return float(struct.unpack("<f", struct.pack("<f", double))[0]) + 0.0


def metadata(value: object) -> str:
    """The RFC 8785 text of a JSON object."""
    try:
        if not isinstance(value, Mapping):
            raise ValueError("not a JSON object; give a dict")
        canonical = rfc8785.dumps(_exact_json(value, MAX_METADATA_DEPTH))
        if len(canonical) > MAX_METADATA_BYTES:
            raise ValueError(f"has {len(canonical)} bytes; give at most {MAX_METADATA_BYTES}")
        if not canonical.isascii() and any(map(_is_noncharacter, canonical.decode())):
            raise ValueError("contains a Unicode noncharacter; remove it")
    except (ValueError, OverflowError) as error:
        raise InvalidError("source_metadata_invalid", "source_metadata", str(error)) from None
    return canonical.decode()


def _exact_json(value: object, levels: int) -> Any:
    if type(value) in (str, bool):  # most members, for which the tests below are slow
        return value
    if isinstance(value, Mapping | list | tuple) and levels == 0:
        raise ValueError(f"nested more than {MAX_METADATA_DEPTH} levels deep; flatten it")
    if isinstance(value, Mapping):
        return {key: _exact_json(member, levels - 1) for key, member in value.items()}
    if isinstance(value, list | tuple):
        return [_exact_json(element, levels - 1) for element in value]
    if isinstance(value, numbers.Integral) and _scalars.is_number(value):
        if loses_digits(value):
            raise ValueError(f"the integer {value} would lose digits; give it as a string")
        return float(value)
    return _scalars.content(value)


def loses_digits(value: object) -> bool:
    """Whether an exact, whole number prints as another one once it is stored as a double."""
    if not isinstance(value, numbers.Rational | Decimal) or abs(float(value)) < 1 << 53:
        return False

    if isinstance(value, numbers.Integral):  # as a node judges the digits of an integer in JSON
        return rfc8785.dumps(float(value)).decode() != str(int(value))

    exact = Fraction(value)
    return exact.denominator == 1 and exact != Fraction(repr(float(value)))


def _is_noncharacter(character: str) -> bool:
    return "\ufdd0" <= character <= "\ufdef" or ord(character) & 0xFFFE == 0xFFFE


def members(data: object, required: Collection[str], optional: Collection[str]) -> dict[str, Any]:
    """The members of a JSON object with known names. Null stands for an absent member."""
    if not isinstance(data, Mapping):
        raise _wrong_type(data, "", "a JSON object")
    for field in data:
        if field not in required and field not in optional:
            raise InvalidError("unknown_field", f"{field!s:.50}", "not a known field; remove it")
    for field in required:
        if data.get(field) is None:
            raise InvalidError("missing_field", field, "missing; add it")
    return {field: value for field, value in data.items() if value is not None}


def canonical_json(value: object) -> bytes:
    """The RFC 8785 form of decoded JSON, in which every number is a double."""
    return rfc8785.dumps(json.loads(json.dumps(value), parse_int=float))


def _wrong_type(value: object, field: str, wanted: str) -> InvalidError:
    return InvalidError("invalid_field", field, f"got {type(value).__name__}; give {wanted}")
