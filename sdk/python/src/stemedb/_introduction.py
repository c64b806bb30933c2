"""Stating an agent's name, and noticing when the agent may have had another key before."""

import warnings
from contextlib import aclosing

from . import types
from .claim import Claim
from .client import AsyncClient
from .errors import AgentKeyWarning, APIError, StemeDBError
from .keys import KEY_VARIABLE, Key

_DEFAULT_AGENT = "default"  # which is nobody's name
_MAX_NAMES = 5000  # as in the Go SDK


class Introduction:
    """Gives a key its name, once, in the claim that the console and the MCP tools read."""

    def __init__(self, agent: str, private: bool) -> None:
        self._name = agent.strip()
        self.named = self._name not in ("", _DEFAULT_AGENT)
        self._done = not self.named
        self._private = private  # a folder has reported other keys already

    @property
    def name(self) -> str:
        """The agent's name, or "" if it has none."""
        return self._name if self.named else ""

    async def make(self, client: AsyncClient, key: Key) -> list[str]:
        """Return notes for the result of a write, which must not fail because of this."""
        if self._done:
            return []
        self._done = True
        try:
            problem = await self._state_name(client, key)
        except StemeDBError as error:
            # An API key that is restricted to other subjects leaves its agent without a name.
            restricted = isinstance(error, APIError) and error.code == "out_of_scope"
            return [] if restricted else [f"the agent's name was not stored: {error}"]
        if not problem:
            return []
        warnings.warn(problem, AgentKeyWarning, stacklevel=1)
        return [problem]

    async def _state_name(self, client: AsyncClient, key: Key) -> str:
        subject, me = f"agent:{key.agent_id}", key.agent_id[:12]
        own = await _names_of(client, subject)
        if own.get(key.agent_id) == self._name:
            return ""
        if own:
            return (
                f'agent "{self._name}" signs with the key {me} of agent "{own[key.agent_id]}", '
                "so the two count as one; give each a key of its own"
            )
        names = {} if self._private else await _names_of(client, "agent:*")
        claim = Claim(subject, "name", self._name, subject, confidence=0.8)
        await client.assert_claim(claim.sign(key))
        others = [each for each in names if names[each] == self._name and each != key.agent_id]
        if not others:
            return ""
        return (
            f'agent "{self._name}" has the new key {me}, but wrote with {others[0][:12]} before; '
            "it cannot correct or forget what it said then. "
            f"Keep the keyring between runs, or set {KEY_VARIABLE}"
        )


async def _names_of(client: AsyncClient, subject: str) -> dict[str, str]:
    """Return the newest name of each agent, by its id."""
    names, read = dict[str, str](), 0
    async with aclosing(client._claims(subject, "name", {"aliases": False})) as claims:
        async for claim in claims:
            if _is_own_name(claim):
                agent_id = claim["subject"].removeprefix("agent:")
                names.setdefault(agent_id, str(claim["object"]["value"]).strip())
            if (read := read + 1) == _MAX_NAMES:
                break
    return names


def _is_own_name(claim: types.Assertion) -> bool:
    return claim["object"]["type"] == "Text" and any(
        claim["subject"] == f"agent:{each['agent_id']}" for each in claim["signatures"]
    )
