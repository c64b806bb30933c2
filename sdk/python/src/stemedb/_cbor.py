"""The subset of deterministic CBOR (RFC 8949, section 4.2.1) that signed content uses."""

import struct
from collections.abc import Sequence

type Item = bool | int | float | bytes | str | Sequence[Item] | None

_UNSIGNED, _BYTES, _TEXT, _ARRAY = 0x00, 0x40, 0x60, 0x80


def encode(item: Item) -> bytes:
    """Encode an item. Integers must be unsigned and floats finite."""
    match item:
        case None:
            return b"\xf6"
        case bool():
            return b"\xf5" if item else b"\xf4"
        case int():
            return _head(_UNSIGNED, item)
        case float():
            return _shortest_float(item)
        case bytes():
            return _head(_BYTES, len(item)) + item
        case str():
            utf8 = item.encode()
            return _head(_TEXT, len(utf8)) + utf8
        case _:
            return _head(_ARRAY, len(item)) + b"".join(map(encode, item))


def _head(major: int, argument: int) -> bytes:
    if argument < 24:
        return bytes([major | argument])
    for marker, size in ((24, 1), (25, 2), (26, 4)):
        if argument < 1 << 8 * size:
            return bytes([major | marker]) + argument.to_bytes(size)
    return bytes([major | 27]) + argument.to_bytes(8)


def _shortest_float(number: float) -> bytes:
    for head, layout in ((b"\xf9", ">e"), (b"\xfa", ">f")):
        try:
            packed = struct.pack(layout, number)
        except OverflowError:
            continue
        if struct.unpack(layout, packed)[0] == number:
            return head + packed
    return b"\xfb" + struct.pack(">d", number)
