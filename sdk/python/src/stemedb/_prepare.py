"""Asking the node what an agent has to sign."""

from collections.abc import Mapping
from typing import Any

from .client import AsyncClient
from .keys import Key


async def _prepare(client: AsyncClient, path: str, key: Key, body: Mapping[str, object]) -> Any:
    """Ask a route that says what an agent has to sign."""
    return await client.request("POST", path, {**body, "agent_id": key.agent_id})
