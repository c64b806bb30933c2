"""Keeps the PostgreSQL table `answers` equal to StemeDB's resolved table.

    pip install 'psycopg[binary]'
    python postgres_copy.py postgresql://localhost/shop

It finds StemeDB through STEMEDB_URL and STEMEDB_API_KEY. Each change is committed together with its
position in the change feed, so you can stop the program at any moment and start it again.
"""

import asyncio
import logging
import sys
import time
from typing import Any

import psycopg
from psycopg.types.json import Jsonb

from stemedb import APIError, AsyncClient, StemeDBError
from stemedb.types import Event, TableRow

Postgres = psycopg.AsyncConnection[tuple[Any, ...]]

SCHEMA = """
create table if not exists answers (
    subject text, predicate text, value jsonb, verdict text not null,
    primary key (subject, predicate)
);
create table if not exists answers_position (
    cluster_id text not null, position text not null, loaded_at timestamptz not null
);
"""

# No event says that a period has begun or ended, which a diff does, or that ageing has changed an
# answer, which only a new load shows.
DIFF_SECONDS, RELOAD_SECONDS = 10, 3600
# How far the clocks of this machine and of StemeDB may differ.
CLOCK_SECONDS = 60
# So many names always fit into a URL.
NAMES_PER_READ = 16


async def insert(pg: Postgres, row: TableRow) -> None:
    cells = [
        (row["subject"], predicate, Jsonb(cell["value"]), cell["verdict"])
        for predicate, cell in row["cells"].items()
    ]
    await pg.cursor().executemany("insert into answers values (%s, %s, %s, %s)", cells)


async def load(db: AsyncClient, pg: Postgres) -> None:
    """Replace the whole copy. Its readers see the old one until this has ended."""
    # The position comes first, so that the feed repeats whatever changes between two pages.
    cluster = (await db.health())["cluster_id"]
    position = (await db.query(limit=1, cluster_id=cluster))["index"]

    async with pg.transaction():
        await pg.execute("delete from answers; delete from answers_position")
        async for row in db.rows(cluster_id=cluster, strict=False):
            await insert(pg, row)
        await pg.execute(
            "insert into answers_position values (%s, %s, now())", (cluster, str(position))
        )


async def refresh(db: AsyncClient, pg: Postgres, subjects: list[str]) -> None:
    """Read some subjects again. Doing so twice is harmless."""
    for start in range(0, len(subjects), NAMES_PER_READ):
        names = subjects[start : start + NAMES_PER_READ]
        rows = (await db.table(entity=names)).rows
        # A subject without answers has no row, and an alias has the row of its main name.
        outdated = names + [row["subject"] for row in rows]
        await pg.execute("delete from answers where subject = any(%s)", (outdated,))
        for row in rows:
            await insert(pg, row)


async def apply(db: AsyncClient, pg: Postgres, events: list[Event]) -> None:
    if not events:
        return
    subjects = sorted({question["subject"] for event in events for question in event["questions"]})

    async with pg.transaction():
        await refresh(db, pg, subjects)
        await pg.execute("update answers_position set position = %s", (events[-1]["position"],))


async def apply_diff(db: AsyncClient, pg: Postgres, since: int) -> int:
    """Read again what has changed since a time, and return where the next diff begins."""
    pages = [await db.diff(since)]
    while cursor := pages[-1].get("next_cursor"):
        pages.append(await db.diff(since, cursor=cursor))
    subjects = sorted({question["subject"] for page in pages for question in page["questions"]})

    async with pg.transaction():
        await refresh(db, pg, subjects)
    return pages[0]["to"] - 1


async def follow(db: AsyncClient, pg: Postgres) -> None:
    """Apply the changes behind the saved position, and return when the copy must be loaded."""
    saved = await pg.execute(
        "select cluster_id, position, extract(epoch from now() - loaded_at) from answers_position"
    )
    found = await saved.fetchone()
    if found is None:
        return
    cluster, position, age = found

    # Events gather here while the earlier ones are applied, so a burst takes few transactions.
    waiting: asyncio.Queue[Event | Exception] = asyncio.Queue(1000)
    watching = asyncio.create_task(watch(db, cluster, position, waiting))

    since, due = int(time.time() - float(age)) - CLOCK_SECONDS, time.monotonic() + DIFF_SECONDS
    try:
        async with asyncio.timeout(RELOAD_SECONDS - float(age)):
            while True:
                if time.monotonic() >= due:
                    since = await apply_diff(db, pg, since)
                    due = time.monotonic() + DIFF_SECONDS

                events = await take_all(waiting, due - time.monotonic())
                if any("questions" not in event for event in events):  # such as an erasure
                    return
                await apply(db, pg, events)
    except TimeoutError:
        return
    except APIError as refusal:
        if refusal.code != "history_mismatch":  # which follows a restore from a backup
            raise
    finally:
        watching.cancel()
        await asyncio.wait([watching])


async def watch(
    db: AsyncClient, cluster: str, position: str, waiting: asyncio.Queue[Event | Exception]
) -> None:
    """Queue the events behind a position, and at last the error that ends them."""
    try:
        async for event in db.watch(after=position, cluster_id=cluster, events="all"):
            await waiting.put(event)
    except Exception as error:
        await waiting.put(error)


async def take_all(waiting: asyncio.Queue[Event | Exception], seconds: float) -> list[Event]:
    """Return the events that have gathered, and wait some seconds for the first."""
    events: list[Event] = []
    while not events or not waiting.empty():
        try:
            async with asyncio.timeout(seconds):
                item = await waiting.get()
        except TimeoutError:
            break
        if isinstance(item, Exception):
            raise item
        events.append(item)
    return events


async def main(database: str) -> None:
    async with AsyncClient() as db, await Postgres.connect(database, autocommit=True) as pg:
        # A second copier waits here until the first has ended.
        await pg.execute("select pg_advisory_lock(hashtext('answers'))")
        await pg.execute(SCHEMA)
        while True:
            try:
                await follow(db, pg)
                await load(db, pg)
            except StemeDBError as error:
                logging.warning("trying again from the saved position: %s", error)
                await asyncio.sleep(1)


if __name__ == "__main__":
    asyncio.run(main(sys.argv[1]))
