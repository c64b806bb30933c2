"""Reading all pages of a table or of a find."""

from collections.abc import AsyncGenerator, Awaitable, Callable, Mapping
from typing import Any, NamedTuple

PAGE_SIZE = 1000


class ListPage[R, E: Mapping[str, Any]](NamedTuple):
    """A response, its entries, and where the next ones begin."""

    response: R
    entries: list[E]
    cursor: str | None
    after: str | None


async def read_pages[R, E: Mapping[str, Any]](
    read: Callable[[dict[str, Any]], Awaitable[ListPage[R, E]]],
    start: dict[str, Any],
    *,
    unlimited: bool = False,
) -> AsyncGenerator[ListPage[R, E]]:
    """Yield the pages from the `after`, `cursor` and `limit` of `start`, each behind the last name.

    A sorted list has only offsets, which the writes of a loop would shift. So a loop that wants
    more than its first page gets what is left of a new reading. That is one request if the list
    is `unlimited`.
    """
    while True:
        page = await read(start)
        seen = {entry["subject"] for entry in page.entries}
        yield page
        if not page.cursor:
            return
        if not page.after:
            break
        start = {**start, "after": page.after, "cursor": None}

    if unlimited:
        start = {**start, "limit": None}
    pages = [await read(start)]
    while pages[-1].cursor:
        pages.append(await read({**start, "cursor": pages[-1].cursor}))

    for page in pages:
        unseen = [entry for entry in page.entries if entry["subject"] not in seen]
        seen.update(entry["subject"] for entry in unseen)
        if unseen or not page.cursor:
            yield page._replace(entries=unseen)
