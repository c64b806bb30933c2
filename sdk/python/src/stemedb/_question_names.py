"""Checking the claims in a node's plan against a question."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from ._reads import Reads
from .claim import Claim
from .errors import InvalidError
from .types import PredicatesResponse


@dataclass
class QuestionNames:
    """Remembers the names for which aliases were read, with those aliases."""

    client: Reads
    _subjects: dict[str, list[str]] = field(default_factory=dict)
    _predicates: dict[str, list[str]] = field(default_factory=dict)

    async def is_on(self, claim: Mapping[str, Any], subject: str, predicate: str) -> bool:
        """Another name must be an alias that ordinary reads follow too."""
        if claim["subject"] != subject and subject not in self._subjects:
            answer = await self.client.skeptic(subject, predicate, limit=1)
            self._subjects[subject] = answer["explanation"].get("aliases", [])
        if claim["predicate"] != predicate and predicate not in self._predicates:
            known = await self.client._get(PredicatesResponse, "/v1/predicates", {}, name=predicate)
            description: Any = known["predicates"][0].get("description", {"name": predicate})
            self._predicates[predicate] = [description["name"], *description.get("aliases", ())]
        subjects = [subject, *self._subjects.get(subject, ())]
        predicates = [predicate, *self._predicates.get(predicate, ())]
        return claim["subject"] in subjects and claim["predicate"] in predicates


def hash_of(claim: Mapping[str, Any]) -> str | None:
    """Return the hash of a claim in a plan, or None if it is invalid."""
    try:
        return Claim.from_json(claim).hash
    except InvalidError:
        return None
