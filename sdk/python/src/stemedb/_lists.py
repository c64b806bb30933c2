"""Values that one source gives together."""

from collections.abc import Iterable

from blake3 import blake3

from . import _cbor
from .claim import ClaimOptions
from .errors import InvalidError
from .values import KINDS, Value, object_of, value_of

_MARK = "stemedb:list"  # in source_metadata


def marked(values: Iterable[Value], options: ClaimOptions) -> tuple[list[Value], ClaimOptions]:
    """Return the distinct values, and options under which they do not replace each other.

    The mark follows from the values, so the same list gives the same claims again.
    """
    distinct = {
        _cbor.encode([KINDS.index(each["type"]) + 1, each["value"]]): value_of(each)
        for each in map(object_of, values)
    }
    if not distinct:
        raise InvalidError("object_invalid", "value", "the list is empty; give at least one value")
    metadata = options.get("source_metadata") or {}
    if len(distinct) > 1 and not (options.get("denies") or metadata.get("denies")):
        mark = blake3(b"".join(sorted(distinct))).hexdigest(8)
        options = {**options, "source_metadata": {_MARK: mark, **metadata}}
    return list(distinct.values()), options
