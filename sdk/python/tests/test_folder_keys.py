"""A folder is the whole memory, with the keys of its agents."""

import os
import shutil
import ssl
import subprocess
import warnings
from pathlib import Path

import pytest

from nodes import STEMECTL, STEMEDB, run
from stemedb import AgentKeyWarning, Key, Keyring, LostKeyError, Memory


@pytest.fixture
def folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.setenv("PATH", f"{STEMEDB.parent}:{os.environ['PATH']}")
    monkeypatch.delenv("STEMEDB_KEYRING")
    for name in ("HOME", "XDG_CONFIG_HOME"):
        monkeypatch.setenv(name, str(tmp_path / "home"))
    return tmp_path / "ann's memory"


def move(memory: Memory, city: str) -> str:
    claim = {"action": "update", "subject": "user", "predicate": "city", "value": city}
    memory.remember_text(f"I moved to {city}.", model=lambda _: [{**claim, "quote": city}])
    return memory.explain("user", "city").text


def test_a_new_folder_keeps_its_keys(folder: Path, tmp_path: Path) -> None:
    at_home = Keyring().key("default")
    with Memory(path=folder, scope="ann") as memory:
        move(memory, "Graz")
        assert memory.key.agent_id != at_home.agent_id
        (file,) = (folder / "local/keys").glob("*.pem")
        assert (file.parent.stat().st_mode | file.stat().st_mode) & 0o077 == 0
        with Memory(path=folder, key=at_home) as other:
            assert other.key is at_home
    shutil.rmtree(tmp_path / "home")
    with warnings.catch_warnings(action="error"), Memory(path=folder, scope="ann") as memory:
        assert move(memory, "Porto") == "Porto"
        memory.forget_all()
        assert memory.explain("user", "city").status == "Unknown"
    assert not (tmp_path / "home").exists()


@pytest.mark.parametrize("agent", ["default", "ada"])
def test_an_old_folder_goes_on_with_its_key_or_takes_the_claims_over(
    folder: Path, tmp_path: Path, agent: str
) -> None:
    with Memory(path=folder, agent=agent, key=Keyring().key(agent)) as holding:
        move(holding, "Graz")
    shutil.rmtree(folder / "local/keys")  # as version 0.4 has left it
    with warnings.catch_warnings(action="error"), Memory(path=folder, agent=agent) as memory:
        assert move(memory, "Linz") == "Linz"

    shutil.rmtree(tmp_path / "home")
    with Memory(path=folder, agent=agent, key=Key.generate()) as holding:
        with warnings.catch_warnings(action="ignore"):
            holding.remember("user", "pet", "cat", "chat")  # under a second key that gets lost
        with Memory(path=folder, agent=agent) as memory:
            with (
                pytest.warns(AgentKeyWarning, match="signing-keys succeed") as warned,
                pytest.raises(LostKeyError),
            ):
                memory.forget("user", "city")
            commands = str(warned[0].message).partition("over with: ")[2]
            subprocess.run(commands, shell=True, check=True, capture_output=True)
            assert move(memory, "Porto") == "Porto"
            assert memory.forget("user", "pet") == 1
    with warnings.catch_warnings(action="error"), Memory(path=folder, agent=agent) as memory:
        assert move(memory, "Faro") == "Faro"


def test_commands_keep_their_keys_in_the_folder_too(folder: Path, tmp_path: Path) -> None:
    at = ("--data-dir", folder)
    run(STEMECTL, "mcp", "install", "cursor", "--config", tmp_path / "mcp.json", *at)
    assert not folder.exists()
    run(STEMECTL, "mcp", "install", "cursor", "--config", tmp_path / "mcp.json", "--write", *at)
    run(STEMECTL, "assert", "Kiln", "peak", "900", "--source", "log", *at)
    keys = sorted(each.name for each in (folder / "local/keys").glob("*.pem"))
    assert keys == ["default.pem", "mcp-cursor.pem"]
    assert not (tmp_path / "home").exists()


def test_plain_http_loads_no_certificate_authorities(
    url: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    def refuse(*_: object, **__: object) -> None:
        raise AssertionError("a TLS context was made")

    monkeypatch.setattr(ssl.SSLContext, "__new__", refuse)
    with Memory(url, key=Key.generate()) as memory:
        assert memory.client.health()["leader"]
