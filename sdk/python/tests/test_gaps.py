"""Whatever hands on less than a whole response fails or warns if that has marks."""

import json
from collections.abc import Callable
from pathlib import Path

import pytest

from fake_node import Answer, FakeNodes
from stemedb import Client, Memory, StemeDBError

NOTES = {
    "1 cell is empty because its history at that time has expired": "has expired",
    "2 cells rest on only the newest 100000 claims": "truncated",
    '"milk has expired" has no answer in any column': "",
}
READERS: dict[str, Callable[[Client, bool | None], object]] = {
    "rows": lambda db, strict: list(db.rows(strict=strict)),
    "to_pandas": lambda db, strict: db.table(strict=strict).to_pandas(),
    "to_arrow": lambda db, strict: db.table().to_arrow(strict=strict),
}


@pytest.mark.parametrize("strict", [None, False])
@pytest.mark.parametrize("note", NOTES)
@pytest.mark.parametrize("reader", READERS)
def test_readers_of_a_table(fake: FakeNodes, reader: str, note: str, strict: bool | None) -> None:
    lines = [{"header": {"columns": [], "index": 1}}, {"end": {"total": 0, "notes": [note]}}]
    body = "".join(json.dumps(line) + "\n" for line in lines)

    with Client(fake.play(Answer(body))) as db:
        if NOTES[note] and strict is None:
            with pytest.raises(StemeDBError, match=f"{NOTES[note]}.*strict=False"):
                READERS[reader](db, strict)
        else:
            READERS[reader](db, strict)


def test_claims_warn_once(fake: FakeNodes, caplog: pytest.LogCaptureFixture) -> None:
    page = {"assertions": [], "thinned": [{"subject": "s", "predicate": "p"}]}

    with Client(fake.play(Answer({**page, "next_cursor": "1"}), Answer(page))) as db:
        assert list(db.claims("s")) == []
    assert caplog.text.count("have expired") == 1


@pytest.mark.parametrize(("since", "warnings"), [(None, 1), (6, 1), (7, 0)])
def test_an_export_warns_unless_it_begins_late_enough(
    fake: FakeNodes,
    caplog: pytest.LogCaptureFixture,
    tmp_path: Path,
    since: int | None,
    warnings: int,
) -> None:
    export = Answer('{}\n{"end":true,}\n', headers={"X-Stemedb-Complete-From": "7.2"})

    with Client(fake.play(export)) as db:
        assert db.export(tmp_path / "all.ndjson", since=since) == "7.2"
    assert caplog.text.count("have expired") == warnings


@pytest.mark.parametrize("truncated", [False, True])
def test_a_recall_says_that_it_has_stopped_early(fake: FakeNodes, truncated: bool) -> None:
    page = Answer({"hits": [], "total": 9, "truncated": truncated, "next_cursor": "1"})

    with Memory(fake.play(page)) as memory:
        assert len(memory.recall("tea", source="chat").warnings) == truncated
