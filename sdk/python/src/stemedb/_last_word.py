"""Storing a value or a list of a Memory so that it counts, if signing once more can do that."""

import secrets
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any, cast

from . import _batch, _correction, types
from .claim import Claim
from .client import AsyncClient
from .errors import BatchError
from .facts import Remembered
from .keys import Key

_MAX_TRIES = 3  # a withdrawn claim, and then a faster clock that the first response did not mention


@dataclass
class LastWord:
    """One call of `remember` or `correct`. After `store`, `claims` are those that were stored."""

    client: AsyncClient
    key: Key
    claims: list[Claim]
    listed: bool
    dated: bool
    corrects: Sequence[str] | None = None  # None for `remember`, which no node has planned
    reason: str = ""

    async def store(self) -> Remembered:
        """Send the claims. If the node takes them for outdated ones, make them a new event."""
        answer = await self._send()
        for _ in range(_MAX_TRIES - 1):
            if not self._signs_again(answer):
                break
            event, date = secrets.token_hex(8), _wins_at(answer)
            self.claims = [_correction.with_event(each, event, date) for each in self.claims]
            answer = await self._send()
        return answer

    def _signs_again(self, answer: Remembered) -> bool:
        if answer["status"] == "quarantined" or self.dated or self.corrects is not None:
            return False
        return _correction.is_withdrawn(answer) or _wins_at(answer) > 0

    async def _send(self) -> Remembered:
        targets = list(self.corrects or ())
        if not self.listed:
            return cast(Remembered, await self._replace(targets))

        # All of a list must be stored before anything makes room for it.
        signed = [each.sign(self.key) for each in self.claims]
        answer = _as_one(await _batch.store(self.client._cluster, signed, warn=False))
        if targets and _correction.is_hidden(answer):
            answer["kept"] = targets
        elif targets:
            _correction.update_report(answer, await self._replace(targets))
        return answer

    async def _replace(self, targets: Sequence[str]) -> types.AssertResponse:
        last = self.claims[-1]
        return await _correction.replace(self.client, last, targets, self.key, self.reason)


def _wins_at(answer: Remembered) -> int:
    return answer["why_not"].get("wins_at", 0) if "why_not" in answer else 0


def _as_one(batch: types.BatchResponse) -> Remembered:
    """Report on the claims of a list as on a single one."""
    results = batch["results"]
    for result in results:
        if result["status"] == "refused":
            why = f"{result['code']}: {result.get('detail')}; {result.get('fix')}"
            raise BatchError(f"value {result['line']} of the list was refused: {why}", results)
    statuses = {result["status"] for result in results}
    status = next(s for s in ("quarantined", "created", "cosigned", "exists") if s in statuses)
    answer: dict[str, Any] = {**results[0], "status": status, "index": batch["index"]}
    del answer["line"]
    for result in results:
        if "why_not" in result:
            answer.update(counts=False, why_not=result["why_not"])
        if "hint" in result:
            answer["hint"] = result["hint"]
    for name in ("findings", "replaced", "overruled"):
        if merged := [each for result in results for each in cast(Any, result).get(name, ())]:
            answer[name] = merged
    return cast(Remembered, {**answer, "results": results})
