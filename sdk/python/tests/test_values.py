"""One table of Python's values, through the writer, queries and data frames."""

import enum
import os
import time
from collections.abc import Callable, Iterator
from datetime import UTC, date, datetime
from decimal import Decimal
from fractions import Fraction
from random import Random
from typing import Any, NamedTuple

import numpy as np
import pandas as pd
import pyarrow as pa
import pytest

from nodes import STEMECTL
from stemedb import Claim, Client, InvalidError, Key, Memory, from_dataframe, value_of


class Field(str, enum.Enum):  # noqa: UP042 - unlike a StrEnum, it prints as Field.PRICE
    PRICE = "price"


class Size(int, enum.Enum):
    LARGE = 3


class Rate(float, enum.Enum):
    HALF = 0.5


class Colour(enum.Enum):
    RED = "red"


class Secret(str):
    def __str__(self) -> str:
        return "***"


class Refused(NamedTuple):
    words: str  # of the error


class Case(NamedTuple):
    given: Any
    stored: object
    in_edition: object = None  # if that differs


LONG_ID = 7310554420917760013
LOSES = Refused(f"{LONG_ID}.* would lose digits")
CASES = [
    Case(Field.PRICE, "price"),
    Case(Secret("plain"), "plain"),
    Case(np.str_("Oslo"), "Oslo"),
    Case(Size.LARGE, 3.0),
    Case(Rate.HALF, 0.5),
    Case(Colour.RED, Refused("Colour")),
    Case(np.bool_(True), True),
    Case(np.int8(-7), -7.0),
    Case(np.float16(0.1), 0.1),
    Case(np.float32(19.99), 19.99),
    Case(np.float32(1e30), 1e30),
    Case(np.float64(0.1 + 0.2), 0.1 + 0.2),
    Case(np.timedelta64(5, "s"), Refused("(?i)timedelta"), "5 s"),
    Case(2**53, 2.0**53, str(2**53)),
    Case(2.0**70, 2.0**70),
    Case(LONG_ID, LOSES, str(LONG_ID)),
    Case(np.uint64(LONG_ID), LOSES, str(LONG_ID)),
    Case(Decimal(LONG_ID), LOSES, str(LONG_ID)),
    Case(Decimal(f"{LONG_ID}.00"), LOSES, f"{LONG_ID}.00"),
    Case(Decimal("19.990"), 19.99),
    Case(Decimal("6.02E23"), 6.02e23),
    Case(Decimal(1) / 3, 1 / 3, "0." + "3" * 28),
    Case(Fraction(LONG_ID), LOSES, Refused("Fraction")),
    Case(Fraction(1, 3), 1 / 3, Refused("Fraction")),
    Case(date(2024, 3, 1), "2024-03-01"),
    Case(b"bytes", Refused("bytes")),
]


@pytest.fixture(autouse=True)
def _programs(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("PATH", f"{STEMECTL.parent}:{os.environ['PATH']}")


@pytest.mark.parametrize("way", ["writer", "frame", "frame of objects", "edition"])
@pytest.mark.parametrize("case", CASES, ids=lambda case: repr(case.given))
def test_a_value_is_read_back_or_refused(
    db: Client, key: Key, name: str, case: Case, way: str
) -> None:
    column = pd.Series([case.given], dtype=object if way == "frame of objects" else None)
    frame = pd.DataFrame({"subject": [name], "p": column})
    wanted = case.in_edition if way == "edition" and case.in_edition else case.stored

    def write() -> None:
        if way == "writer":
            db.writer(name, key=key).set(name, "p", case.given)
        elif way == "edition":
            db.import_dataframe(frame, name)
        else:
            db.assert_batch(from_dataframe(frame, key, source=name))

    if isinstance(wanted, Refused):
        with pytest.raises(TypeError if way == "edition" else InvalidError, match=wanted.words):
            write()
        assert not list(db.claims(name))
    else:
        write()
        (stored,) = (value_of(each["object"]) for each in db.claims(name))
        assert (stored, type(stored)) == (wanted, type(wanted))


@pytest.mark.parametrize("case", CASES[:3], ids=lambda case: repr(case.given))
def test_a_name_is_sent_by_its_content(db: Client, key: Key, name: str, case: Case) -> None:
    given, meant = case.given, str(case.stored)
    subjects = [name + way for way in ("writer", "wide", "long", "edition")]
    wide = pd.DataFrame({"subject": [subjects[1]], given: [20]})
    long = pd.DataFrame({"subject": [subjects[2]], "predicate": [given], "value": [20]})
    db.writer(given, key=key).set(subjects[0], given, 20)
    db.assert_batch(from_dataframe(wide, key, source=given))
    db.assert_batch(from_dataframe(long, key, source=given))
    db.import_dataframe(wide.assign(subject=subjects[3]), name, columns=[given])

    for subject in subjects:
        assert db.answer(subject, given)["text"] == db.answer(subject, meant)["text"] == "20"
    assert len(db.query(name + "*", given, source=given)["assertions"]) == 3
    assert len(db.table(subject=name, show=[given]).to_pandas()[meant]) == 4
    assert Claim(given, given, 1, "list").subject == meant


def test_a_memory_takes_names_by_their_content(url: str, key: Key, name: str) -> None:
    memory = Memory(url, scope=name, key=key)
    memory.remember(Field.PRICE, Field.PRICE, 20, Field.PRICE)
    (fact,) = memory.recall(Field.PRICE, source=Field.PRICE)
    assert str(fact).startswith("price price = 20")


def test_other_parameters(db: Client, key: Key, name: str) -> None:
    db.writer(name, key=key).set(name, "ports", [1, 2, 3, 4])
    options: list[Any] = [{"limit": Size.LARGE}, {"limit": np.int8(3), "aliases": np.bool_(False)}]
    for each in options:
        assert len(db.query(name, min_confidence=Rate.HALF, **each)["assertions"]) == 3

    plain: Any = Colour.RED
    assert db.answer(name, plain)["predicate"] == "Colour.RED"  # as data frames store it


@pytest.mark.parametrize(
    "column",
    [
        pd.Series([19.99, None], dtype="float32"),
        pd.Series([19.99, None], dtype="Float32"),
        pd.Series([19.99, None], dtype="float32[pyarrow]"),
        pd.Series([19.99, None], dtype="float32").astype("category"),
        pd.Series([[19.99], None], dtype=pd.ArrowDtype(pa.list_(pa.float32()))),
        pd.Series([np.array([19.99], dtype="float32"), None]),
    ],
    ids=lambda column: str(column.dtype),
)
def test_a_narrow_float_prints_only_as_a_value(key: Key, column: pd.Series[Any]) -> None:
    sure = np.float32(0.9)
    wide = pd.DataFrame({"subject": ["a", "b"], "price": column, "confidence": sure})
    long = wide.rename(columns={"price": "value"}).assign(predicate="price")
    wanted = Claim("a", "price", 19.99, "list", confidence=float(sure), timestamp=5)
    for frame in wide, long:
        assert from_dataframe(frame, key, source="list", timestamp=5) == [wanted]


def test_no_whole_number_is_stored_as_another() -> None:
    random, outcomes = Random(1), set()
    for _ in range(2000):
        whole = random.randrange(-(10**19), 10**19) // 10 ** random.randrange(6)
        whole *= 10 ** random.randrange(8)
        kinds: list[Any] = [Decimal(whole), Fraction(whole)]
        kept = Decimal(repr(float(whole))) == whole
        outcomes.add(kept)
        for number in kinds:
            if kept:
                assert Claim("s", "p", number, "list").value == float(whole)
            else:
                with pytest.raises(InvalidError, match="would lose digits"):
                    Claim("s", "p", number, "list")
    assert outcomes == {True, False}


@pytest.fixture
def set_zone() -> Iterator[Callable[[str], None]]:
    with pytest.MonkeyPatch.context() as patch:

        def set_zone(zone: str) -> None:
            patch.setattr("stemedb._warnings._FIRST_NAIVE_TIME", {})
            patch.setenv("TZ", zone)
            time.tzset()

        yield set_zone
    time.tzset()


TIME_USES: dict[str, Callable[[Client, Key, str, Any], object]] = {
    "value": lambda db, key, s, t: db.writer(s, key=key).set(s, "due", t, timestamp=5)["hash"],
    "frame": lambda db, key, s, t: from_dataframe(
        pd.DataFrame({"subject": [s], "p": [1], "timestamp": [t]}), key, source=s
    ),
    "period in a frame": lambda db, key, s, t: [
        each.to_json()["source_metadata"]["valid_from"][:19]
        for each in from_dataframe(
            pd.DataFrame({"subject": [s], "p": [1], "valid_from": [t]}), key, source=s
        )
    ],
}


TIMESTAMPS: dict[str, Callable[[Client, Key, str, Any], object]] = {
    "set": lambda db, key, s, t: db.writer(s, key=key).set(s, "p", 1, timestamp=t)["hash"],
    "claim": lambda db, key, s, t: Claim(s, "p", 1, s, timestamp=t),
    "period": lambda db, key, s, t: db.writer(s, key=key).set(s, "p", 1, valid_from=t)["counts"],
    "claim's period": lambda db, key, s, t: Claim(s, "p", 1, s, valid_until=t).value,
    "as_of": lambda db, key, s, t: db.answer(s, "p", as_of=t)["text"],
    "known_at": lambda db, key, s, t: db.answer(s, "p", known_at=t)["text"],
    "default of a frame": lambda db, key, s, t: from_dataframe(
        pd.DataFrame({"subject": [s], "p": [1]}), key, source=s, timestamp=t
    ),
}


@pytest.mark.parametrize("use", TIMESTAMPS)
def test_a_timestamp_needs_a_zone_unless_the_machine_is_in_utc(
    db: Client, key: Key, name: str, set_zone: Callable[[str], None], use: str
) -> None:
    naive = datetime(2024, 3, 1, 10)
    set_zone("UTC0")
    in_utc = TIMESTAMPS[use](db, key, name, naive)

    for zone in "PST8", "JST-9", "GMT0BST":
        set_zone(zone)
        assert TIMESTAMPS[use](db, key, name, naive.replace(tzinfo=UTC)) == in_utc
        with pytest.raises(InvalidError, match="no time zone"):
            TIMESTAMPS[use](db, key, name, naive)


@pytest.mark.parametrize("use", TIME_USES)
@pytest.mark.parametrize(("zone", "warnings"), [("UTC0", 0), ("PST8", 1), ("GMT0BST", 1)])
def test_a_time_without_a_zone_is_utc_and_is_remarked_once(
    db: Client,
    key: Key,
    name: str,
    set_zone: Callable[[str], None],
    caplog: pytest.LogCaptureFixture,
    use: str,
    zone: str,
    warnings: int,
) -> None:
    set_zone(zone)
    naive = datetime(2024, 3, 1, 10)
    in_utc = TIME_USES[use](db, key, name, naive.replace(tzinfo=UTC))
    assert not caplog.records

    for _ in range(2):
        assert TIME_USES[use](db, key, name, naive) == in_utc
    assert [(each.name, "no time zone" in each.message) for each in caplog.records] == [
        ("stemedb", True)
    ] * warnings


def test_a_text_is_a_year_or_a_day_and_a_number_is_seconds(db: Client, key: Key, name: str) -> None:
    survey = db.writer(name, key=key)
    for height, measured in (85, 2000), (90, "2020"), (95, "2024-07-01"), (99, "2025"):
        survey.set(name, "height", height, timestamp=measured)

    times: dict[int | str, str] = {"2024": "95", "20240630": "90", 2024: "85", 20240630: "85"}
    assert {at: db.answer(name, "height", as_of=at)["text"] for at in times} == times
