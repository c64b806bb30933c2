"""Checking that the node's records for forgetting are about what was asked for.

The node alone decides which names are aliases, and which values count as the same.
"""

import re
import time
from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from . import types
from ._question_names import QuestionNames, hash_of
from ._scope import Scope
from .client import AsyncClient
from .errors import VerificationError
from .facts import _PASSAGE

_FAULTY = "the node's plan for forgetting is faulty, so nothing was signed"
_MAX_CLOCK_DIFFERENCE = 24 * 60 * 60
_TEXT_ID_DIGITS = 16
_PLACE = re.compile(r"text:([0-9a-f]{16})#([0-9]+)\Z")  # the end of the subject of a passage


@dataclass
class Checker:
    """Compares the pages of a plan with its request."""

    client: AsyncClient
    scope: Scope
    request: Mapping[str, Any]
    _names: QuestionNames = field(init=False)

    def __post_init__(self) -> None:
        self._names = QuestionNames(self.client)

    async def check(self, page: types.ForgetResponse) -> None:
        """Raise VerificationError unless every record of a page may be signed."""
        records = page.get("records", [])
        for record in records:
            if problem := await self._problem(record):
                claim = record["superseded"][:12]
                raise VerificationError(f"{_FAULTY}: the record for claim {claim} {problem}")
        retracted = {each["superseded"] for each in records if each["type"] == "Retracts"}
        if retracted != set([] if self.request["erase"] else page["claims"]):
            raise VerificationError(f"{_FAULTY}: it does not retract the claims that it should")

    async def _problem(self, record: Mapping[str, Any]) -> str:
        claim, replacement = record["claim"], record.get("replacement")
        if hash_of(claim) != record["superseded"]:
            return "shows another claim"
        if abs(record["timestamp"] - time.time()) > _MAX_CLOCK_DIFFERENCE:
            return "is dated more than a day from now; check the clocks here and on the node"
        if not self.scope.contains(claim["subject"]):
            return "is outside the scope"
        if record["type"] not in ("Retracts", "Restores", "Replaces"):
            return "has an unexpected type"
        if (replacement is not None) != (record["type"] == "Replaces"):
            return "has an unexpected replacement"
        if replacement is not None and not _only_lacks_period(replacement, claim):
            return "has an unexpected replacement"
        return "" if await self._is_asked_for(record) else "is not about what was to be forgotten"

    async def _is_asked_for(self, record: Mapping[str, Any]) -> bool:
        """A claim may come back only on a question that the forgotten text is about."""
        claim, cause = record["claim"], record.get("cause")
        if "request" in self.request:  # a person's, which also takes the messages with the value
            if claim["predicate"] == _PASSAGE:
                metadata = claim.get("source_metadata") or {}
                return record["type"] == "Retracts" and "stemedb:message" in metadata
            question = (self.request["subject"], self.request["predicate"])
            return await self._names.is_on(claim, *question)
        if record["type"] != "Retracts":
            if cause is None or not self._is_of_text(cause):
                return False
            return await self._names.is_on(claim, cause["subject"], cause["predicate"])
        if "subject" in self.request and not self._is_of_message(claim):
            subject, predicate = self.request["subject"], self.request["predicate"]
            return await self._names.is_on(claim, subject, predicate)
        return "all" in self.request or self._is_of_text(claim)

    def _is_of_text(self, claim: Mapping[str, Any]) -> bool:
        text = claim["source_hash"][:_TEXT_ID_DIGITS]
        return text == self.request.get("text") or self._is_of_message(claim)

    def _is_of_message(self, claim: Mapping[str, Any]) -> bool:
        """Whether a claim is of the same message as the named passage, or drawn from its text."""
        place = _PLACE.search(self.request.get("subject", ""))
        if not place or self.request["predicate"] != _PASSAGE:
            return False
        if claim["source_hash"][:_TEXT_ID_DIGITS] != place[1]:
            return False
        if claim["predicate"] != _PASSAGE:
            return bool(claim.get("derived_from"))
        match (claim.get("source_metadata") or {}).get("stemedb:message"):
            case {"first": int(first), "last": int(last)}:
                return first <= int(place[2]) <= last
        return False


def _only_lacks_period(replacement: Mapping[str, Any], old: Mapping[str, Any]) -> bool:
    """Whether a replacement is the old claim without its period of validity.

    It may have another count in "again", which tells it from an equal claim that was withdrawn.
    """
    metadata = dict(old.get("source_metadata") or {})
    for name in ("valid_from", "valid_until", "again"):
        metadata.pop(name, None)
    again = (replacement.get("source_metadata") or {}).get("again")
    if isinstance(again, int):
        metadata["again"] = again
    expected = hash_of({**old, "source_metadata": metadata})
    return not replacement.get("signatures") and hash_of(replacement) == expected
