from collections.abc import Iterator

import pytest

from nodes import cluster
from served import ROOT_KEY, Served


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Served]:
    """One node on loopback with authentication, holding the examples of its document."""
    folder = tmp_path_factory.mktemp("node")
    with cluster(folder, auth_enabled="true", root_api_key=ROOT_KEY) as (started,):
        served = Served(started.url)
        served.store_examples()
        yield served
