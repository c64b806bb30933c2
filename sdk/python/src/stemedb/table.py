"""The resolved table, with a row for each entity and a column for each predicate."""

import json
import re
from collections.abc import Iterable
from dataclasses import dataclass, replace
from datetime import UTC, date, datetime
from decimal import Decimal
from typing import TYPE_CHECKING, Any, NamedTuple

from ._io import Reply
from .errors import StemeDBError, UnreachableError
from .types import TableCell, TableColumn, TableHeader, TableLine, TableRow

if TYPE_CHECKING:
    import pandas as pd
    import pyarrow as pa

# The types of a column in pandas and in Arrow.
_TYPES = {
    "text": ("string", "string"),
    "number": ("float64", "double"),
    "integer": ("Int64", "int64"),
    "whole": ("int64", "double"),  # undescribed, with a whole number in every row
    "boolean": ("boolean", "bool"),
    "date": ("datetime64[s]", "date32"),
    "timestamp": ("datetime64[us, UTC]", "timestamp[us]"),  # dates, of which some have a time
}

# Names may stand anywhere in a note but at its end.
_TRUNCATED_NOTE = re.compile(r"only the newest \d+ claims$")


class _Values(list[object]):
    """A list that sqlite3, and so `to_sql`, stores as a JSON array."""

    def __conform__(self, _protocol: object) -> str:
        return json.dumps(self, ensure_ascii=False, default=str)


class _Column(NamedTuple):
    kind: str
    listed: bool
    cells: list[Any]


@dataclass(frozen=True)
class Table:
    """The answers of one state. `total` counts the rows of all pages.

    `schema`, if it is set, has the columns together with the described ones that have no answer.
    `next_after` is the `after` of the next page, if there is one and the table is not sorted.
    `expired` says that rows may be missing or out of order, because their past has expired.
    """

    columns: list[TableColumn]
    rows: list[TableRow]
    total: int
    next_cursor: str | None
    notes: list[str]
    index: int
    with_sources: bool = False
    schema: list[TableColumn] | None = None
    next_after: str | None = None
    expired: bool = False
    strict: bool | None = None
    with_since: bool = False

    def to_pandas(self, *, verdicts: bool = False, strict: bool | None = None) -> "pd.DataFrame":
        """Return the values, indexed by subject, with one type in each column.

        That is the described type, or else the one that holds all values. `verdicts` adds columns
        such as `price.verdict`. If the table was read with its sources, they are in columns such
        as `price.sources`. With `since`, it has `price.since`, `price.since_unknown` and
        `price.valid_until`. It raises if an answer is expired or truncated, or does not fit its
        type. With `strict=False`, here or for the table, such a cell has what is left of it.
        """
        import pandas as pd

        data = {
            name: pd.Series(cells, dtype=object if listed else _TYPES[kind][0])
            for name, (kind, listed, cells) in self._by_column(verdicts, strict).items()
        }
        return pd.DataFrame(data).set_index(next(iter(data)))

    def to_arrow(self, *, verdicts: bool = False, strict: bool | None = None) -> "pa.Table":
        """Return the columns of `to_pandas` as an Arrow table, with the subjects first."""
        import pyarrow as pa

        arrays = {}
        for name, (kind, listed, cells) in self._by_column(verdicts, strict).items():
            item = pa.type_for_alias(_TYPES[kind][1])
            if kind == "timestamp":
                item = pa.timestamp(item.unit, "UTC")
            values = [float(cell) for cell in cells] if kind == "whole" else cells
            arrays[name] = pa.array(values, pa.list_(item) if listed else item)
        return pa.table(arrays)

    def _by_column(self, verdicts: bool, strict: bool | None) -> dict[str, _Column]:
        """Return the bare values, unless that would lose one."""
        if (self.strict if strict is None else strict) is not False:
            refuse_gaps(self.notes, self.expired)
            _refuse_misfits(self.rows)

        columns = self.schema or self.columns
        predicates = [column["predicate"] for column in columns]
        sources = self.with_sources or any(
            "sources" in cell for row in self.rows for cell in row["cells"].values()
        )

        def free(name: str) -> str:
            return free(name + "_") if name in predicates else name

        data = {free("subject"): _Column("text", False, [row["subject"] for row in self.rows])}
        for column in columns:
            name = column["predicate"]
            cells = [row["cells"].get(name) for row in self.rows]
            data[name] = _column(column, cells)
            if verdicts:
                words = [c["verdict"] if c else "none" for c in cells]
                data[free(f"{name}.verdict")] = _Column("text", False, words)
            if sources:
                names = [_Values(c.get("sources", []) if c else []) for c in cells]
                data[free(f"{name}.sources")] = _Column("text", True, names)
            if self.with_since:
                since = [_time(c.get("since")) if c else None for c in cells]
                causes = [c.get("since_unknown") if c else None for c in cells]
                until = [_time(c.get("valid_until")) if c else None for c in cells]
                data[free(f"{name}.since")] = _Column("timestamp", False, since)
                data[free(f"{name}.since_unknown")] = _Column("text", False, causes)
                data[free(f"{name}.valid_until")] = _Column("timestamp", False, until)
        return data


def refuse_gaps(notes: Iterable[str], expired: bool = False) -> None:
    """Raise if the marks of a table say that its rows lack values."""
    for note in notes:
        if note.endswith("has expired"):
            raise _loss(note, "ask about a later time")
        if _TRUNCATED_NOTE.search(note):
            raise _loss(f"it is truncated: {note}", "narrow the request")
    if expired:
        raise _loss("the history of some rows has expired", "ask about a later time")


def _refuse_misfits(rows: list[TableRow]) -> None:
    for row in rows:
        for predicate, cell in row["cells"].items():
            if "typed" in cell and cell["typed"].get("misfit"):
                what = f"{cell['value']!r:.80} of {row['subject']!r:.80}"
                raise _loss(
                    f"{what} does not fit the type of the column {predicate!r:.80}",
                    "save it as CSV, which keeps it, correct the value or the schema",
                )


def _loss(detail: str, instead: str) -> StemeDBError:
    fix = f"{instead}, or accept the loss with strict=False"
    return StemeDBError(f"the table is incomplete: {detail}; {fix}")


def _time(seconds: int | None) -> datetime | None:
    return None if seconds is None else datetime.fromtimestamp(seconds, UTC)


def _typed(cell: TableCell) -> Any:
    typed = cell.get("typed")
    return typed.get("timestamps", typed["value"]) if typed else cell["value"]


def _column(column: TableColumn, cells: list[TableCell | None]) -> _Column:
    """The node has typed the cells of a described column. Any other is as wide as its values."""
    values = [_typed(cell) if cell else None for cell in cells]
    lists = [value if isinstance(value, list) else [value] for value in values]
    kind: str | None = column.get("type")
    if kind == "date" and any("timestamps" in cell.get("typed", ()) for cell in cells if cell):
        kind = "timestamp"
    if kind is None:
        kinds = {_kind(item) for items in lists for item in items if item is not None}
        kind = kinds.pop() if len(kinds) == 1 else "text"
    if column.get("list") or any(isinstance(value, list) for value in values):
        typed = [
            None if items == [None] else _Values(_as(kind, i) for i in items) for items in lists
        ]
        return _Column(kind, True, typed)
    if "type" not in column and values and all(type(v) is int and abs(v) < 2**63 for v in values):
        return _Column("whole", False, values)
    return _Column("whole" if column.get("whole") else kind, False, [_as(kind, v) for v in values])


def _kind(item: object) -> str:
    if not isinstance(item, str):
        return "boolean" if isinstance(item, bool) else "number"
    try:
        return "date" if date.fromisoformat(item).isoformat() == item else "text"
    except ValueError:
        return "text"


def _as(kind: str, item: Any) -> object:
    if item is None or kind == "boolean":
        return item
    if kind == "date":
        return date.fromisoformat(item)
    if kind == "timestamp":
        return datetime.fromisoformat(item).replace(tzinfo=UTC)
    if kind != "text":
        return int(item) if kind == "integer" else float(item)
    if isinstance(item, bool):
        return json.dumps(item)
    return item if isinstance(item, str) else format(Decimal(repr(item)), "f")


async def read_table(node: str, reply: Reply) -> Table:
    """Collect the lines of GET /v1/table, and refuse a table without its end."""
    header: TableHeader | None = None
    rows: list[TableRow] = []
    table, rest = None, b""
    async for chunk in reply.chunks:
        *lines, rest = (rest + chunk).split(b"\n")
        for text in lines:
            line: TableLine = json.loads(text)
            header = line.get("header", header)
            if "row" in line:
                rows.append(line["row"])
            elif "error" in line:
                raise StemeDBError(f"the table is incomplete: {line['error']}")
            elif "end" in line and header:
                end = line["end"]
                cursor, notes = end.get("next_cursor"), end.get("notes", [])
                columns, index, schema = header["columns"], header["index"], header.get("schema")
                table = Table(columns, rows, end["total"], cursor, notes, index, schema=schema)
                expired = end.get("expired", False)
                table = replace(table, next_after=end.get("next_after"), expired=expired)
    if table is None:
        raise UnreachableError(f"the table from {node} broke off before its end")
    return table
