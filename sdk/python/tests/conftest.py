import gc
import os
import secrets
from collections.abc import Iterator

import pytest

from fake_node import FakeNodes
from nodes import cluster
from stemedb import Client, Key


@pytest.fixture(scope="session", autouse=True)
def _own_environment(tmp_path_factory: pytest.TempPathFactory) -> Iterator[None]:
    """Keep the tests away from the developer's cluster, keys and tracing service."""
    with pytest.MonkeyPatch.context() as patch:
        for name in list(os.environ):
            if name.startswith(("STEMEDB_", "LANGCHAIN_", "LANGSMITH_")):
                patch.delenv(name)
        patch.setenv("STEMEDB_KEYRING", str(tmp_path_factory.mktemp("keys")))
        yield


@pytest.fixture(scope="module", autouse=True)
def _short_collections() -> None:
    """Keep the garbage of earlier modules, and the libraries' objects, out of later collections.

    Going through them, and ending forgotten nodes, can stall a request beyond its time limit.
    """
    gc.collect()
    gc.freeze()


@pytest.fixture(scope="session")
def url(tmp_path_factory: pytest.TempPathFactory) -> Iterator[str]:
    with cluster(tmp_path_factory.mktemp("open")) as (node,):
        yield node.url


@pytest.fixture(scope="session")
def secured(tmp_path_factory: pytest.TempPathFactory) -> Iterator[tuple[str, str]]:
    """The URL and the root key of a node with authentication."""
    root, folder = secrets.token_hex(32), tmp_path_factory.mktemp("secured")
    with cluster(folder, auth_enabled="true", root_api_key=root) as (node,):
        yield node.url, root


@pytest.fixture(scope="session")
def db(url: str) -> Iterator[Client]:
    with Client(url) as client:
        yield client


@pytest.fixture
def key() -> Key:
    return Key.generate()


@pytest.fixture
def name() -> str:
    """A subject or scope that no other test uses."""
    return "n" + secrets.token_hex(6)


@pytest.fixture
def fake() -> Iterator[FakeNodes]:
    with FakeNodes() as nodes:
        yield nodes
