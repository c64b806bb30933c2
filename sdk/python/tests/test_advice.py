"""The errors of `import_dataframe` advise arguments that it takes."""

import ast
import os
import re
from typing import Any

import pandas as pd
import pytest

from nodes import STEMECTL
from stemedb import Client, StemeDBError
from stemedb._advice import in_python_terms


@pytest.mark.parametrize(
    ("columns", "options", "ways"),
    [
        ({"subject": ["a", "a"], "size": ["S", "M"]}, {}, 2),
        ({"subject": ["a"], "the box's sides": [[2, 2, 8]]}, {}, 2),
        ({"subject": ["north", "south", "Total"], "staff": [1, 2, 3]}, {}, 2),
        ({"subject": ["a"], "n": [1], "on": ["03/04/2020"]}, {"timestamp_column": "on"}, 2),
    ],
)
def test_each_advised_mapping_works(
    db: Client,
    name: str,
    monkeypatch: pytest.MonkeyPatch,
    columns: dict[str, Any],
    options: dict[str, Any],
    ways: int,
) -> None:
    monkeypatch.setenv("PATH", f"{STEMECTL.parent}:{os.environ['PATH']}")
    frame = pd.DataFrame(columns)
    with pytest.raises(StemeDBError) as raised:
        db.import_dataframe(frame, name, mapping=options, dry_run=True)

    advised = re.findall(r"mapping=(\{.*?\})(?= or |$)", str(raised.value), re.MULTILINE)
    assert "--" not in str(raised.value)
    assert len(advised) == ways
    for way in advised:
        mapping = options | ast.literal_eval(way)
        assert db.import_dataframe(frame, name, mapping=mapping, dry_run=True)["claims"]


@pytest.mark.parametrize(
    ("message", "worded"),
    [
        ("add --take-over; the file", "add take_over=True; the file"),
        ("a later --timestamp", "a later timestamp="),
        ('add --missing "N/A"', 'add mapping={"missing": ["N/A"]}'),
        ("see --short-years", 'see mapping={"short_years": ...}'),
        ("use --object-type v=text", 'use mapping={"columns": {"v": {"object_type": "text"}}}'),
        ('--keep-last or "keep_last: true" in the mapping', 'mapping={"keep_last": True}'),
        ('"--prune" is not a number', '"--prune" is not a number'),
        ("run: stemectl keys update k --quota 5", "run: stemectl keys update k --quota 5"),
    ],
)
def test_flags_become_arguments(message: str, worded: str) -> None:
    assert in_python_terms(message) == worded
