"""Reading all pages of a table or of a find."""

import json
import re

import pytest

from fake_node import Answer, FakeNodes, problem
from stemedb import APIError, Client, Key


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


def test_pages_continue_by_the_offset_where_a_node_does_not_know_after(fake: FakeNodes) -> None:
    def page(subject: str, **end: str) -> Answer:
        return Answer({"matches": [{"subject": subject}], **end})

    refusal = problem(400, "unknown_parameter", field="after")
    first, second = page("a", next_cursor="4", next_after="a"), page("b", next_cursor="5")
    with Client(fake.play(first, refusal, second, page("c"), refusal)) as db:
        seen = [each["matches"][0]["subject"] for each in db.find_pages("p", cursor="3")]
        starts = [re.findall(r"(?:after|cursor)=\w+", request.path) for request in fake.requests]
        assert seen == ["a", "b", "c"]
        assert starts == [["cursor=3"], ["after=a"], ["cursor=4"], ["cursor=5"]]

        with pytest.raises(APIError, match="unknown_parameter"):
            next(db.find_pages("p", after="a"))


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
