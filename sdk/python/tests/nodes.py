"""Real nodes on loopback, from the binaries that `make build` leaves in bin/."""

import os
import random
import socket
import subprocess
import time
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import dataclass
from functools import partial
from pathlib import Path

from stemedb import Client, StemeDBError

ROOT = Path(__file__).resolve().parents[3]
STEMEDB, STEMECTL = ROOT / "bin/stemedb", ROOT / "bin/stemectl"


@dataclass
class Node:
    url: str
    process: subprocess.Popen[bytes]
    log: Path


def run(*command: str | Path, cwd: Path | None = None, **variables: str) -> str:
    """Run a program that must succeed, and return its output."""
    environment = {**os.environ, **variables}
    done = subprocess.run(command, cwd=cwd, env=environment, capture_output=True, text=True)
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


def wait_for(condition: Callable[[], object]) -> None:
    deadline = time.monotonic() + 90
    while not condition():
        assert time.monotonic() < deadline, f"gave up waiting for {condition}"
        time.sleep(0.05)


def free_addresses() -> Iterator[str]:
    # Below the ports of outgoing connections, which could take one before a node does.
    for port in range(random.randrange(12000, 17000), 18000):
        try:
            socket.create_server(("127.0.0.1", port)).close()
        except OSError:
            continue
        yield f"127.0.0.1:{port}"


@contextmanager
def cluster(folder: Path, size: int = 1, **settings: str) -> Iterator[list[Node]]:
    """Run nodes with the given flags of `stemedb serve`."""
    addresses = free_addresses()
    peers = [next(addresses) for _ in range(size)]
    nodes = []
    with ExitStack() as stack:
        for number, peer in enumerate(peers):
            flags = {
                "node_id": f"node{number}",
                "data_dir": folder / f"node{number}",
                "http_addr": next(addresses),
                "gossip_addr": next(addresses),
                "cluster_addr": peer,
                "bootstrap_expect": size,
                "trust_interval": "1h",
                "truth_interval": "1h",
                **({"join": ",".join(peers)} if size > 1 else {}),
                **settings,
            }
            arguments = [f"--{name.replace('_', '-')}={value}" for name, value in flags.items()]
            log = folder / f"node{number}.log"
            with log.open("wb") as out:
                process = subprocess.Popen([STEMEDB, "serve", *arguments], stdout=out, stderr=out)
            stack.enter_context(process)
            stack.callback(process.kill)
            nodes.append(Node(f"http://{flags['http_addr']}", process, log))
        for node in nodes:
            wait_for(partial(_is_ready, node, size, settings.get("root_api_key")))
        yield nodes


def _is_ready(node: Node, size: int, api_key: str | None) -> bool:
    assert node.process.poll() is None, node.log.read_text()
    with Client(node.url, api_key=api_key, attempts=1) as db, suppress(StemeDBError):
        return len(db.node_keys()["keys"]) == size
    return False
