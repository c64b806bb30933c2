"""Reading all pages of a table or of a find."""

from collections.abc import AsyncGenerator, Awaitable, Callable
from typing import NamedTuple, TypeVar

P = TypeVar("P")

PAGE_SIZE = 1000


class PageEnd(NamedTuple):
    """How many entries a page has, and where the next one begins."""

    entries: int
    cursor: str | None
    after: str | None


async def read_pages(
    read: Callable[[str | None, str | None], Awaitable[tuple[P, PageEnd]]],
    after: str | None,
    cursor: str | None,
) -> AsyncGenerator[P, None]:
    """Yield each page that `read(after, cursor)` returns.

    It continues behind the last name where it can, and else by the offset, as in a sorted list.
    """
    first, skipped, seen = after, cursor or "0", 0

    def offset() -> str:
        return str(int(skipped) + seen)

    while True:
        page, end = await read(after, cursor)
        yield page
        if not end.cursor:
            return
        seen += end.entries
        after, cursor = (end.after, None) if end.after else (first, offset())
