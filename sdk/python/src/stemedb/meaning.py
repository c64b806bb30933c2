"""Run a small embedding model on this machine, so that StemeDB finds by meaning.

The model is downloaded from Hugging Face at its first use, unless it is a folder.
"""

import argparse
import json
import os
import sys
from collections.abc import Callable
from contextlib import suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from threading import Thread

from ._model_process import DEFAULT_MODEL, READY, model_name, running_model

_PORT = 18179
_MOST_BYTES, _MOST_TEXTS = 1 << 20, 256  # of a request


class _Server(ThreadingHTTPServer):
    """Answers /v1/embeddings on loopback, whichever model a request names."""

    request_queue_size = 128

    def __init__(self, port: int, encode: Callable[[str], list[float]]) -> None:
        super().__init__(("127.0.0.1", port), _Handler)
        self.encode, self.url = encode, f"http://127.0.0.1:{self.server_port}/v1/embeddings"


class _Handler(BaseHTTPRequestHandler):
    server: _Server
    timeout = 60

    def do_POST(self) -> None:
        if self.path != "/v1/embeddings":
            return self._answer(404, error={"message": "the only route is /v1/embeddings"})
        try:
            vectors = [self.server.encode(text) for text in self._texts()]
        except (ValueError, TypeError, RecursionError) as error:
            return self._answer(400, error={"message": str(error)})
        return self._answer(200, data=[{"index": i, "embedding": v} for i, v in enumerate(vectors)])

    def _texts(self) -> list[str]:
        size = int(self.headers.get("Content-Length", 0))
        if not 0 < size <= _MOST_BYTES:
            raise ValueError(f"send a Content-Length of 1 to {_MOST_BYTES} bytes")
        match json.loads(self.rfile.read(size)):
            case {"input": str(text)}:
                return [text]
            case {"input": list(texts)} if len(texts) <= _MOST_TEXTS:
                if all(isinstance(text, str) for text in texts):
                    return texts
        raise ValueError(f"give a text or a list of at most {_MOST_TEXTS} texts as input")

    def _answer(self, status: int, **members: object) -> None:
        with suppress(ConnectionError):  # the node may have stopped
            self.send_response(status)
            self.send_header("Content-Type", "application/json")
            self.end_headers()
            self.wfile.write(json.dumps(members).encode())

    def log_message(self, *_: object, **__: object) -> None:
        """Log no requests."""


def _listen(model: str, port: int) -> _Server:
    try:
        from ._encoder import Encoder
    except ImportError as error:
        sys.exit(f"recall by meaning needs this package's extra [meaning]: install it ({error})")
    try:
        encoder = Encoder(model)
    except Exception as error:  # the libraries have no common kind
        sys.exit(
            f"cannot load the model {model}: {error}\n"
            "Name a sentence model in ONNX on Hugging Face, or a folder that holds one."
        )
    return _Server(port, encoder.encode)


def _offer(folder: Path, model: str, detach: bool) -> None:
    """Run the model for a private node, unless another process does."""
    import fcntl  # which Windows lacks

    if detach and os.fork():
        return  # the caller reads the child's output until that is closed
    local = folder / "local"
    folder.mkdir(mode=0o700, parents=True, exist_ok=True)
    local.mkdir(mode=0o700, exist_ok=True)
    starting = os.open(local, os.O_RDONLY)
    fcntl.flock(starting, fcntl.LOCK_EX)  # programs that start together load one model
    if (running := running_model(folder)) is not None:
        sys.exit(f"the model {running} already runs for {folder}")
    server = _listen(model, 0)
    with (local / "model").open("w", encoding="utf-8") as offer:
        print(server.url, model, sep="\n", end="", file=offer, flush=True)
        fcntl.flock(offer, fcntl.LOCK_EX)
        os.close(starting)
        print(READY, server.url, flush=True)
        if not detach:
            server.serve_forever()
        Thread(target=server.serve_forever, daemon=True).start()
        for output in (sys.stdout, sys.stderr):
            os.dup2(os.open(os.devnull, os.O_WRONLY), output.fileno())
        # Each user holds a shared lock. The next one can join only after this process has ended.
        fcntl.flock(os.open(local / "users", os.O_RDONLY), fcntl.LOCK_EX)
        os._exit(0)


def _main() -> None:
    parser = argparse.ArgumentParser("python -m stemedb.meaning", description=__doc__)
    add = parser.add_argument
    add("--model", default=DEFAULT_MODEL, help="a name or a folder (default: %(default)s)")
    add("--detach", action="store_true", help=argparse.SUPPRESS)
    add = parser.add_mutually_exclusive_group().add_argument
    add("--data-dir", type=Path, help="the folder of a private node, which then uses the model")
    add("--port", type=int, default=_PORT, help="for a server's embedding-url (%(default)s)")
    options = parser.parse_args()
    model = model_name(options.model)
    try:
        if options.data_dir:
            _offer(options.data_dir.expanduser(), model, options.detach)
        else:
            server = _listen(model, options.port)
            print(READY, server.url, flush=True)
            server.serve_forever()
    except (OSError, OverflowError) as error:
        sys.exit(f"cannot serve the model: {error}; check --data-dir or --port")


if __name__ == "__main__":
    with suppress(KeyboardInterrupt):
        _main()
