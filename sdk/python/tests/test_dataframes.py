"""pandas in and out."""

import pandas as pd
import pytest

from stemedb import Claim, Client, InvalidError, Key, Reference, Value, from_dataframe, to_dataframe


def test_a_wide_table_with_gaps(key: Key) -> None:
    columns = {
        "id": [7, 8],
        "seats": pd.array([None, 0], dtype="Int64"),
        "open": [True, False],
        "built": pd.to_datetime(["2020-03-01", ""]),
        "source": [None, "visit"],
        "timestamp": [None, 9],
    }
    assert from_dataframe(pd.DataFrame(columns), key, subject="id", source="list", timestamp=5) == [
        Claim("7", "open", True, "list", timestamp=5),
        Claim("7", "built", "2020-03-01", "list", timestamp=5),
        Claim("8", "seats", 0, "visit", timestamp=9),
        Claim("8", "open", False, "visit", timestamp=9),
    ]


def test_round_trip(db: Client, key: Key, name: str) -> None:
    values: list[Value] = [1.5, True, "Oslo", Reference("Oslo")]
    claims = {Claim(name, "p", v, repr(v), denies=v is True).sign(key) for v in values}
    db.assert_batch(claims)
    assert set(from_dataframe(to_dataframe(db.claims(name)), key)) == claims
    assert from_dataframe(to_dataframe([]), key) == []


def test_a_list_in_a_cell(db: Client, key: Key, name: str) -> None:
    frame = pd.DataFrame({"subject": [name, "other"], "colours": [["red", "teal"], []]})
    db.assert_batch(from_dataframe(frame, key, source="catalogue"))
    assert {each["text"] for each in db.answer(name, "colours")["shown"]} == {"red", "teal"}


def test_an_error_names_its_row(key: Key) -> None:
    with pytest.raises(InvalidError, match="subject: row 1"):
        from_dataframe(pd.DataFrame({"subject": ["a", None], "p": [1, 2]}), key, source="list")


def test_resolved_table(db: Client, key: Key, name: str) -> None:
    stated = [("a", "depth", 3), ("b", "depth", 9), ("b", "berths", 2), ("c", "depth", 1)]
    db.assert_batch([Claim(name + s, p, v, "chart").sign(key) for s, p, v in stated])
    table = db.table("depth>2", subject=name, sort="-depth", sources=True)
    frame = table.to_pandas(verdicts=True)
    assert (table.total, list(frame.index)) == (2, [name + "b", name + "a"])
    assert list(frame["depth"]) == [9, 3]
    assert list(frame["berths.verdict"]) == ["single_source", "none"]
    assert [len(names) for names in frame["berths.sources"]] == [1, 0]
    page = db.table(subject=name, show=["depth", "berths"], limit=1)
    assert (page.total, page.next_cursor) == (3, "1")
    assert list(page.to_pandas().columns) == ["depth", "berths"]
