"""Reading all pages of a table or of a find."""

from collections.abc import AsyncGenerator, Awaitable, Callable
from typing import NamedTuple, TypeVar

from .errors import APIError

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

    It continues behind the last name where it can, and else by the offset: in a sorted list, and
    at a node of version 0.7.
    """
    first, skipped, seen = after, cursor or "0", 0

    def offset() -> str:
        return str(int(skipped) + seen)

    while True:
        try:
            page, end = await read(after, cursor)
        except APIError as refusal:
            if (refusal.code, refusal.field) != ("unknown_parameter", "after") or after == first:
                raise
            page, end = await read(first, offset())

        yield page
        if not end.cursor:
            return
        seen += end.entries
        after, cursor = (end.after, None) if end.after else (first, offset())
