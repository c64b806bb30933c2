"""Telling from a refusal, and from a node's version, that the node is too old for a request."""

import re
from collections.abc import Mapping
from typing import Any

from ._io import Reply
from .errors import APIError

NODE_HEADER = "X-Stemedb-Node"

_OWN_VERSION = (0, 11)
_NOT_UNDERSTOOD = frozenset(
    {"route_not_found", "method_not_allowed", "unknown_parameter", "unknown_field"}
)


def not_understood(refusal: APIError, reply: Reply) -> bool:
    """Whether a node has refused something that a later version may have added."""
    return NODE_HEADER in reply.headers and refusal.code in _NOT_UNDERSTOOD


def old_version(status: Mapping[str, Any], name: str) -> str:
    """Return the version of a member if that is lower than this SDK's, or else "".

    `status` is the answer of /v1/cluster. It is empty if the node does not tell, as for an API key
    with a scope.
    """
    versions = {member["node"]: member["version"] for member in status.get("members", ())}
    version: str = versions.get(name, "")
    numbers = re.match(r"(\d+)\.(\d+)", version)
    return version if numbers and (int(numbers[1]), int(numbers[2])) < _OWN_VERSION else ""
