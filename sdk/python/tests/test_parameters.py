"""How arguments become the parameters of a request."""

import asyncio
from datetime import date
from decimal import Decimal
from typing import Any
from urllib.parse import parse_qs, urlsplit
from uuid import UUID

import pytest

from fake_node import OK, FakeNodes
from stemedb import AsyncClient, Client, Key


def test_conditions_may_come_in_a_list(db: Client, key: Key, name: str) -> None:
    writer = db.writer("harbour", source_class="Observational", key=key)
    for letter, state, depth in [("a", "free", 9), ("b", "free", 2), ("c", "taken", 9)]:
        writer.set_many(
            [(f"{name}/{letter}", "state", state), (f"{name}/{letter}", "depth", depth)]
        )

    free, deep = "state=free", "depth>5"
    calls: list[tuple[list[Any], dict[str, Any]]] = [
        ([free, deep], {}),
        ([[free, deep]], {}),
        ([], {"where": [free, deep]}),
        ([free], {"where": deep}),
    ]
    for arguments, keywords in calls:
        options: dict[str, Any] = {"subject": name, **keywords}
        found = [
            db.find(*arguments, **options)["matches"],
            [match for page in db.find_pages(*arguments, **options) for match in page["matches"]],
            db.table(*arguments, **options).rows,
            list(db.rows(*arguments, **options)),
        ]
        subjects = [[each["subject"] for each in some] for some in found]  # type: ignore[attr-defined]
        assert subjects == [[f"{name}/a"]] * 4


def test_lists_and_values_that_have_a_text_are_sent(fake: FakeNodes) -> None:
    [url] = fake.play(OK, OK, OK, OK, OK, OK)
    subject: Any = UUID(int=1)
    tolerance: Any = Decimal("0.5")

    async def ask() -> None:
        async with AsyncClient(url) as client:
            await client.find(["a=1", "b=2"], as_of=date(2024, 6, 30), tolerance=tolerance)
            await client.follow(subject, ["employer", "city"])
            await client.lint(["stale", "orphan"])
            await client.find("a=1", where="b=2")
            await client.follow("ann", path=["employer", "city"])
            await client.lint(kind="stale")

    asyncio.run(ask())
    assert [parse_qs(urlsplit(request.path).query) for request in fake.requests] == [
        {"where": ["a=1", "b=2"], "as_of": ["2024-06-30"], "tolerance": ["0.5"]},
        {"subject": [str(subject)], "path": ["employer", "city"]},
        {"kind": ["stale,orphan"]},
        {"where": ["a=1", "b=2"]},
        {"subject": ["ann"], "path": ["employer", "city"]},
        {"kind": ["stale"]},
    ]


@pytest.mark.parametrize(
    ("keyword", "given"),
    [
        ("where", {"status": "waived"}),
        ("where", [["a=1"]]),
        ("where", ["a=1", None]),
        ("show", [("a", "b")]),
        ("subject", ["a", "b"]),
        ("sort", object()),
    ],
)
def test_what_is_no_text_is_refused(fake: FakeNodes, keyword: str, given: Any) -> None:
    with Client(fake.play(OK)) as client, pytest.raises(TypeError, match=f"{keyword} takes a text"):
        client.find("status", **{keyword: given})
    assert fake.requests == []
