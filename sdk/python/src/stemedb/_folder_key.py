"""The key with which an agent signs in a folder. The rules are in `stemedb local`."""

import json
import subprocess
import warnings
from pathlib import Path

from .errors import AgentKeyWarning, StemeDBError
from .keys import Key, Keyring


def choose_key(program: str, folder: Path, agent: str, given: Key | None) -> Key:
    """Return the given key or the folder's, and warn if the agent has used another one there."""
    request = {
        "agent": agent,
        "keyring": str(Keyring().folder),
        "agent_id": given.agent_id if given else None,
    }
    command = [program, "local", "--choose-key", "--data-dir", str(folder)]
    ended = subprocess.run(
        command, input=json.dumps(request).encode(), capture_output=True, check=False
    )
    problem = ended.stderr.decode(errors="replace").strip()
    if ended.returncode:
        raise StemeDBError(problem or f"{program} ended with status {ended.returncode}")
    answer = json.loads(ended.stdout)
    if "warning" in answer:
        warnings.warn(answer["warning"], AgentKeyWarning, stacklevel=1)
    return given or Key.load(answer["file"])
