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
EXAMPLES = [
    pytest.param(program, shown, id=page.stem)
    for page in [*sorted(ROOT.glob("docs/use/*.md")), ROOT / "docs/reference/memory.md"]
    for program, shown in EXAMPLE.findall(page.read_text("utf-8"))
]


def test_examples_are_found() -> None:
    assert {"memory", "private-node", "texts"} <= {each.id for each in EXAMPLES}


@pytest.mark.parametrize(("program", "shown"), EXAMPLES)
def test_example(program: str, shown: str, tmp_path: Path) -> None:
    paths = {
        "PATH": f"{STEMEDB.parent}:{os.environ['PATH']}",
        "PYTHONPATH": str(ROOT / "sdk/python/src"),
    }
    printed = run(sys.executable, "-c", program, cwd=tmp_path, **paths)
    assert DATE.sub("", printed) == DATE.sub("", shown)


def test_the_application_guide(tmp_path: Path) -> None:
    page = (ROOT / "docs/start/application.md").read_text("utf-8")
    examples = EXAMPLE.findall(page)
    assert len(examples) == page.count("```python")

    with cluster(tmp_path) as (node,):  # of its own, because the examples set a schema
        variables = {
            "PYTHONPATH": str(ROOT / "sdk/python/src"),
            "STEMEDB_URL": node.url,
            "STEMEDB_SIGNING_KEY": "5a" * 32,
        }
        for program, shown in examples:
            assert run(sys.executable, "-c", program, cwd=tmp_path, **variables) == shown
