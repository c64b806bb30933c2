"""A DataFrame as an edition."""

import asyncio
import os
from datetime import date
from decimal import Decimal
from pathlib import Path
from typing import Any

import numpy as np
import pandas as pd
import pytest

from nodes import STEMECTL
from stemedb import AsyncClient, Client, RefusedRowsError, StemeDBError, value_of

pytestmark = pytest.mark.filterwarnings("error::stemedb.EditionWarning")


@pytest.fixture(autouse=True)
def _programs(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("PATH", f"{STEMECTL.parent}:{os.environ['PATH']}")
    monkeypatch.setenv("STEMEDB_URL", "no node")
    monkeypatch.setenv("STEMEDB_API_KEY", "")
    monkeypatch.setenv("STEMECTL_CLIENT_FILE", "no file")


def stored(db: Client, subject: str) -> dict[str, Any]:
    return {each["predicate"]: value_of(each["object"]) for each in db.claims(subject)}


def test_removed_rows_go(db: Client, name: str) -> None:
    first = pd.DataFrame({"id": [name + each for each in "abc"], "depth": [1, 2, 3]})
    assert db.import_dataframe(first, name, subject="id")["edition"]["added"] == 3
    second = first.set_index("id").iloc[:2].assign(depth=[1.0, 2.5])
    assert db.import_dataframe(second, name, dry_run=True)["edition"]["removed"] == 1
    assert stored(db, name + "c") == {"depth": 3}
    edition = db.import_dataframe(second, name)["edition"]
    assert [edition[key] for key in ("changed", "removed", "unchanged")] == [1, 1, 1]
    assert stored(db, name + "c") == {}
    assert db.import_dataframe(second, name)["edition"]["editions"] == 0
    assert db.import_dataframe(second.rename_axis(None), name)["edition"]["unchanged"] == 2
    with pytest.raises(StemeDBError, match=r"nothing was stored.*allow_removals=True"):
        db.import_dataframe(second.iloc[:0], name)
    assert db.import_dataframe(second.iloc[:0], name, allow_removals=True)["edition"]["removed"]


def test_the_order_of_numbers_is_asked_about(db: Client, name: str) -> None:
    frame = pd.DataFrame({"subject": [name], "spot": [[59.9, 10.7]], "sizes": [{41, 40}]})
    with pytest.raises(StemeDBError, match="spot has numbers, whose order may matter"):
        db.import_dataframe(frame, name)

    report = db.import_dataframe(frame, name, mapping={"columns": {"spot": {"ordered": True}}})
    assert report["claims"] == 3
    assert stored(db, name)["spot"] == "[59.9, 10.7]"


def test_cells_keep_their_types(db: Client, name: str) -> None:
    columns: dict[str, tuple[Any, Any]] = {
        "count": (pd.array([0, None], dtype="Int64"), 0),
        "narrow": (np.array([0.1, np.nan], dtype="float32"), 0.1),
        "masked": (pd.array([0.1, None], dtype="Float32"), 0.1),
        "sum": ([0.1 + 0.2, None], 0.1 + 0.2),
        "long": (pd.array([2**63 - 1, None], dtype="Int64"), str(2**63 - 1)),
        "price": ([Decimal("1.10"), None], 1.1),
        "open": (pd.array([False, None], dtype="boolean"), False),
        "zip.code": (["007", None], "007"),
        "country": (pd.Categorical(["NA", None]), "NA"),
        "città 🙂": (["a\nb 🙂", pd.NA], "a\nb 🙂"),
        "built": (pd.to_datetime(["2020-03-01", ""]), "2020-03-01"),
        "day": ([date(1890, 3, 1), None], "1890-03-01"),
        "seen": (pd.to_datetime(["2020-03-01T08:30Z", ""]), "2020-03-01T08:30:00+00:00"),
        "took": (pd.to_timedelta(["90s", ""]), "90 s"),
        "quarter": (pd.PeriodIndex(["2025Q4", None], freq="Q"), "2025Q4"),
        "position": ([np.array([52.5, 13.4]), None], "[52.5, 13.4]"),
    }
    frame = pd.DataFrame({label: cells for label, (cells, _) in columns.items()})
    frame.index = pd.MultiIndex.from_tuples([(name, 7.0), (name, 8.0)], names=["site", None])
    db.import_dataframe(frame, name, mapping={"columns": {"position": {"ordered": True}}})
    got = stored(db, name + "/7")
    assert got == {label: value for label, (_, value) in columns.items()}
    assert got["open"] is False
    assert stored(db, name + "/8") == {}


def test_a_long_table(db: Client, name: str) -> None:
    frame = pd.DataFrame({"subject": name, "predicate": ["depth", "pump"], "value": [4, "hand"]})
    db.import_dataframe(frame, name)
    assert stored(db, name) == {"depth": 4, "pump": "hand"}


def test_refusals_raise(db: Client, name: str) -> None:
    cells = {"id": [name, None], "tags": ["c", "d"], "raw": [b"", b""]}
    frame = pd.DataFrame(cells, index=[10, 30])
    with pytest.raises(RefusedRowsError, match="refused: 1; row 30, id") as caught:
        db.import_dataframe(frame, name, subject="id", columns=["tags"])
    refusals = caught.value.report["refusals"]
    assert [(each["row"], each["column"]) for each in refusals] == [(30, "id")]
    assert stored(db, name) == {"tags": "c"}


def test_an_ambiguous_frame_stores_nothing(db: Client, name: str) -> None:
    frame = pd.DataFrame({"subject": [name, name], "depth": [4, 5]})
    with pytest.raises(StemeDBError, match='"keep_last": True'):
        db.import_dataframe(frame, name)
    assert stored(db, name) == {}

    db.import_dataframe(frame, name, mapping={"keep_last": True})
    assert db.answer(name, "depth")["text"] == "5"


@pytest.mark.parametrize(
    ("frame", "options", "error"),
    [
        (pd.DataFrame({"a": [1]}), {}, "row numbers change"),
        (pd.DataFrame([[1, 2]], columns=["a", "a"]), {"subject": "a"}, "one name of its own"),
        (pd.DataFrame({"subject": ["a"], "raw": [b"x"]}), {}, "column 'raw': bytes is no value"),
        (pd.DataFrame({"subject": ["a"], "b": [1]}), {"colums": ["b"]}, "'colums'"),
        (pd.DataFrame({"a": ["a"], "b": [1]}), {"subject": "id"}, 'no column "?id'),
    ],
)
def test_faults(db: Client, frame: pd.DataFrame, options: dict[str, Any], error: str) -> None:
    with pytest.raises((ValueError, TypeError, StemeDBError), match=error):
        db.import_dataframe(frame, "faulty", **options)


def test_a_private_folder_and_an_api_key(tmp_path: Path, secured: tuple[str, str]) -> None:
    frame = pd.DataFrame({"subject": ["Kiln"], "peak": [900]})

    async def load(db: AsyncClient) -> None:
        async with db:
            await db.import_dataframe(frame, "log", timestamp=date(2024, 1, 2), confidence=0.5)
            (claim,) = [each async for each in db.claims("Kiln", source="log")]
            assert (claim["timestamp"], claim["confidence"]) == (1704153600, 0.5)

    asyncio.run(load(AsyncClient(path=tmp_path / "db")))
    asyncio.run(load(AsyncClient(secured[0], api_key=secured[1])))
