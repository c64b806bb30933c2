"""The Python examples of the manual print what their pages show."""

import os
import re
import sys
from pathlib import Path

import pytest

from nodes import ROOT, STEMEDB, cluster, run

# A program, and the next block if that is its output.
EXAMPLE = re.compile(r"```python\n([^`]*)```\n(?:[^`#]|`[^`]+`)*```text\n([^`]*)```")
DATE = re.compile(r"\d{4}-\d\d-\d\d")
APPLICATION_GUIDE = (ROOT / "docs/start/application.md").read_text("utf-8")
FIELDS_GUIDE = ROOT / "docs/use/fields.md"  # its examples need a server, and build on each other
REFERENCE_PAGES = [ROOT / "docs/reference/corrections.md", ROOT / "docs/reference/memory.md"]
EXAMPLES = [
    pytest.param(program, shown, id=page.stem)
    for page in [*sorted(ROOT.glob("docs/use/*.md")), *REFERENCE_PAGES]
    if page != FIELDS_GUIDE
    for program, shown in EXAMPLE.findall(page.read_text("utf-8"))
]


def test_examples_are_found() -> None:
    assert {"corrections", "memory", "private-node", "texts"} <= {each.id for each in EXAMPLES}


@pytest.mark.parametrize(("program", "shown"), EXAMPLES)
def test_example(program: str, shown: str, tmp_path: Path) -> None:
    paths = {
        "PATH": f"{STEMEDB.parent}:{os.environ['PATH']}",
        "PYTHONPATH": str(ROOT / "sdk/python/src"),
    }
    printed = run(sys.executable, "-c", program, cwd=tmp_path, **paths)
    assert DATE.sub("", printed) == DATE.sub("", shown)


def test_the_guides_for_applications(tmp_path: Path) -> None:
    guides = APPLICATION_GUIDE + FIELDS_GUIDE.read_text("utf-8")
    examples = EXAMPLE.findall(guides)
    assert len(examples) == guides.count("```python") - 1  # all but the fixture

    with cluster(tmp_path) as (node,):  # of its own, because the examples set a schema
        variables = {
            "PYTHONPATH": str(ROOT / "sdk/python/src"),
            "STEMEDB_URL": node.url,
            "STEMEDB_SIGNING_KEY": "5a" * 32,
        }
        for program, shown in examples:
            assert run(sys.executable, "-c", program, cwd=tmp_path, **variables) == shown


A_USERS_TESTS = """
import pytest
from stemedb import Client

@pytest.mark.parametrize("price", [20, 30])
def test_price(price):
    with Client() as db:
        assert list(db.rows(subject="product/")) == []
        db.writer("shop", source_class="Observational").set("product/lamp", "price", price)
        assert db.answer("product/lamp", "price")["text"] == str(price)
"""


def test_the_guides_fixture_gives_each_test_an_empty_node(tmp_path: Path) -> None:
    (fixture,) = re.findall(r"```python\n([^`]*@pytest[^`]*)```", APPLICATION_GUIDE)
    (tmp_path / "conftest.py").write_text(fixture, "utf-8")
    (tmp_path / "test_service.py").write_text(A_USERS_TESTS, "utf-8")

    paths = {
        "PATH": f"{STEMEDB.parent}:{os.environ['PATH']}",
        "PYTHONPATH": str(ROOT / "sdk/python/src"),
    }
    pytest_there = [sys.executable, "-m", "pytest", "--basetemp", str(tmp_path / "temporary")]
    assert "2 passed" in run(*pytest_there, cwd=tmp_path, **paths)
