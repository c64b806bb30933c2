"""A DataFrame as an edition. The rules are in `stemectl import`, which gets it as a file."""

import json
import math
import os
import ssl
import subprocess
import tempfile
import uuid
import warnings
from collections.abc import Mapping, Sequence
from datetime import date, time, timedelta
from decimal import Decimal
from pathlib import Path, PurePath
from typing import TYPE_CHECKING, Any, TypedDict

from ._advice import SWITCHES, in_python_terms
from ._local import find_program
from ._normalize import zoned
from ._scalars import content, narrow_cells, printed, widened
from ._warnings import note_time
from .errors import EditionWarning, RefusedRowsError, StemeDBError

if TYPE_CHECKING:
    import pandas as pd

_REFUSED, _QUARANTINED = 6, 8  # exit codes of an import that went through


class EditionOptions(TypedDict, total=False):
    """The options of `import_dataframe`. The switches are the flags of `stemectl import`."""

    subject: str | Sequence[str]  # several are joined with "/"; by default the index
    columns: Sequence[str]  # those that give claims; by default all others
    source_class: str
    confidence: float
    timestamp: str | date
    mapping: Mapping[str, Any]  # further keys of a mapping file
    keyring: str | os.PathLike[str]
    dry_run: bool
    allow_removals: bool
    allow_earlier: bool
    ignore_quota: bool
    take_over: bool
    adopt: bool
    prune: bool


def import_dataframe(
    frame: pd.DataFrame,
    source: str,
    options: EditionOptions,
    node: Mapping[str, str],
    ca: str | ssl.SSLContext | None,
) -> dict[str, Any]:
    """Run stemectl with the variables in `node`, and return its report."""
    if unknown := options.keys() - EditionOptions.__optional_keys__:
        raise TypeError(f"unexpected keyword argument {min(unknown)!r}")
    zoned(options.get("timestamp"))
    columns = _columns(frame)
    mapping = _mapping(frame, columns, source, options)
    for key in ("timestamp_column", "valid_from_column", "valid_until_column"):
        for cell in columns.get(mapping.get(key, ""), ()):
            note_time(cell, mapping[key])

    command = [find_program("stemectl", "import_dataframe"), "import", "--edition", "-o", "json"]
    command += [f"--{name.replace('_', '-')}" for name in SWITCHES if options.get(name)]
    if "keyring" in options:
        command.append(f"--keyring={Path(options['keyring']).expanduser()}")
    with tempfile.TemporaryDirectory(prefix="stemedb-") as folder:
        rows, recipe, refused, authorities = (
            Path(folder, name) for name in ("dataframe.ndjson", "mapping", "refused", "ca.pem")
        )
        _write_rows(rows, columns, mapping)
        recipe.write_text(json.dumps(mapping, ensure_ascii=False, default=_plain), "utf-8")
        if isinstance(ca, ssl.SSLContext):
            trusted = map(ssl.DER_cert_to_PEM_cert, ca.get_ca_certs(binary_form=True))
            ca = str(authorities) if authorities.write_text("".join(trusted)) else None
        command.append(f"--ca={ca or ''}")  # if it is empty, STEMECTL_CA adds to the system's
        ended = subprocess.run(
            [*command, str(rows), f"--mapping={recipe}", f"--refused={refused}"],
            env={**os.environ, **node, "STEMECTL_CLIENT_FILE": ""},
            stdin=subprocess.DEVNULL,
            capture_output=True,
            encoding="utf-8",
            errors="replace",
            check=False,
        )
        if ended.returncode not in (0, _REFUSED, _QUARANTINED):
            raise _failure(ended)
        report: dict[str, Any] = json.loads(ended.stdout)
        report.pop("refused_file", None)
        report["refusals"] = _refusals(refused, frame)
    for key in report.keys() & {"understood", "notes"}:
        report[key] = [in_python_terms(line) for line in report[key]]
    _warn(report)
    if report["refused"]:
        raise _refused(report)
    return report


def _columns(frame: pd.DataFrame) -> dict[str, Any]:
    """The columns by name, after the levels of the index that have a name of their own."""
    names = [printed(label) for label in frame.columns]
    if frame.columns.nlevels > 1 or len(set(names)) < len(names):
        raise ValueError("each column needs one name of its own; rename or flatten them")
    levels = {
        printed(name): frame.index.get_level_values(at)
        for at, name in enumerate(frame.index.names)
        if name is not None
    }
    return levels | {name: frame.iloc[:, at] for at, name in enumerate(names)}


def _subject(frame: pd.DataFrame, columns: dict[str, Any]) -> list[str]:
    """The columns that name a row if the caller names none. An unnamed index is added to them."""
    index = frame.index
    if index.names == [None] and "subject" in columns:
        return ["subject"]
    if index.names == [None] and index.dtype.kind in "iu":
        raise ValueError("row numbers change between editions: name the column of ids in subject=")
    names = [
        f"$index{at}" if name is None else printed(name) for at, name in enumerate(index.names)
    ]
    for at, name in enumerate(names):
        columns.setdefault(name, index.get_level_values(at))
    return names


def _mapping(
    frame: pd.DataFrame, columns: dict[str, Any], source: str, options: EditionOptions
) -> dict[str, Any]:
    # In a DataFrame, a cell has its type and says itself whether it is missing.
    mapping: dict[str, Any] = {"source": source, "object_type": "auto", "missing": []}
    mapping["guessed"] = True  # so that the order of a list of numbers is not dropped unasked
    mapping |= {
        k: v for k, v in options.items() if k in ("source_class", "confidence", "timestamp")
    }
    mapping |= options.get("mapping", {})
    parts = _names(options.get("subject") or mapping.get("subject_column"))
    parts = parts or _subject(frame, columns)
    mapping["subject_column"] = "$subject" if len(parts) > 1 else parts[0]
    if len(parts) > 1:
        mapping["fields"] = {**mapping.get("fields", {}), "$subject": {"join": parts, "with": "/"}}
    if {"predicate", "value"} <= columns.keys() and not (
        "columns" in options or {"value_columns", "object_column"} & mapping.keys()
    ):  # as in from_dataframe
        mapping |= {"predicate_column": "predicate", "object_column": "value"}
    if "object_column" not in mapping:
        taken = {*parts, *(name for key, name in mapping.items() if key.endswith("_column"))}
        others = [name for name in columns if name not in taken]
        mapping.setdefault("value_columns", _names(options.get("columns", others)))
    _mark_sets(columns, mapping)
    return mapping


def _mark_sets(columns: dict[str, Any], mapping: dict[str, Any]) -> None:
    """Say which columns hold Python's sets, which have no order to ask about."""
    for name in mapping.get("value_columns") or [mapping.get("object_column")]:
        if name not in columns or columns[name].dtype.kind != "O":
            continue

        cells = columns[name]
        has_sets = any(isinstance(cell, set | frozenset) for cell in cells)
        if has_sets and not any(isinstance(cell, list | tuple) for cell in cells):
            given = mapping.get("columns", {})
            mapping["columns"] = {**given, name: {"ordered": False, **given.get(name, {})}}


def _names(given: object) -> list[str]:
    if given is None or isinstance(given, str | int):
        return [] if given is None else [printed(given)]
    return [printed(name) for name in given]  # type: ignore[attr-defined]


def _write_rows(path: Path, columns: dict[str, Any], mapping: dict[str, Any]) -> None:
    """Write a line for each row. Columns that the mapping cannot mean may hold anything."""
    named = json.dumps(mapping, default=str).casefold()
    cells = {}
    for name, column in columns.items():
        values = list(column)
        for at, cell in narrow_cells(column):
            values[at] = cell

        try:
            cells[name] = [_plain(cell) for cell in values]
        except TypeError as error:
            if json.dumps(name).casefold() in named:
                raise TypeError(f"column {name!r}: {error}") from None
    with path.open("w", encoding="ascii") as file:
        for row in zip(*cells.values(), strict=True):
            file.write(json.dumps(dict(zip(cells, row, strict=True))) + "\n")


def _plain(cell: Any) -> Any:
    """What JSON can say of a cell."""
    cell = widened(content(cell))
    if cell is None or isinstance(cell, str | int):
        return cell
    return _number(cell) if isinstance(cell, float | Decimal) else _other(cell)


def _number(cell: Any) -> int | float | str | None:
    number = float(str(cell))
    if math.isnan(number):
        return None
    if math.isinf(number) or (isinstance(cell, Decimal) and Decimal(repr(number)) != cell):
        return str(cell)
    # Integers are floats in a column with gaps, and the id 7 must not become 7.0.
    return int(number) if number.is_integer() and abs(number) < 2**53 else number


def _other(cell: Any) -> Any:
    import numpy as np
    import pandas as pd

    if isinstance(cell, Mapping):
        return {printed(key): _plain(value) for key, value in cell.items()}
    if isinstance(cell, list | tuple | np.ndarray):
        return [_plain(each) for each in cell]
    if isinstance(cell, set | frozenset):
        return sorted(map(_plain, cell), key=str)
    if pd.isna(cell) is True:
        return None
    if isinstance(cell, np.floating):
        return _number(cell)
    if isinstance(cell, timedelta | np.timedelta64):
        return f"{_number(pd.Timedelta(cell).total_seconds())} s"
    if isinstance(cell, date | np.datetime64):
        moment = cell if isinstance(cell, date) else pd.Timestamp(cell)
        return moment.isoformat().removesuffix("T00:00:00")
    if isinstance(cell, np.integer):
        return cell.item()
    if isinstance(cell, time | pd.Period | pd.Interval | uuid.UUID | PurePath):
        return str(cell)
    raise TypeError(f"{type(cell).__name__} is no value: convert it, or leave it out of columns=")


def _failure(ended: subprocess.CompletedProcess[str]) -> StemeDBError:
    problem = ("\n" + ended.stderr).rpartition("\nstemectl: ")[2].strip()
    return StemeDBError(
        in_python_terms(problem) or f"stemectl ended with status {ended.returncode}"
    )


def _refusals(path: Path, frame: pd.DataFrame) -> list[dict[str, Any]]:
    lines = path.read_bytes().splitlines() if path.exists() else []
    return [
        {
            "row": frame.index[each["refused_line"] - 1],
            "column": each["refused_column"],
            "reason": in_python_terms(each["refused_reason"]),
        }
        for each in map(json.loads, lines)
    ]


def _refused(report: dict[str, Any]) -> RefusedRowsError:
    first = [f"; row {r['row']}, {r['column']}: {r['reason']}" for r in report["refusals"][:3]]
    outcome = "this was a dry run" if report.get("dry_run") else "the rest is stored"
    notes = "".join(f"\nnote: {note}" for note in report.get("notes", [])[:3])
    return RefusedRowsError(
        f"rows and cells that are refused: {report['refused']}{''.join(first)}; {outcome}. "
        f"Correct them, or catch RefusedRowsError and read its report{notes}",
        report,
    )


def _warn(report: dict[str, Any]) -> None:
    """Say what was not stored as it stands: few read a report."""
    losses = [line for line in report["understood"] if line.startswith("warning: ")]
    if report["quarantined"]:
        losses.append(f"claims that wait for a review: {report['quarantined']}")
    for loss in losses:
        warnings.warn(loss.removeprefix("warning: "), EditionWarning, stacklevel=1)
