"""The resolved table as Arrow and as files, and the manual's recipe for DuckDB."""

import re
from pathlib import Path

import duckdb
import pandas as pd
import pytest

from stemedb import Claim, Client, InvalidError, Key, Value, from_dataframe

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
