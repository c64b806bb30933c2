"""Storing a value or a list of a Memory so that it counts, if signing once more can do that."""

import secrets
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any, cast

from . import _batch, _correction, types
from .claim import Claim
from .client import AsyncClient
from .entries import Supersession
from .errors import BatchError
from .facts import Remembered
from .keys import Key

_MAX_CORRECTED = 16  # by one request
_MAX_TRIES = 3  # a withdrawn claim, and then a faster clock that the first response did not mention


@dataclass
class LastWord:
    """One call of `remember` or `correct`. After `store`, `claims` are those that were stored."""

    client: AsyncClient
    key: Key
    claims: list[Claim]
    listed: bool
    dated: bool
    corrects: Sequence[str] | None = None  # None for `remember`
    reason: str = ""

    async def store(self) -> Remembered:
        """Send the claims. If the node takes them for outdated ones, make them a new event."""
        answer = await self._send()
        for _ in range(_MAX_TRIES - 1):
            if not self._signs_again(answer):
                break
            event, date = secrets.token_hex(8), 0 if self.dated else _wins_at(answer)
            self.claims = [_correction.with_event(each, event, date) for each in self.claims]
            answer = await self._send()
        return answer

    def _signs_again(self, answer: Remembered) -> bool:
        if answer["status"] == "quarantined":
            return False
        if self.dated:  # it keeps its hash, unless it is a correction back
            return self.corrects is not None and _withdrawn(answer)
        return _withdrawn(answer) or _wins_at(answer) > 0

    async def _send(self) -> Remembered:
        targets = list(self.corrects or ())
        first, rest = targets[:_MAX_CORRECTED], targets[_MAX_CORRECTED:]
        if self.listed:  # all of it must be stored before anything makes room for it
            signed = [each.sign(self.key) for each in self.claims]
            answer = _as_one(await _batch.store(self.client._cluster, signed, warn=False))
            if first and _hidden(answer):
                answer["kept"] = first
            elif first:
                _update_report(answer, await self._correct(first))
        else:
            answer = cast(Remembered, await self._correct(first))

        if rest and _fails_despite(answer, rest):
            answer["kept"] = answer.get("kept", []) + rest
        elif rest:
            for old in rest:
                entry = Supersession(old, "Replaces", self.claims[-1].hash, self.reason)
                await self.client._cluster.write(entry.route, entry.sign(self.key).to_json())
            _update_report(answer, await self._correct(first if "kept" in answer else []))
        return answer

    async def _correct(self, targets: Sequence[str]) -> types.AssertResponse:
        return await _correction.send(self.client, self.claims[-1], targets, self.key, self.reason)


def _fails_despite(answer: Remembered, rest: Sequence[str]) -> bool:
    """Whether a correction cannot count even if the rest of its targets are withdrawn."""
    if _hidden(answer):
        return True
    in_the_way = answer["why_not"].get("claims") if "why_not" in answer else None
    return "kept" in answer and not (in_the_way and in_the_way[0]["hash"] in rest)


def _hidden(answer: Remembered) -> bool:
    return answer["status"] == "quarantined" or _withdrawn(answer)


def _wins_at(answer: Remembered) -> int:
    return answer["why_not"].get("wins_at", 0) if "why_not" in answer else 0


def _withdrawn(answer: Remembered) -> bool:
    return "hint" in answer or ("why_not" in answer and answer["why_not"]["reason"] == "retracted")


def _update_report(answer: Remembered, later: types.AssertResponse) -> None:
    """Take over what a later request has found out about the same statement."""

    def copy(into: Any, *names: str) -> None:
        for name in names:
            into.pop(name, None)
        into.update({name: value for name, value in later.items() if name in names})

    copy(answer, "index", "counts", "why_not", "kept", "own_claims")
    for result in answer.get("results", ()):
        copy(result, "counts", "why_not")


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
