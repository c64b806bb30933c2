"""The condition of a write, and what a node says when it refuses such a write."""

import numbers

from . import _batch, _normalize
from ._statement import Statement
from .errors import APIError, InvalidError
from .types import WhyNot

MAX_CLAIMS = 512  # of one log entry


def parameters(unchanged_since: object, cluster_id: object) -> dict[str, object]:
    """Return the query parameters of a condition. There are none for an unconditional write."""
    if unchanged_since is None:
        if cluster_id is not None:
            detail = "cluster_id belongs to a condition; give both, or neither"
            raise InvalidError("missing_field", "unchanged_since", detail)
        return {}

    whole = not isinstance(unchanged_since, bool)
    if not (whole and isinstance(unchanged_since, numbers.Integral)) or unchanged_since < 0:
        detail = f"got {unchanged_since!r:.50}; give the index of a read or of a conditional write"
        raise InvalidError("invalid_field", "unchanged_since", detail)

    if cluster_id is not None:
        _normalize.text(cluster_id, "cluster_id", "invalid_field")
    return {"unchanged_since": unchanged_since, "cluster_id": cluster_id}


def check_size(statements: list[Statement]) -> None:
    """Refuse what cannot be one log entry. Only the node knows the exact size of its records."""
    claims = sum(len(each.claims) for each in statements)
    if claims > MAX_CLAIMS or sum(each.size for each in statements) > _batch.MAX_BYTES:
        detail = f"a conditional write holds at most {MAX_CLAIMS} values and 256 KiB"
        raise InvalidError("too_large", "", f"{detail}; write fewer rows at once")


def uncounted(statements: list[Statement], refusal: APIError) -> list[tuple[Statement, WhyNot]]:
    """Return the statement and the reason for each claim that a node says would not count."""
    by_line = [each for each in statements for _ in each.claims]
    return [
        (by_line[each["line"] - 1], each["why_not"]) for each in refusal.problem.get("lines", ())
    ]
