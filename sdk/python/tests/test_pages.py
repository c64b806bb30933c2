"""Reading all pages of a table or of a find."""

import json

import pytest

from fake_node import Answer, FakeNodes
from stemedb import Client, Key


def test_a_loop_may_change_the_rows_that_it_has_read(db: Client, key: Key, name: str) -> None:
    berths = [f"{name}/{letter}" for letter in "abcde"]
    writer = db.writer("harbour", source_class="Observational", key=key)
    writer.set_many((berth, "state", "free") for berth in berths)

    rows = []
    for row in db.rows("state=free", subject=name, limit=2):
        rows.append(row["subject"])
        writer.set(row["subject"], "state", "taken")
    assert rows == berths

    matches = []
    for page in db.find_pages("state=taken", subject=name, limit=2):
        matches += [match["subject"] for match in page["matches"]]
        writer.set_many((match["subject"], "state", "closed") for match in page["matches"])
    assert matches == berths

    first = db.table(subject=name, limit=2)
    assert db.table(subject=name, after=first.next_after).rows[0]["subject"] == berths[2]
    assert [row["subject"] for row in db.rows(subject=name, sort="state", limit=2)] == berths


@pytest.mark.parametrize("expired", [False, True])
def test_rows_warn_once_of_an_expired_past(
    fake: FakeNodes, caplog: pytest.LogCaptureFixture, expired: bool
) -> None:
    def page(**end: str) -> Answer:
        header = {"header": {"columns": [], "index": 1}}
        last = {"end": {"total": 0, "expired": expired, **end}}
        return Answer(f"{json.dumps(header)}\n{json.dumps(last)}\n")

    with Client(fake.play(page(next_cursor="1"), page())) as db:
        assert list(db.rows("state=free")) == []
    assert caplog.text.count("has expired") == int(expired)
