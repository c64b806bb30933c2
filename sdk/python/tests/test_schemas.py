"""Changing one part of a schema, and the warnings about overrides."""

import asyncio
import os
from pathlib import Path
from typing import Any

import pandas as pd
import pytest

from nodes import STEMECTL
from stemedb import AsyncClient, Client, Key, StemeDBError, source_hash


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


def test_a_change_touches_only_what_it_names(db: Client, name: str) -> None:
    db.describe_predicate(name, type="number", unit="kg", values="many", tolerance="1")
    db.describe_predicate(name + "2", aliases=[name])
    db.describe_predicate(name, tolerance=None, allow="0 to 9")

    schema = {"type": "number", "unit": "kg", "values": "many", "allow": ["0 to 9"]}
    assert known(db, name)["description"] == {"name": name + "2", "aliases": [name], **schema}


def test_set_refuses_a_misfit(db: Client, key: Key, name: str) -> None:
    db.describe_predicate(name, type="integer", values="many", allow=[1, 2, 3])
    writer = db.writer(name, key=key)
    writer.set(name, name, 1)

    with pytest.raises(StemeDBError, match="not among the allowed values"):
        writer.set(name, name, [2, 4])
    assert db.answer(name, name)["text"] == "1"


def test_a_source_is_given_by_its_name_or_hash(db: Client, key: Key, name: str) -> None:
    like_a_hash = source_hash(name + "x")[:8]
    for source in name + " a/b", like_a_hash:
        db.writer(source, key=key).set(name, name, 1)
        for given in source, source_hash(source), source_hash(source)[:10]:
            assert db.retract_source(given, "forged")["hash"] == source_hash(source)
            db.reinstate_source(given, "genuine")
            assert db.impact(given)["questions"][0]["subject"] == name

    with pytest.raises(StemeDBError, match="not_found"):
        db.retract_source(name + " a typing error", "forged")


def test_a_sheet_and_a_form_cannot_share_a_preferred_source(
    db: Client,
    key: Key,
    name: str,
    tmp_path: Path,
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setenv("PATH", f"{STEMECTL.parent}:{os.environ['PATH']}")
    db.set_rules(name, prefer=[name])
    form = db.writer(name, source_class="Observational", key=key)
    assert "warnings" not in form.set(name + "/kettle", name, 45)

    sheet = pd.DataFrame({"subject": [name + "/toaster"], name: [9]})
    for dry_run in True, False:
        with pytest.raises(StemeDBError, match="would end 1 override"):
            db.import_dataframe(sheet, name, dry_run=dry_run, keyring=tmp_path)

    form.unset(name + "/kettle", name)
    db.import_dataframe(sheet, name, keyring=tmp_path)
    with pytest.raises(StemeDBError, match="would ignore the value"):
        form.set(name + "/kettle", name, 40)


def test_a_condition_follows_a_reference_and_an_order(db: Client, key: Key, name: str) -> None:
    advisory, severity = f"{name}_advisory", f"{name}_severity"
    db.describe_predicate(advisory, type="entity")
    db.describe_predicate(severity, allow=["LOW", "MEDIUM", "HIGH"], ordered=True)
    writer = db.writer(name, key=key)
    for level in ("LOW", "HIGH"):
        writer.set(f"{name}:{level}", severity, level)
        writer.set(f"{name}/{level}", advisory, f"{name}:{level}")

    where = (f"{advisory}.{severity}>=MEDIUM", f"!{severity}s")
    with pytest.raises(StemeDBError, match="strict=false"):
        db.find(*where)
    assert [m["subject"] for m in db.find(*where, strict=False)["matches"]] == [f"{name}/HIGH"]
    assert [page["total"] for page in db.find_pages(*where, strict=False)] == [1]
    assert [row["subject"] for row in db.rows(*where, strict=False)] == [f"{name}/HIGH"]

    counts = db.verdicts(where=where, by=f"{advisory}.{severity}", strict=False)
    assert [group["value"] for group in counts["groups"]] == ["HIGH"]
