"""What the subclasses of Python's basic types, and NumPy's scalars, stand for."""

import numbers
import sys
from collections.abc import Iterator
from decimal import Decimal
from typing import Any, TypeGuard


def content(value: object) -> object:
    """The plain str, bool, int or float in a value. A subclass may print as something else."""
    if isinstance(value, str):
        return str.__str__(value)
    if isinstance(value, bool) or _is_numpy(value, "bool_"):
        return bool(value)
    if isinstance(value, int):
        return int(value)
    if isinstance(value, float):
        return float(value)
    return value


def printed(value: object) -> str:
    """A name or a parameter as text."""
    return str(content(value))


def is_number(value: object) -> TypeGuard[numbers.Real | Decimal]:
    """Whether it is a real number. A bool and NumPy's timedelta64 only derive from one."""
    if type(value) in (float, int):  # the abstract classes are slow to test
        return True
    if isinstance(value, bool) or _is_numpy(value, "timedelta64"):
        return False
    return isinstance(value, numbers.Real | Decimal)


def widened(value: Any) -> Any:
    """The double that a narrow float prints as: float32(19.99) is not 19.989999771118164."""
    if _is_numpy(value, "floating") and _is_narrow(value):
        return float(sys.modules["numpy"].format_float_scientific(value))
    return value


def narrow_cells(column: Any) -> Iterator[tuple[int, Any]]:
    """Yield the position and the cell wherever a pandas column has narrow floats.

    pandas itself hands them out as doubles, with all the digits of their rounding error.
    """
    cells = column.to_numpy()
    if _is_narrow(cells) or cells.dtype.kind == "O":
        yield from ((at, cell) for at, cell in enumerate(cells) if _is_narrow(cell))


def _is_narrow(value: Any) -> bool:
    numpy = _is_numpy(value, "floating") or _is_numpy(value, "ndarray")
    return numpy and value.dtype.kind == "f" and value.dtype.itemsize < 8


def _is_numpy(value: object, type_name: str) -> bool:
    """A program that has not imported NumPy has none of its values, so this does not import it."""
    return isinstance(value, getattr(sys.modules.get("numpy"), type_name, ()))
