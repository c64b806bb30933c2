"""Memory(path=...): a private node that processes share."""

import asyncio
import copy
import fcntl
import json
import multiprocessing
import os
import pickle
import shutil
import signal
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest

from nodes import ROOT, STEMEDB, wait_for
from stemedb import AsyncMemory, FolderWarning, Memory, StemeDBError


@pytest.fixture
def folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Path]:
    monkeypatch.setenv("PATH", f"{STEMEDB.parent}:{os.environ['PATH']}")
    monkeypatch.setenv("STEMEDB_API_KEY", "of another node")
    folder = tmp_path / "my memory"
    yield folder
    wait_for(lambda: not runs(folder))


def runs(folder: Path) -> bool:
    if not (folder / "LOCK").exists():
        return False
    with (folder / "LOCK").open() as file:
        try:
            fcntl.lockf(file, fcntl.LOCK_SH | fcntl.LOCK_NB)
        except OSError:
            return True
    return False


def state(memory: Memory, number: int) -> str:
    return memory.remember("Kiln", f"probe {number}", number, "log")["status"]


def test_the_last_user_waits_for_the_node_despite_a_late_signal(folder: Path) -> None:
    command = [str(STEMEDB), "local", "--data-dir", str(folder)]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as user:
        assert user.stdin is not None
        assert user.stdout is not None
        assert user.stdout.readline().startswith(b"{")
        user.stdin.close()
        while user.poll() is None:
            user.terminate()
            os.sched_yield()
    assert not runs(folder)


def test_memories_share_a_node_that_stops_with_the_last(folder: Path) -> None:
    with Memory(path=folder, agent="ada") as ada:
        with Memory(path=str(folder), agent="bob") as bob:
            bob.remember("Kiln", "peak", 900, "manual")
        ada.remember("Kiln", "peak", 1200, "log")
        assert ada.recall("kiln peak")[0].verdict == "tied"
    assert not runs(folder)
    with pytest.raises(RuntimeError, match="closed"):
        ada.recall("kiln")

    memory = AsyncMemory(path=folder)
    assert asyncio.run(memory.explain("Kiln", "peak")).verdict == "tied"
    asyncio.run(memory.close())
    assert not runs(folder)


@pytest.mark.filterwarnings("ignore:.*use of fork:DeprecationWarning")
@pytest.mark.parametrize("method", ["fork", "forkserver", "spawn"])
def test_workers_join_the_node(folder: Path, method: str) -> None:
    with Memory(path=folder) as memory, multiprocessing.get_context(method).Pool(2) as pool:
        assert pool.starmap(state, [(memory, n) for n in range(3)]) == ["created"] * 3
        assert copy.deepcopy(memory).forget("Kiln", "probe 2") == 1


@pytest.mark.filterwarnings("ignore:.*use of fork:DeprecationWarning")
def test_a_forked_child_keeps_the_node_after_its_parent_has_left(folder: Path) -> None:
    fork = multiprocessing.get_context("fork")
    memory, joined, left = Memory(path=folder), fork.Event(), fork.Event()

    def work() -> None:
        state(memory, 1)
        joined.set()
        left.wait()
        assert runs(folder)
        state(memory, 2)

    child = fork.Process(target=work)
    child.start()
    assert joined.wait(90)
    memory.close()
    left.set()
    child.join()
    assert child.exitcode == 0


def test_a_killed_user_leaves_no_node_even_if_it_has_forked(folder: Path) -> None:
    program = (
        "import os, sys, stemedb; memory = stemedb.Memory(path=sys.argv[1]); "
        "os.fork() and print(flush=True); sys.stdin.read()"
    )
    with subprocess.Popen(
        [sys.executable, "-c", program, folder],
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        env={**os.environ, "PYTHONPATH": str(ROOT / "sdk/python/src")},
    ) as user:
        assert user.stdout
        assert user.stdout.readline()
        assert runs(folder)
        user.kill()
        wait_for(lambda: not runs(folder))


@pytest.mark.skipif(sys.platform != "linux", reason="reads /proc/locks")
def test_a_crashed_node_is_started_again(folder: Path) -> None:
    with Memory(path=folder) as memory:
        state(memory, 1)
        inode = f":{(folder / 'LOCK').stat().st_ino} "
        locks = [line for line in Path("/proc/locks").read_text().splitlines() if inode in line]
        pids = {int(line.split()[4]) for line in locks}
        (node,) = (p for p in pids if bytes(folder) in Path(f"/proc/{p}/cmdline").read_bytes())
        os.kill(node, signal.SIGKILL)
        assert memory.explain("Kiln", "probe 1").value == 1


def test_a_pickle_starts_the_node_again_from_any_folder(
    folder: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.chdir(folder.parent)
    with Memory(path=folder.name) as memory:
        state(memory, 1)
        saved = pickle.dumps(memory)
    monkeypatch.chdir("/")
    with pickle.loads(saved) as restored:
        assert restored.explain("Kiln", "probe 1").value == 1


def test_a_removed_folder_starts_empty(folder: Path) -> None:
    with Memory(path=folder) as old:
        state(old, 1)
        while folder.exists():  # the node may add a file during the removal
            shutil.rmtree(folder, ignore_errors=True)
        with Memory(path=folder) as new:
            assert new.recall("kiln") == []


def test_an_open_memory_does_not_go_on_without_its_folder(folder: Path) -> None:
    with Memory(path=folder) as memory:
        state(memory, 1)
        moved = folder.rename(folder.with_name("moved"))
        with pytest.raises(StemeDBError, match="was moved or deleted"):
            state(memory, 2)
        wait_for(lambda: not runs(moved))
        moved.rename(folder)
        assert memory.explain("Kiln", "probe 1").value == 1


def test_an_open_memory_follows_its_folder_to_another_database(folder: Path) -> None:
    with Memory(path=folder.with_name("other")) as other:
        state(other, 2)
    with Memory(path=folder) as memory:
        state(memory, 1)
        moved = folder.rename(folder.with_name("moved"))
        wait_for(lambda: not runs(moved))
        folder.with_name("other").rename(folder)
        assert memory.explain("Kiln", "probe 2").value == 2


def test_what_cannot_work_says_what_to_do(folder: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    with pytest.raises(ValueError, match="not both"):
        Memory("http://127.0.0.1:1", path=folder)
    with pytest.raises(StemeDBError, match="not a directory"):
        Memory(path=__file__)
    monkeypatch.setenv("PATH", str(folder))
    with pytest.raises(StemeDBError, match=r"put it on PATH, or .*\[local\]"):
        Memory(path=folder)
    with monkeypatch.context() as windows:
        windows.setattr(sys, "platform", "win32")
        with pytest.raises(StemeDBError, match="WSL or Docker"):
            Memory(path=folder)
    assert not folder.exists()


def test_a_lost_log_is_recovered_with_a_warning(folder: Path) -> None:
    with Memory(path=folder) as memory:
        state(memory, 1)
    (folder / "raft.db").unlink()
    with pytest.warns(FolderWarning, match="may be missing"), Memory(path=folder) as memory:
        assert memory.explain("Kiln", "probe 1").value == 1


def test_erasing_reaches_a_claim_that_only_a_damaged_log_has(folder: Path) -> None:
    Memory(path=folder).close()
    kept = folder / "damaged-log-20260302T101500.120Z"
    kept.mkdir()
    (kept / "raft.db").write_text("celadon-7")
    for erase in False, True:
        with Memory(path=folder) as memory:
            assert memory.forget("Kiln", "glaze", erase=erase) == 0
        assert kept.exists() != erase


def test_closing_purges_what_was_erased_while_others_go_on(folder: Path) -> None:
    def holds(path: Path) -> bool:
        try:
            return b"celadon-7" in path.read_bytes()
        except FileNotFoundError:  # the running node has removed it since it was listed
            return False

    def holders() -> list[str]:
        files = [Path(parent, name) for parent, _, names in os.walk(folder) for name in names]
        return [each.name for each in files if holds(each)]

    with Memory(path=folder) as other:
        memory = Memory(path=folder)
        memory.remember("Kiln", "glaze", "celadon-7", "notes")
        assert holders()
        (folder / "notes (1).txt").write_text("celadon-7")
        memory.forget("Kiln", "glaze", erase=True)
        with pytest.warns(FolderWarning) as caught:
            memory.close()
        assert "erased content may remain" in str(caught[-1].message)
        assert holders() == ["notes (1).txt"]
        assert state(other, 1) == "created"


def test_an_erased_message_is_in_no_file_although_it_was_recalled_with(folder: Path) -> None:
    said = "My locker code is zebra7731."
    found = [{"subject": "user", "predicate": "locker", "value": "zebra7731", "quote": said}]
    with Memory(path=folder, scope="ann") as memory:
        for words in (said, f"{said} {'And so on. ' * 500}"):
            memory.context(words)
        memory.remember_text([said], "chat", model=lambda _: json.dumps(found))
        memory.forget("user", "locker", erase=True)
    files = [each for each in folder.rglob("*") if each.is_file()]
    assert [each for each in files if b"zebra7731" in each.read_bytes()] == []
