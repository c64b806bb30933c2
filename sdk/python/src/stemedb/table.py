"""The resolved table, with a row for each entity and a column for each predicate."""

import json
from dataclasses import dataclass
from typing import TYPE_CHECKING

from ._io import Reply
from .errors import StemeDBError, UnreachableError
from .types import TableColumn, TableHeader, TableLine, TableRow

if TYPE_CHECKING:
    import pandas as pd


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

        predicates = [column["predicate"] for column in self.columns]
        sources = any("sources" in cell for row in self.rows for cell in row["cells"].values())
        data: dict[str, list[object]] = {}

        def free(name: str) -> str:
            return free(name + "_") if name in predicates else name

        for name in predicates:
            cells = [row["cells"].get(name) for row in self.rows]
            data[name] = [cell["value"] if cell else None for cell in cells]
            if verdicts:
                data[free(f"{name}.verdict")] = [c["verdict"] if c else "none" for c in cells]
            if sources:
                data[free(f"{name}.sources")] = [c.get("sources", []) if c else [] for c in cells]
        subjects = pd.Index([row["subject"] for row in self.rows], name=free("subject"))
        return pd.DataFrame(data, index=subjects)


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
