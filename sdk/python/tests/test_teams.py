"""Memories below the prefix of a team's API key."""

import re
import sys
from pathlib import Path

import pytest

from nodes import ROOT, run
from stemedb import Client, InvalidError, Memory


def key_for(secured: tuple[str, str], prefix: str) -> str:
    with Client(secured[0], api_key=secured[1]) as db:
        scope = {"subject_prefix": prefix} if prefix else {}
        made = db.request("POST", "/v1/keys", {"role": "write", **scope})
        return str(made["secret"])


def test_each_user_of_a_team_has_a_memory(secured: tuple[str, str], name: str) -> None:
    url = secured[0]
    key = key_for(secured, f"{name}/")
    with (
        Memory(url, api_key=key, scope=f"{name}/ann") as ann,
        Memory(url, api_key=key, scope=f"{name}/Ann") as other,
    ):
        ann.remember("user", "city", "Graz", "chat")
        other.remember("user", "city", "Porto", "chat")
        other.remember_text("My city is Porto.", source="chat")
        ann.correct("user", "city", "Linz", "chat")
        told = f"{ann.explain('user', 'city')} {ann.recall('city')} {ann.context('city')}"
        assert "Linz" in told
        assert "Porto" not in told
        ann.forget_all()
        assert not ann.recall("city")
        assert other.explain("user", "city").text == "Porto"


@pytest.mark.parametrize(
    ("prefix", "scope"), [("", "t/ann"), ("t/", "t/ann/x"), ("t/", "t//ann"), ("t", "t/ann")]
)
def test_every_other_slash_is_refused(secured: tuple[str, str], prefix: str, scope: str) -> None:
    with Memory(secured[0], api_key=key_for(secured, prefix), scope=scope) as memory:
        with pytest.raises(InvalidError, match=f"like {prefix}NAME"):
            memory.remember("user", "city", "Graz", "chat")
        with pytest.raises(InvalidError, match="scope"):
            memory.recall("city")
        with pytest.raises(InvalidError, match="scope"):
            memory.forget_all()


def test_the_tutorial_works_with_a_teams_key(secured: tuple[str, str], tmp_path: Path) -> None:
    page = (ROOT / "docs/start/memory.md").read_text("utf-8")
    program, shown = re.findall(r"```(?:python|text)\n([^`]*)```", page)[:2]
    program = program.replace('path="./memory"', 'scope="legal/ann"')
    printed = run(
        sys.executable,
        "-c",
        program,
        cwd=tmp_path,
        PYTHONPATH=str(ROOT / "sdk/python/src"),
        STEMEDB_URL=secured[0],
        STEMEDB_API_KEY=key_for(secured, "legal/"),
    )
    date = re.compile(r"\d{4}-\d\d-\d\d")
    assert date.sub("", printed) == date.sub("", shown)
