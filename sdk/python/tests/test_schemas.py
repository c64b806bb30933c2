"""Changing one part of a schema, and the warnings about overrides."""

import asyncio
import os
from pathlib import Path
from typing import Any

import pandas as pd
import pytest

from nodes import STEMECTL
from stemedb import AsyncClient, Client, EditionWarning, Key


def known(db: Client, name: str) -> Any:
    return db.request("GET", "/v1/predicates", name=name)["predicates"][0]


def test_set_rules_keeps_the_rest(db: Client, name: str, caplog: pytest.LogCaptureFixture) -> None:
    db.describe_predicate(name, type="number", unit="kg", aliases=[name + "2"], lens="recency")
    before = known(db, name)["description"]

    db.set_rules(name + "2", prefer=("a", "b"))
    assert known(db, name)["description"] == before | {"prefer": ["a", "b"]}

    db.set_rules(name, prefer="staff")
    db.set_rules(name, lens="")
    del before["lens"]
    assert known(db, name)["description"] == before | {"prefer": ["staff"]}

    db.set_rules(name, prefer=[])
    assert known(db, name)["description"] == before
    assert not caplog.messages


def test_set_rules_moves_no_name(db: Client, name: str) -> None:
    hue, tint, colour, shade, tone = (name + each for each in ("1", "2", "3", "4", "5"))
    db.describe_predicate(hue, aliases=[tint])
    db.describe_predicate(colour, aliases=[hue, tone])
    db.describe_predicate(shade, aliases=[tone])

    db.set_rules(tint, prefer=["staff"])
    assert known(db, colour)["written"]["aliases"] == [hue]
    assert known(db, tint)["description"]["prefer"] == ["staff"]
    assert known(db, tone)["description"]["name"] == shade


def test_set_rules_keeps_the_many_values_of_a_constraint(db: Client) -> None:
    db.set_rules("requires", lens="")
    assert known(db, "requires")["description"]["values"] == "many"
    db.describe_predicate("requires", removed=True)


def test_set_rules_can_be_awaited(db: Client, url: str, name: str) -> None:
    async def prefer() -> None:
        async with AsyncClient(url) as client:
            await client.set_rules(name, prefer=["staff"])

    asyncio.run(prefer())
    assert known(db, name)["description"] == {"name": name, "values": "one", "prefer": ["staff"]}


def test_what_a_schema_drops_or_copies_is_logged(
    db: Client, name: str, caplog: pytest.LogCaptureFixture
) -> None:
    db.describe_predicate(name, type="number", unit="kg")
    db.describe_predicate(name, prefer=["staff"])
    db.describe_predicate(name + "2", aliases=[name])
    dropped, copied = caplog.messages
    assert "loses the type number and the unit kg" in dropped
    assert 'standing rules: prefer "staff"' in copied


def test_a_sheet_under_the_source_of_a_form_warns(
    db: Client,
    key: Key,
    name: str,
    tmp_path: Path,
    caplog: pytest.LogCaptureFixture,
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setenv("PATH", f"{STEMECTL.parent}:{os.environ['PATH']}")
    db.set_rules(name, prefer=[name])
    form = db.writer(name, source_class="Observational", key=key)
    assert "warnings" not in form.set(name + "/kettle", name, 45)

    sheet = pd.DataFrame({"subject": [name + "/toaster"], name: [9]})
    for dry_run in True, False:
        with pytest.warns(EditionWarning, match="leaves 1 claim by other signing keys"):
            db.import_dataframe(sheet, name, dry_run=dry_run, keyring=tmp_path)

    for price in 40, 35:
        (warning,) = form.set(name + "/kettle", name, price)["warnings"]
        assert "another key signs" in warning["message"]
    assert len(caplog.messages) == 1
