"""Noticing that claims which a memory cannot replace or forget are its agent's, by another key."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass

from ._introduction import names_of
from .client import AsyncClient
from .errors import APIError, LostKeyError
from .keys import KEY_VARIABLE

_NOBODY = "0" * 64  # the agent of a decision


@dataclass(frozen=True)
class Identity:
    """What tells an agent's claims from those of other agents."""

    client: AsyncClient
    agent_id: str
    # It is "" for the default agent. None stands for an agent that is known only by a given key.
    name: str | None

    async def check(self, claims: Iterable[tuple[str, str]], problem: str) -> None:
        """Raise LostKeyError if one of some claims, each a signer and a hash, is this agent's."""
        if self.name is None:
            return

        for signer, claim in dict(claims).items():
            if signer in (self.agent_id, _NOBODY) or not await self._is_same_agent(signer, claim):
                continue
            if await self._succeeds(signer):
                continue
            raise LostKeyError(
                f"{problem}: this agent has stored the claim {claim[:12]} with another signing "
                f"key. Give it that key again, and keep it in a keyring or in {KEY_VARIABLE}. "
                "If the key is lost, have an administrator run "
                f"`stemectl keys signing-keys succeed {signer} {self.agent_id}`, and call again. "
                "If it is another agent's, give each agent a name and a source of its own"
            )

    async def _is_same_agent(self, signer: str, claim: str) -> bool:
        """Agents go by their names. Where there are none, all memories count as one agent."""
        try:
            name = (await names_of(self.client, f"agent:{signer}")).get(signer, "")
        except APIError as error:
            if error.code != "out_of_scope":  # a restricted API key neither reads nor states names
                raise
        else:
            if name or self.name:
                return name == self.name

        metadata = (await self.client.get(claim)).get("source_metadata")
        return isinstance(metadata, Mapping) and metadata.get("agent") == signer[:12]

    async def _succeeds(self, signer: str) -> bool:
        page = await self.client.request("GET", "/v1/signing-keys", agent_id=self.agent_id)
        line = [key["agent_id"] for key in page["keys"]]  # from the first to the last
        return signer in line and self.agent_id not in line[: line.index(signer)]
