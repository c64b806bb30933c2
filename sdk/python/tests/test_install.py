"""The README as a new user follows it, and the other ways to install the package."""

import os
import re
import shlex
import shutil
import sys
from pathlib import Path

import pytest

from nodes import ROOT, cluster, run

PACKAGE = ROOT / "sdk/python"
PIP = (sys.executable, "-m", "pip")


def readme_blocks(language: str) -> list[str]:
    readme = (PACKAGE / "README.md").read_text(encoding="utf-8")
    return re.findall(rf"```{language}\n(.*?)```", readme, re.DOTALL)


def test_quick_start_from_an_empty_folder(tmp_path: Path) -> None:
    install = readme_blocks("sh")[0].replace("/path/to/stemedb", shlex.quote(str(ROOT)))
    run("sh", "-ec", install, cwd=tmp_path, PIP_CONSTRAINT=str(PACKAGE / "requirements-dev.txt"))
    program = readme_blocks("python")[0]
    assert len(program.splitlines()) <= 10
    with cluster(tmp_path) as (node,):
        printed = run(".venv/bin/python", "-c", program, cwd=tmp_path, STEMEDB_URL=node.url)
    assert printed == readme_blocks("text")[0]


def test_the_other_examples(url: str, tmp_path: Path) -> None:
    command = (sys.executable, "-c", "\n".join(readme_blocks("python")[1:]))
    paths = {"PYTHONPATH": str(PACKAGE / "src"), "PATH": f"{ROOT / 'bin'}:{os.environ['PATH']}"}
    printed = run(*command, cwd=tmp_path, STEMEDB_URL=url, **paths)
    writing = readme_blocks("text")[1]
    assert re.match(re.escape(writing) + r"410 single_source .*\n\[{'subject': 'Bridge'", printed)
    assert printed.count("Tunnel") == 5


def wheel(folder: Path) -> str:
    run(*PIP, "wheel", "--no-deps", "--no-build-isolation", "--wheel-dir", folder, PACKAGE)
    return str(next(folder.glob("stemedb-*.whl")))


def git_url(folder: Path) -> str:
    """A repository with nothing but the package, which therefore has to be complete."""
    shutil.copytree(PACKAGE, folder / "sdk/python", ignore=shutil.ignore_patterns(".*", "*.pyc"))
    git = ("git", "-c", "user.name=Test", "-c", "user.email=test@example.org")
    for command in ("init", "add .", "commit --no-gpg-sign --message package"):
        run(*git, *command.split(), cwd=folder)
    return f"git+{folder.as_uri()}#subdirectory=sdk/python"


@pytest.mark.parametrize("origin", ["wheel", "git"])
def test_installing(origin: str, tmp_path: Path) -> None:
    requirement = {"wheel": wheel, "git": git_url}[origin](tmp_path / origin)
    site = tmp_path / "site"
    run(*PIP, "install", "--no-deps", "--no-build-isolation", "--target", site, requirement)
    program = "import stemedb; print(stemedb.__file__)"
    assert str(site) in run(sys.executable, "-c", program, cwd=site)
    assert (site / "stemedb/py.typed").exists()
    assert next(site.rglob("LICENSE")).read_text() == (ROOT / "LICENSE").read_text()
