"""Claims from and to pandas, which is imported only when one of these functions is called."""

from collections.abc import Iterable, Iterator
from datetime import UTC, date, datetime
from typing import TYPE_CHECKING, Any, Unpack, cast

from . import _lists, _scalars
from ._warnings import note_time
from .claim import Claim, ClaimOptions
from .errors import InvalidError
from .keys import Key
from .types import Assertion
from .values import value_of

if TYPE_CHECKING:
    import pandas as pd

_FIELDS = frozenset({"source", *ClaimOptions.__optional_keys__})
_COLUMNS = (
    "subject",
    "predicate",
    "value",
    "confidence",
    "source_class",
    "source_hash",
    "source_metadata",
    "lifecycle",
    "timestamp",
    "agent_id",
    "hash",
)


def to_dataframe(claims: Iterable[Assertion]) -> "pd.DataFrame":
    """Return a row for each claim of an answer, such as those of `Client.claims`."""
    import pandas as pd

    rows = [
        {**each, "value": value_of(each["object"]), "agent_id": each["signatures"][0]["agent_id"]}
        for each in claims
    ]
    frame = pd.DataFrame(rows, columns=list(_COLUMNS))
    frame["timestamp"] = pd.to_datetime(frame["timestamp"], unit="s", utc=True)
    return frame


def from_dataframe(
    frame: "pd.DataFrame",
    key: Key,
    *,
    subject: str = "subject",
    source: str | None = None,
    **defaults: Unpack[ClaimOptions],
) -> list[Claim]:
    """Return signed claims for `Client.assert_batch`. `subject` names the column of subjects.

    A table with the columns `predicate` and `value` gives a claim per row. Any other gives one
    per cell, with the column as its predicate. Columns named `source` or like an option of Claim
    override the defaults. Missing values give no claim, and dates become ISO 8601 text.
    A list in a cell gives a claim for each value, marked so that they all count.
    """
    if subject not in frame.columns:
        raise ValueError(f"there is no column {subject!r}; name that of the subjects in subject=")
    if not frame.columns.is_unique:
        raise ValueError("two columns have the same name; rename one")
    long = "predicate" in frame.columns and "value" in frame.columns
    claims: list[Claim] = []
    names: dict[Any, str] = {each: _scalars.printed(each) for each in frame.columns}
    records = frame.to_dict("records")
    for position, (column, name) in enumerate(names.items()):
        if name not in (subject, "predicate", *_FIELDS):  # only values are sent as they print
            for at, cell in _scalars.narrow_cells(frame.iloc[:, position]):
                records[at][column] = cell

    rows = zip(frame.index, records, frame.notna().to_dict("records"), strict=True)
    for label, row, present in rows:
        cells = {names[column]: cell for column, cell in row.items() if present[column]}
        try:
            unsigned = _row_claims(cells, subject, long, {"source": source, **defaults})
            claims.extend(claim.sign(key) for claim in unsigned)
        except InvalidError as error:
            raise InvalidError(error.code, error.field, f"row {label}: {error.detail}") from None
    return claims


def _row_claims(
    cells: dict[str, Any], subject_column: str, long: bool, defaults: dict[str, Any]
) -> Iterator[Claim]:
    subject = _name(cells.pop(subject_column, ""))
    own = {field: cells.pop(field) for field in _FIELDS & cells.keys()}
    if "source" in own or "source_hash" in own:
        own = {"source": None, "source_hash": None, **own}
    if isinstance(own.get("timestamp"), float):  # integers in a column with gaps
        own["timestamp"] = int(own["timestamp"])
    for field, cell in own.items():
        if isinstance(cell, datetime) and cell.tzinfo is None:  # a cell without a zone is in UTC
            note_time(cell, field)
            own[field] = _in_utc(cell, field)
    if long:
        cells = {cells.get("predicate", ""): cells["value"]} if "value" in cells else {}
    for predicate, cell in cells.items():
        listed = isinstance(cell, list | tuple) or getattr(cell, "ndim", 0) == 1
        values = [_value(each) for each in (cell if listed else [cell])]
        options = {**defaults, **own}
        source = options.pop("source")
        if values:
            values, marked = _lists.marked(values, cast(ClaimOptions, options))
            name = _name(predicate)
            yield from (Claim(subject, name, each, source, **marked) for each in values)


def _in_utc(cell: datetime, field: str) -> datetime | str:
    """A bound of a period keeps the text that it has always had, and so its claim's hash."""
    return cell.replace(tzinfo=UTC) if field == "timestamp" else cell.isoformat() + "Z"


def _name(cell: object) -> str:
    if isinstance(cell, float) and cell.is_integer():
        cell = int(cell)
    return _scalars.printed(cell).strip()


def _value(cell: Any) -> Any:
    return cell.isoformat().removesuffix("T00:00:00") if isinstance(cell, date) else cell
