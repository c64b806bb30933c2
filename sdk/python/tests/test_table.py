"""The resolved table as Arrow and as files, and the manual's recipes for databases."""

import re
import shlex
import sqlite3
from contextlib import closing
from datetime import date
from pathlib import Path

import duckdb
import pandas as pd
import pyarrow as pa
import pytest

from nodes import STEMECTL, run
from stemedb import Claim, Client, InvalidError, Key, StemeDBError, Value, from_dataframe

MANUAL = Path(__file__).parents[3] / "docs/use/export.md"


def test_arrow_columns_have_one_type(db: Client, key: Key, name: str) -> None:
    frame = pd.DataFrame(
        {
            "subject": [name + "a", name + "b"],
            "depth": [3, 2e18],
            "goods": [["salt", "tin"], ["wool"]],
            "lit": [True, None],
            "quay": [7, "north"],
        }
    )
    db.assert_batch(from_dataframe(frame, key, source="chart"))
    table = db.table(subject=name).to_arrow()
    types = ["string", "double", "list<item: string>", "bool", "string"]
    assert [str(each) for each in table.schema.types] == types
    assert table.to_pylist()[1] == {
        "subject": name + "b",
        "depth": 2e18,
        "goods": ["wool"],
        "lit": None,
        "quay": "north",
    }
    assert table["quay"].to_pylist() == ["7", "north"]
    assert db.table(subject=name + "z").to_arrow(verdicts=True).num_rows == 0
    assert db.verdicts(name)["counts"]["single_source"] == 7


def test_duckdb_recipe(
    db: Client, key: Key, name: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    stated: list[tuple[str, str, Value, str]] = [
        ("a", "country", "NO", "atlas"),
        ("a", "elevation", 100, "atlas"),
        ("a", "elevation", 100, "survey"),
        ("b", "country", "NO", "atlas"),
        ("b", "elevation", 20, "atlas"),
        ("c", "country", "PE", "atlas"),
        ("c", "elevation", 3300, "atlas"),
    ]
    db.assert_batch([Claim(name + s, p, v, source).sign(key) for s, p, v, source in stated])
    monkeypatch.chdir(tmp_path)
    db.save_table("airports.parquet", subject=name, verdicts=True)
    Path("countries.csv").write_text("code,name\nNO,Norway\nPE,Peru\n")
    (recipe,) = re.findall(r"```sql\n(.*?)```", MANUAL.read_text(), re.DOTALL)
    assert duckdb.connect().sql(recipe).fetchall() == [("Peru", 1, 3300, 0), ("Norway", 2, 100, 1)]
    with pytest.raises(InvalidError, match="must end in"):
        db.save_table("airports.pdf")


@pytest.fixture
def ports(db: Client, key: Key, name: str) -> list[str]:
    """State an untidy table, and return its columns. The first six are described."""
    cells: dict[str, list[object]] = {
        "number": [4.5, "not sounded", None],
        "integer": ["1,200", 2.5, -3],
        "boolean": ["yes", False, None],
        "date": ["5 March 1524", "1950", None],
        "text": [41, ["Norton", "Sutton"], "=1+1"],
        "many": [[1, 2], 3, None],
        "mixed": [1e-7, True, "north"],
        "listed": ["2024-03-05", ["1999-01-01", "2000-01-01"], None],
        "day": ["2024-03-05", None, None],
        "plain": [1, 2e18, None],
        "whole": [1, -2, 2e18],
    }
    for kind in ("number", "integer", "boolean", "date", "text"):
        db.describe_predicate(name + kind, type=kind)
    db.describe_predicate(name + "many", type="integer", values="many")
    frame = pd.DataFrame({name + column: values for column, values in cells.items()}, dtype=object)
    frame["subject"] = [name + row for row in "abc"]
    db.assert_batch(from_dataframe(frame, key, source="chart"))
    return [name + column for column in cells]


def test_arrow_and_parquet_keep_to_the_described_types(
    db: Client, name: str, ports: list[str], tmp_path: Path
) -> None:
    read = db.table(subject=name, show=ports, sources=True)
    with pytest.raises(StemeDBError, match=r"does not fit.*CSV"):
        read.to_arrow()
    table = read.to_arrow(verdicts=True, strict=False)
    assert [str(table[column].type) for column in ports] == [
        *("double", "int64", "bool", "date32[day]", "string", "list<item: int64>"),
        *("string", "list<item: date32[day]>", "date32[day]", "double", "double"),
    ]
    assert [table[column].to_pylist() for column in ports[:7]] == [
        [4.5, None, None],
        [1200, None, -3],
        [True, False, None],
        [date(1524, 3, 5), None, None],
        ["41", "Norton; Sutton", "=1+1"],
        [[1, 2], [3], None],
        ["0.0000001", "true", "north"],
    ]
    path = tmp_path / "ports.parquet"
    with pytest.raises(StemeDBError, match=r"does not fit.*CSV"):
        db.save_table(path, subject=name, show=ports)
    db.save_table(path, subject=name, show=ports, sources=True, verdicts=True, strict=False)
    assert pa.table(duckdb.read_parquet(str(path))).to_pylist() == table.to_pylist()

    nothing = f"{ports[0]}>100"
    empty = db.table(nothing, subject=name, show=ports, sources=True).to_arrow(verdicts=True)
    assert (empty.num_rows, empty.schema) == (0, table.schema)
    types = duckdb.read_parquet(str(path)).types
    db.save_table(path, nothing, subject=name, show=ports, sources=True, verdicts=True)
    assert duckdb.read_parquet(str(path)).types == types

    with pytest.raises(StemeDBError, match="does not fit"):
        db.table(subject=name, strict=True)
    with pytest.raises(StemeDBError, match="does not fit"):
        db.save_table(path, subject=name, strict=True)


def test_dates_with_times_become_timestamps(
    db: Client, key: Key, name: str, tmp_path: Path
) -> None:
    db.describe_predicate(name + "sailed", type="date")
    stated = {"a": "2024-03-05", "b": "2024-03-05T23:30:00-02:00"}
    db.assert_batch(
        [Claim(name + s, name + "sailed", v, "log").sign(key) for s, v in stated.items()]
    )

    want = [pd.Timestamp("2024-03-05T00:00Z"), pd.Timestamp("2024-03-06T01:30Z")]
    table = db.table(subject=name)
    assert list(table.to_pandas()[name + "sailed"]) == want
    assert list(table.to_arrow().to_pandas()[name + "sailed"]) == want
    db.save_table(tmp_path / "log.parquet", subject=name)
    assert list(pd.read_parquet(tmp_path / "log.parquet")[name + "sailed"]) == want


def test_a_dataframe_can_be_saved(db: Client, name: str, ports: list[str], tmp_path: Path) -> None:
    frame = db.table(subject=name, show=ports, sources=True, strict=False).to_pandas()
    types = ["float64", "Int64", "boolean", "datetime64[s]", "string", "object"]
    assert [str(frame[column].dtype) for column in ports[:6]] == types
    assert [str(frame[column].dtype) for column in ports[-2:]] == ["float64", "int64"]
    empty = db.table(f"{ports[0]}>100", subject=name, show=ports, sources=True).to_pandas()
    assert empty.dtypes.equals(frame.dtypes)
    frame.to_parquet(tmp_path / "ports.parquet")
    with closing(sqlite3.connect(":memory:")) as sqlite:
        frame[ports].to_sql("ports", sqlite)
        frame.to_sql("with_sources", sqlite)
        first = sqlite.execute("SELECT * FROM ports").fetchone()
    assert first[1:7] == (4.5, 1200, 1, "1524-03-05 00:00:00", "41", "[1, 2]")


def test_a_described_column_needs_no_values(db: Client, key: Key, name: str) -> None:
    db.describe_predicate(name + "unused", type="date")
    db.assert_batch([Claim(name, name + "used", 1, "directory").sign(key)])
    table = db.table(f"{name}used>0")
    assert name + "unused" not in [column["predicate"] for column in table.columns]
    assert str(table.to_pandas()[name + "unused"].dtype) == "datetime64[s]"


def test_exact_csv(db: Client, key: Key, name: str, tmp_path: Path) -> None:
    db.assert_batch([Claim(name, "dial", "+1-555", "directory").sign(key)])
    path = tmp_path / "dial.csv"
    with pytest.warns(UserWarning, match="apostrophe"):
        db.save_table(path, subject=name)
    db.save_table(path, subject=name, exact_csv=True)
    assert path.read_text() == f"subject,dial\n{name},+1-555\n"


def test_a_job_reaches_sqlite_and_duckdb(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    section = MANUAL.read_text().split("### Load the table into SQLite or DuckDB")[1]
    job, commands = re.findall(r"```\w+\n(.*?)```", section, re.DOTALL)[:2]
    mapping = "{subject_column: code, value_columns: [name, population, area]}"
    Path("job.yaml").write_text(f"sources: {{atlas: {{file: a.csv, mapping: {mapping}}}}}\n{job}")
    Path("a.csv").write_text('code,name,population,area\nAQ,"It\'s\ncold",,14\nNA,-1,2500000,\n')
    run(STEMECTL, "load", "job.yaml", "--data-dir", "data")
    into_sqlite, into_duckdb = (shlex.split(line)[-1] for line in commands.splitlines())
    want = "[('AQ', 14.0, \"It's\\ncold\", None), ('NA', None, '-1', 2500000)]"
    with closing(sqlite3.connect(":memory:")) as sqlite, duckdb.connect() as duck:
        for _week in range(2):
            sqlite.executescript(Path(into_sqlite.removeprefix(".read ")).read_text())
            duck.execute(into_duckdb)
        assert repr(sqlite.execute("SELECT * FROM countries").fetchall()) == want
        assert repr(duck.execute("SELECT * FROM countries").fetchall()) == want
