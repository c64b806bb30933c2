"""Stating an agent's name, and noticing when the agent may have had another key before."""

import warnings
from contextlib import aclosing

from . import types
from .claim import Claim
from .client import AsyncClient
from .errors import AgentKeyWarning, APIError, StemeDBError
from .keys import KEY_VARIABLE, Key, _new_keys

_DEFAULT_AGENT = "default"  # which is nobody's name
_MAX_NAMES = 5000  # as in the Go SDK
_CHECKED_CLAIMS = 100


class Introduction:
    """Gives a key its name, once, in the claim that the console and the MCP tools read."""

    def __init__(self, agent: str, private: bool) -> None:
        self._name = agent.strip()
        self.named = self._name not in ("", _DEFAULT_AGENT)
        self._done = not self.named
        self._private = private  # a folder has reported other keys already
        self._checked = private
        self._notes: list[str] = []

    async def check_new_key(self, client: AsyncClient, prefix: str, key: Key) -> None:
        """Warn once if a newly made key is about to change a scope with claims of older keys."""
        if self._checked or not prefix or _new_keys.get(key.agent_id) is not False:
            return

        try:
            page = await client.query(prefix + "*", aliases=False, limit=_CHECKED_CLAIMS)
        except APIError:  # a refused read must not stop a write, and the next one tries again
            return
        self._checked = True

        signers = [claim["signatures"][0]["agent_id"] for claim in page["assertions"]]
        older = [each for each in signers if each not in _new_keys]
        if not older or _new_keys[key.agent_id]:
            return

        _new_keys[key.agent_id] = True
        problem = (
            f'agent "{self._name}" has the new key {key.agent_id[:12]}, so it cannot update or '
            f'forget what {older[0][:12]} has stored in the scope "{prefix[:-1]}". '
            f"If that was the same agent, keep the keyring between runs, or set {KEY_VARIABLE}"
        )
        self._notes.append(problem)
        warnings.warn(problem, AgentKeyWarning, stacklevel=1)

    async def make(self, client: AsyncClient, key: Key) -> list[str]:
        """Return notes for the result of a write, which must not fail because of this."""
        notes = self._notes
        self._notes = []
        return notes + await self._introduce(client, key)

    async def _introduce(self, client: AsyncClient, key: Key) -> list[str]:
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
        own = await _names(client, subject)
        if own.get(key.agent_id) == self._name:
            return ""
        if own:
            return (
                f'agent "{self._name}" signs with the key {me} of agent "{own[key.agent_id]}", '
                "so the two count as one; give each a key of its own"
            )
        names = {} if self._private else await _names(client, "agent:*")
        claim = Claim(subject, "name", self._name, subject, confidence=0.8)
        await client.assert_claim(claim.sign(key))
        others = [each for each in names if names[each] == self._name and each != key.agent_id]
        if not others or _new_keys.get(key.agent_id):
            return ""
        return (
            f'agent "{self._name}" has the new key {me}, but wrote with {others[0][:12]} before; '
            "it cannot correct or forget what it said then. "
            f"Keep the keyring between runs, or set {KEY_VARIABLE}"
        )


async def _names(client: AsyncClient, subject: str) -> dict[str, str]:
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
