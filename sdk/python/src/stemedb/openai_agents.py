"""A session for the OpenAI Agents SDK that copies its messages into a memory."""

import logging
from collections.abc import Mapping
from functools import partial
from typing import Any

from ._io import in_own_thread
from .errors import StemeDBError
from .memory import AsyncMemory, Memory
from .texts import ForgottenValue, Model, _Turn

_EARLIER_ITEMS = 100  # sent with the new ones, so that a copy that failed is made up for
_log = logging.getLogger("stemedb")


class MemorySession:
    """Wraps a session of yours, which keeps the history as before.

    The messages also go into the memory, as the conversation that is named by the session's id. If
    that fails, it is logged, and the next turn copies them. Removing items from the session forgets
    nothing: call `memory.forget_text(session.text_id)` for that.

    Messages are stored as they come, and the extracting model reads them once the turn is over.
    """

    def __init__(
        self,
        session: Any,
        memory: Memory | AsyncMemory,
        *,
        source: str = "chat",
        model: Model | str | None = None,
        instructions: str = "",
        prompt_budget: int | None = None,
    ) -> None:
        self._session, self._memory = session, memory
        self._options: dict[str, Any] = {"source": source, "model": model}
        self._turn = _Turn()
        self._options |= {"instructions": instructions, "_turn": self._turn}
        self._options["prompt_budget"] = prompt_budget
        self.text_id = ""  # of the conversation, once something was added
        self.forgotten: list[ForgottenValue] = []  # what people have asked to forget so far
        self.session_id: str = session.session_id
        self.session_settings = getattr(session, "session_settings", None)
        # The runner reads their signatures, so these are the session's own methods.
        self.get_items, self.pop_item = session.get_items, session.pop_item
        self.clear_session = session.clear_session

    def __getattr__(self, name: str) -> Any:
        if name.startswith("_"):
            raise AttributeError(name)
        return getattr(self._session, name)

    async def add_items(self, items: list[Any], *, wrapper: object = None) -> None:
        """Add the items to the session, and their messages to the memory."""
        context = {} if wrapper is None else {"wrapper": wrapper}
        await self._session.add_items(items, **context)
        recent = await self._session.get_items(len(items) + _EARLIER_ITEMS, **context)
        options = {**self._options, "conversation": self.session_id}
        self._turn.over = self._ends_turn(items)
        try:
            if isinstance(self._memory, AsyncMemory):
                text = await self._memory.remember_text(recent, **options)
            else:
                text = await in_own_thread(partial(self._memory.remember_text, recent, **options))
        except StemeDBError as error:
            _log.warning("the session %r was not copied to the memory: %s", self.session_id, error)
            return
        self.text_id = text.id
        self.forgotten += text.forgotten

    def _ends_turn(self, items: list[Any]) -> bool:
        """A turn ends with the assistant's reply. One that had none ends when the user goes on."""
        roles = [item.get("role") if isinstance(item, Mapping) else None for item in items]
        return roles[-1:] == ["assistant"] or ("user" in roles and bool(self._turn.waiting))
