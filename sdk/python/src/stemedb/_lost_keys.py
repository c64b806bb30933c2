"""Asking the node whether claims that a memory cannot replace or forget are its own agent's."""

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any

from ._prepare import _prepare
from .claim import Claim
from .client import AsyncClient
from .errors import LostKeyError
from .forgetting import StillStated
from .keys import Key

_NOBODY = "0" * 64  # the agent of a decision
_MAX_SHOWN = 100  # claims of any size fit into one request
_MAX_SIGNERS = 1000
_NOTHING_STORED = "no fact was stored, because the earlier value would stay"


@dataclass(frozen=True)
class Identity:
    """What tells an agent's claims from those of other agents. The client keeps to its scope."""

    client: AsyncClient
    key: Key
    # It is "" for the default agent. None stands for an agent that is known only by a given key.
    name: str | None

    async def check_claims(self, claims: Sequence[Claim], outdated: Sequence[str] = ()) -> None:
        """Raise LostKeyError unless some claims can replace what the agent said before."""
        await self._check(_NOTHING_STORED, claims=_unsigned(claims), outdated=outdated)

    async def check_correction(self, claims: Sequence[Claim], replaces: object) -> None:
        """Like `check_claims`, for what it said for any source."""
        await self._check(_NOTHING_STORED, updates=_unsigned(claims), replaces=replaces)

    async def check_forgotten(self, others: Sequence[StillStated]) -> None:
        """Raise LostKeyError if some of what is still stated is this agent's."""
        by_signer = {each.agent_id: each.hash for each in others if each.agent_id != _NOBODY}
        if by_signer:
            await self._check(
                "not all of it is forgotten", others=[*by_signer.values()][:_MAX_SIGNERS]
            )

    async def has_lost_key(self) -> bool:
        """Whether the scope has facts that this agent has signed with another key."""
        return await self._ask({"all": True}) is not None

    async def _check(self, problem: str, **request: object) -> None:
        if why := await self._ask(request):
            raise LostKeyError(f"{problem}: {why['detail']}; {why['fix']}")

    async def _ask(self, request: dict[str, object]) -> Any:
        if self.name is None:
            return None

        body = {name: value for name, value in {**request, "name": self.name}.items() if value}
        checked = await _prepare(self.client, "/v1/signers/check", self.key, body)
        return checked.get("lost_key")


def _unsigned(claims: Sequence[Claim]) -> list[dict[str, Any]]:
    return [{**each._fields, "signatures": []} for each in claims[:_MAX_SHOWN]]
