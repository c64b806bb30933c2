"""The resolved table, with a row for each entity and a column for each predicate."""

import json
from dataclasses import dataclass
from typing import TYPE_CHECKING, cast

from ._io import Reply
from .errors import StemeDBError, UnreachableError
from .types import TableColumn, TableHeader, TableLine, TableRow

if TYPE_CHECKING:
    import pandas as pd
    import pyarrow as pa


@dataclass(frozen=True)
class Table:
    """The answers of one state. `total` counts the rows of all pages."""

    columns: list[TableColumn]
    rows: list[TableRow]
    total: int
    next_cursor: str | None
    notes: list[str]
    index: int

    def to_pandas(self, *, verdicts: bool = False) -> "pd.DataFrame":
        """Return the values, indexed by subject.

        `verdicts` adds columns such as `price.verdict`. If the table was read with its sources,
        they are in columns such as `price.sources`.
        """
        import pandas as pd

        data = self._by_column(verdicts)
        name = next(iter(data))
        subjects = pd.Index(data.pop(name), name=name)
        return pd.DataFrame(data, index=subjects)

    def to_arrow(self, *, verdicts: bool = False) -> "pa.Table":
        """Return the columns of `to_pandas` as an Arrow table, with the subjects first.

        A column has numbers or booleans if all its values are such, and otherwise texts. It has
        lists if any of its cells is one.
        """
        import pyarrow as pa

        return pa.table({name: _array(cells) for name, cells in self._by_column(verdicts).items()})

    def _by_column(self, verdicts: bool) -> dict[str, list[object]]:
        predicates = [column["predicate"] for column in self.columns]
        sources = any("sources" in cell for row in self.rows for cell in row["cells"].values())

        def free(name: str) -> str:
            return free(name + "_") if name in predicates else name

        data: dict[str, list[object]] = {free("subject"): [row["subject"] for row in self.rows]}
        for name in predicates:
            cells = [row["cells"].get(name) for row in self.rows]
            data[name] = [cell["value"] if cell else None for cell in cells]
            if verdicts:
                data[free(f"{name}.verdict")] = [c["verdict"] if c else "none" for c in cells]
            if sources:
                data[free(f"{name}.sources")] = [c.get("sources", []) if c else [] for c in cells]
        return data


def _array(cells: list[object]) -> "pa.Array":
    import pyarrow as pa

    lists = [cell if isinstance(cell, list) else [cell] for cell in cells]
    kinds = {type(item) for items in lists for item in items if item is not None}
    kind = pa.bool_() if kinds == {bool} else pa.string()
    if kinds and kinds <= {int, float}:
        kind = pa.float64()

    def typed(item: object) -> object:
        if item is None or isinstance(item, str) or kind == pa.bool_():
            return item
        return json.dumps(item) if kind == pa.string() else float(cast(float, item))

    values = [[typed(item) for item in items] for items in lists]
    if not any(isinstance(cell, list) for cell in cells):
        return pa.array([items[0] for items in values], kind)
    return pa.array([None if items == [None] else items for items in values], pa.list_(kind))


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
                table = Table(header["columns"], rows, end["total"], cursor, notes, header["index"])
    if table is None:
        raise UnreachableError(f"the table from {node} broke off before its end")
    return table
