"""examples/postgres_copy.py against a real PostgreSQL. Only `make test-postgres` runs this file."""

import os
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import psycopg
import pytest

from nodes import ROOT, STEMECTL, cluster, run, wait_for
from stemedb import Claim, Client, Key

PACKAGE = ROOT / "sdk/python"


@pytest.fixture
def database() -> Iterator[str]:
    """A new server that listens only on a socket in its own folder."""
    found = shutil.which("initdb") or max(
        Path("/usr/lib/postgresql").glob("*/bin/initdb"), default=""
    )
    assert found, "install PostgreSQL, as with apt-get install postgresql"
    programs = Path(found).resolve().parent
    user = "nobody" if os.geteuid() == 0 else None  # it refuses to run as root

    with tempfile.TemporaryDirectory() as folder:
        if user:
            shutil.chown(folder, user)
        initdb = [str(programs / "initdb"), "--no-sync", "-A", "trust", "-U", "test", "-E", "UTF8"]
        subprocess.run([*initdb, "--locale=C", "data"], cwd=folder, user=user, check=True)

        serve = [str(programs / "postgres"), "-D", "data", "-k", folder, "-h", "", "-p", "5432"]
        address = f"host={folder} port=5432 user=test dbname=postgres"
        is_ready = [str(programs / "pg_isready"), "-q", "-d", address]
        with subprocess.Popen(serve, cwd=folder, user=user) as server:
            try:
                wait_for(lambda: subprocess.run(is_ready).returncode == 0)
                yield address
            finally:
                server.terminate()


@contextmanager
def copier(urls: list[str], database: str) -> Iterator[None]:
    """Run the example, and kill it at the end."""
    command = [sys.executable, str(PACKAGE / "examples/postgres_copy.py"), database]
    variables = {"STEMEDB_URL": ",".join(urls), "PYTHONPATH": str(PACKAGE / "src")}
    with subprocess.Popen(command, env={**os.environ, **variables}) as process:
        try:
            yield
            assert process.poll() is None
        finally:
            process.kill()


def select(database: str, query: str) -> list[tuple[object, ...]]:
    with psycopg.connect(database) as pg:
        try:
            return pg.execute(query.encode()).fetchall()
        except psycopg.errors.UndefinedTable:  # the copier is still starting
            return []


def wait_until_equal(db: Client, database: str, rows: int) -> None:
    table = db.table()
    cells = [
        (row["subject"], predicate, cell["value"], cell["verdict"])
        for row in table.rows
        for predicate, cell in sorted(row["cells"].items())
    ]
    assert len(table.rows) == rows
    wait_for(lambda: select(database, "select * from answers order by 1, 2") == cells)


def test_the_copy_equals_the_table(tmp_path: Path, database: str, key: Key) -> None:
    def state(subjects: range, predicate: str, value: str) -> list[str]:
        claims = [Claim(f"c/{n:04}", predicate, f"{value} {n}", "crm").sign(key) for n in subjects]
        db.assert_batch(claims)
        return [claim.hash for claim in claims]

    def loaded_at() -> object:
        return select(database, "select loaded_at from answers_position")

    (tmp_path / "other").mkdir()
    with cluster(tmp_path, size=3, defense="off") as nodes:
        leader = nodes[int(Client(nodes[0].url).health()["leader"].removeprefix("node"))]
        urls = [leader.url, *(node.url for node in nodes if node is not leader)]
        db = Client(urls)
        cities = state(range(1100), "city", "town")  # more than a page

        with copier(urls, database):
            tiers = state(range(20), "tier", "gold")  # while it starts or loads
            wait_until_equal(db, database, 1100)
            first_load = loaded_at()

            for claim in (tiers[0], cities[30]):  # a cell, and a whole row
                db.retract(claim, key)
            wait_until_equal(db, database, 1099)

            leader.process.kill()
            state(range(1100, 1120), "city", "village")
            wait_until_equal(db, database, 1119)

            state(range(100, 600), "tier", "silver")  # it is killed while it applies these

        db.retract(cities[31], key)
        with copier(urls, database):
            wait_until_equal(db, database, 1118)
            assert loaded_at() == first_load, "it has not continued from its position"

            run(STEMECTL, "names", "alias", "c/0040", "c/0001", "--url", urls[1])
            wait_until_equal(db, database, 1117)
            state(range(40, 41), "phone", "number")  # under the alias
            wait_until_equal(db, database, 1117)

            erasure = ("claim", "erase", "--subject", "c/0002", "--reason", "asked", "--yes")
            run(STEMECTL, *erasure, "--url", urls[1])
            wait_until_equal(db, database, 1116)

    with cluster(tmp_path / "other") as (other,), copier([other.url], database):
        db = Client(other.url)  # to the copier, this is what a restore looks like
        state(range(3), "city", "hamlet")
        wait_until_equal(db, database, 3)
