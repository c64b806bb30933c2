"""Telling from a refusal, and from a node's version, that the node is too old for a request."""

import re
from collections.abc import Mapping
from typing import Any

from ._http import CLUSTER_HEADER
from ._io import Reply
from .errors import APIError

NODE_HEADER = "X-Stemedb-Node"

_NEEDED = (0, 5)  # nodes of this version understand every request but _LATER_PARAMETERS
_NEEDED_FOR_LENSES = (0, 4)
# The last version that refuses a query parameter, by its path and name.
_LATER_PARAMETERS = {
    ("/v1/assert/batch", "standing"): "0.6",
    ("/v1/assert/batch", "unchanged_since"): "0.7",
    ("/v1/assert/batch", "cluster_id"): "0.7",
    ("/v1/answer", "previously"): "0.7",
}
_NOT_UNDERSTOOD = frozenset(
    {"route_not_found", "method_not_allowed", "unknown_parameter", "unknown_lens", "unknown_field"}
)


def not_understood(refusal: APIError, reply: Reply) -> bool:
    """Whether a node has refused something that a later version may have added."""
    if NODE_HEADER not in reply.headers:
        return False
    # Before version 0.3, this was the code for an unknown route, and no answer named its cluster.
    if refusal.code == "not_found":
        return CLUSTER_HEADER not in reply.headers
    return refusal.code in _NOT_UNDERSTOOD


def old_version(status: Mapping[str, Any], name: str, path: str, refusal: APIError) -> str:
    """Return the version of a member if that accounts for a refusal, or else "".

    `status` is the answer of /v1/cluster. It is empty if the node does not tell, as for an API key
    with a scope.
    """
    versions = {member["node"]: member["version"] for member in status.get("members", ())}
    version: str = versions.get(name, "")
    last = _LATER_PARAMETERS.get((path, refusal.field or ""))
    if last and refusal.code == "unknown_parameter":
        return version or f"{last} or older"
    if not version and _cannot_plan_forgetting(path, refusal):
        return "0.4 or older"
    needed = _NEEDED_FOR_LENSES if refusal.code == "unknown_lens" else _NEEDED
    numbers = re.match(r"(\d+)\.(\d+)", version)
    return version if numbers and (int(numbers[1]), int(numbers[2])) < needed else ""


def _cannot_plan_forgetting(path: str, refusal: APIError) -> bool:
    """Whether a refusal is one that only nodes before version 0.5 give."""
    return (path, refusal.code, refusal.field) == ("/v1/forget/prepare", "unknown_field", "records")
