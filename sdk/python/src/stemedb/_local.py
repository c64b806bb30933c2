"""A private node on a folder. The rules are in `stemedb local`, which this only keeps running."""

import json
import os
import selectors
import shutil
import subprocess
import sys
import threading
import warnings
import weakref
from collections.abc import Iterable
from contextlib import suppress
from importlib import metadata
from pathlib import Path
from typing import Any, NamedTuple

from ._folder_key import choose_key
from ._model_process import DEFAULT_MODEL, model_name, running_model, start_model
from ._process import PerProcess
from .errors import FolderWarning, StemeDBError
from .keys import Key


class Access(NamedTuple):
    url: str
    api_key: str


class _Command:
    """A running `stemedb local`, which ends when nothing refers to it any more."""

    def __init__(self, folder: Path, timeout: float | None) -> None:
        program = find_program()
        try:
            self.process = subprocess.Popen(
                [program, "local", "--data-dir", folder],
                stdin=subprocess.PIPE,  # closed by the system, however this process ends
                stdout=subprocess.PIPE,
                stderr=subprocess.STDOUT,
                start_new_session=True,  # Ctrl-C is for the application
            )
        except OSError as error:
            raise StemeDBError(f"cannot run {program}: {error}") from error
        self.keys: dict[tuple[str, str | None], Key] = {}  # by agent and the id of a given key
        end = weakref.finalize(self, _end, self.process, os.getpid())
        try:
            self.access = self._read_access(program, folder, timeout)
        except BaseException:
            end()
            raise

    def _read_access(self, program: str, folder: Path, timeout: float | None) -> Access:
        output = self.process.stdout
        assert output is not None
        with selectors.DefaultSelector() as selector:
            selector.register(output, selectors.EVENT_READ)
            if not selector.select(timeout):
                raise StemeDBError(
                    f"the node on {folder} was not ready within {timeout} s; "
                    "see local/log in that folder, or give a longer timeout"
                )
        line = output.readline()
        if line.startswith(b"{"):
            answer = json.loads(line)
            _warn(answer.get("warnings", ()))
            return Access(answer["url"], answer["api_key"])
        problem = (line + output.read()).decode(errors="replace").strip()
        raise StemeDBError(problem or f"{program} ended with status {self.process.wait()}")


def _warn(messages: Iterable[str]) -> None:
    for message in messages:
        warnings.warn(message, FolderWarning, stacklevel=1)


def _await_purge(folder: Path) -> None:
    command = [find_program(), "local", "--await-purge", "--data-dir", str(folder)]
    ended = subprocess.run(command, capture_output=True, text=True, errors="replace", check=False)
    if ended.returncode:
        raise StemeDBError(ended.stderr.strip() or f"erased content may still be in {folder}")
    _warn(ended.stdout.splitlines())


def _end(process: subprocess.Popen[bytes], owner: int) -> None:
    if os.getpid() == owner:
        with process:  # closes the pipes, and waits
            process.terminate()  # forked processes may keep its input open


_Commands = weakref.WeakValueDictionary[Path, _Command]
_commands = PerProcess(_Commands)  # so that a process runs one for each folder
_starting = PerProcess(threading.Lock)


class LocalNode:
    """One client's use of a private node. A forked or pickled copy joins it for itself."""

    def __init__(
        self,
        path: str | os.PathLike[str],
        timeout: float | None,
        meaning: bool | str | os.PathLike[str],
    ) -> None:
        if sys.platform == "win32":
            raise StemeDBError(
                "path= needs the StemeDB server, which does not run on Windows: "
                "run this program in WSL, or start a node in WSL or Docker and give its url"
            )
        if not os.fspath(path):
            raise ValueError("path is empty: give a folder such as ./memory")
        self._folder, self._timeout = Path(path).expanduser().resolve(), timeout
        self._held: dict[int, _Command | None] = {}  # by process id; None after leave
        self.erased = False  # whether leave has to wait for a purge
        self._model = None
        self.join()
        if meaning:
            self._model = DEFAULT_MODEL if meaning is True else model_name(meaning)
            try:
                start_model(self._folder, self._model)
            except BaseException:
                self.leave()
                raise

    def __getstate__(self) -> dict[str, Any]:
        return {**vars(self), "_held": {}, "erased": False}

    def access(self) -> Access | None:
        """Return how to reach the node, or None if it has to be joined first."""
        command = self._held.get(os.getpid())
        if self._model and running_model(self._folder) is None:
            return None
        return command.access if command and command.process.poll() is None else None

    def join(self) -> Access:
        """Start the node and its model or join them, and wait until they are ready."""
        if self._held.get(os.getpid(), True) is None:
            raise RuntimeError("Cannot send a request, as the client has been closed.")
        if os.getpid() in self._held and not self._folder.exists():
            raise StemeDBError(
                f"{self._folder} was moved or deleted while it was open: "
                "put it back, or open a new memory"
            )
        with _starting.get():
            command = _commands.get().get(self._folder)
            if not command or command.process.poll() is not None or not self._folder.exists():
                command = _commands.get()[self._folder] = _Command(self._folder, self._timeout)
            self._held[os.getpid()] = command
        try:
            if self._model:
                start_model(self._folder, self._model)
        except StemeDBError as error:  # the memory still works
            self._model = None
            _warn([f"the model has ended, so {self._folder} is searched by words only: {error}"])
        return command.access

    def signing_key(self, agent: str, given: Key | None) -> Key:
        """Return an agent's key for this folder. A process asks once while it has that open."""
        command = self._held.get(os.getpid())
        known = command.keys if command else {}
        which = agent, given.agent_id if given else None
        if which not in known:
            known[which] = choose_key(find_program(), self._folder, agent, given)
        return given or known[which]

    def leave(self) -> None:
        """Stop using the node. Wait for a purge, and for the node's end if nobody else uses it."""
        erased, self.erased = self.erased, False
        try:
            if erased:
                _await_purge(self._folder)
        finally:
            self._held[os.getpid()] = None


def find_program(name: str = "stemedb", needed_by: str = "path=") -> str:
    """Prefer the program of the extra `local`, whose folder is not always on PATH."""
    candidates = []
    with suppress(metadata.PackageNotFoundError):
        package = metadata.distribution("stemedb-bin")
        candidates = [str(each.locate()) for each in package.files or () if each.name == name]
        candidates.append(str(package.locate_file(f"bin/{name}")))  # after pip install --target
    for candidate in (*candidates, name):
        if program := shutil.which(candidate):
            return program
    raise StemeDBError(
        f"{needed_by} needs the program {name}: put it on PATH, or install this package with "
        "the extra [local] from the folder that `make dist` fills, as its README shows"
    )
