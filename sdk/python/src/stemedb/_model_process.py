"""The process that runs an embedding model for a private node, as the node's users see it.

It writes its URL and the model's name to `local/model` in the node's folder, and keeps that file
locked. The node looks there before each request, so the model may come after it.
"""

import os
import subprocess
import sys
import warnings
from pathlib import Path

from .errors import FolderWarning, StemeDBError

DEFAULT_MODEL = "Xenova/all-MiniLM-L6-v2"
# With a commit, the weights stay the same, and the downloaded files are found offline.
DEFAULT_REVISION = "751bff37182d3f1213fa05d7196b954e230abad9"
READY = "The model is ready at"


def model_name(model: str | os.PathLike[str]) -> str:
    """Return an absolute path for a folder, and a name on Hugging Face as it is."""
    path = Path(model).expanduser()
    named = isinstance(model, str) and not model.startswith((".", "~", "/")) and not path.is_dir()
    return str(model if named else path.resolve())


def running_model(folder: Path) -> str | None:
    """Return the name of the model that runs for a folder."""
    import fcntl  # which Windows lacks

    try:
        with (folder / "local/model").open(encoding="utf-8") as file:
            try:
                fcntl.flock(file, fcntl.LOCK_SH | fcntl.LOCK_NB)
            except BlockingIOError:
                return file.read().partition("\n")[2]
    except FileNotFoundError:
        pass
    return None


def start_model(folder: Path, model: str) -> None:
    """Return once a model runs for a folder. It ends when the folder's last user has gone."""
    if running_model(folder) is None:
        arguments = ["--detach", f"--data-dir={folder}", f"--model={model}"]
        ended = subprocess.run(
            [sys.executable, "-P", "-m", "stemedb.meaning", *arguments],
            stdin=subprocess.DEVNULL,
            capture_output=True,
            env={**os.environ, "PYTHONPATH": os.pathsep.join(map(str, sys.path))},
            start_new_session=True,  # Ctrl-C is for the application
            check=False,
        )
        if READY.encode() not in ended.stdout and running_model(folder) is None:
            problem = ended.stderr.decode(errors="replace").strip()
            raise StemeDBError(problem or f"the process for the model {model} ended unexpectedly")
    if (running := running_model(folder)) not in (model, None):
        message = f"{folder} uses the model {running} instead of {model} until its users have ended"
        warnings.warn(message, FolderWarning, stacklevel=1)
