"""Retracting or erasing a value, a question, a text or a scope."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Self

from . import types
from ._extraction import _prepare
from ._scope import Scope
from .client import AsyncClient
from .facts import _show
from .keys import Key
from .values import Value

_MAX_ERASED = 500  # by one request
_SHOWN_OTHERS = 10


@dataclass(frozen=True)
class StillStated:
    """A claim that still says what was forgotten."""

    hash: str
    subject: str
    predicate: str
    value: Value
    denies: bool
    source: str
    agent_id: str

    def __str__(self) -> str:
        says = "denies" if self.denies else "states"
        what = f"{self.subject} {self.predicate} = {_show(self.value)}"
        return f"{_show(self.source)} still {says} {what}"


class Forgotten(int):
    """The number of claims that were retracted or erased, together with what is left."""

    others: list[StillStated]  # by other agents and, for a text, from other sources
    texts: list[str]  # the ids of the texts that the claims were extracted from, which stay

    def __new__(
        cls, count: int, others: Sequence[StillStated] = (), texts: Sequence[str] = ()
    ) -> Self:
        """Make the number, which compares and prints like any other."""
        self = super().__new__(cls, count)
        self.others, self.texts = list(others), list(texts)
        return self

    @property
    def notes(self) -> list[str]:
        """What is left, in sentences."""
        notes = [str(each) for each in self.others[:_SHOWN_OTHERS]]
        if len(self.others) > _SHOWN_OTHERS:
            notes.append(f"further claims that stay: {len(self.others) - _SHOWN_OTHERS}")
        return notes + [f"the text {each} still says it; see forget_text" for each in self.texts]


@dataclass
class _Plan:
    """What must go for something to be forgotten."""

    erase: bool
    claims: list[str]
    sources: list[str]
    left: Forgotten

    @classmethod
    async def of(
        cls, client: AsyncClient, scope: Scope, key: Key, what: Mapping[str, object], erase: bool
    ) -> Self:
        pages: list[types.ForgetResponse] = []
        while not pages or "next_cursor" in pages[-1]:
            cursor = pages[-1]["next_cursor"] if pages else ""
            request = {**what, "erase": erase, "cursor": cursor}
            pages.append(await _prepare(client, "/v1/forget/prepare", key, request))
        others = {
            each["hash"]: StillStated(
                hash=each["hash"],
                subject=scope.shown_name(each["subject"]),
                predicate=each["predicate"],
                value=scope.shown_value(each["object"]),
                denies=each.get("denies", False),
                source=each["source"],
                agent_id=each["agent_id"],
            )
            for page in pages
            for each in page["others"]
        }
        claims = [each for page in pages for each in page["claims"]]
        sources = {each for page in pages for each in page.get("sources", ())}
        texts = {each for page in pages for each in page.get("texts", ())}
        left = Forgotten(len(claims), list(others.values()), sorted(texts))
        return cls(erase, claims, sorted(sources), left)

    async def carry_out(self, client: AsyncClient, key: Key, reason: str) -> Forgotten:
        if not self.erase:
            for each in self.claims:
                await client.retract(each, key, reason)
            return self.left
        # Sources go first, since only their claims lead a second attempt to them.
        for name, hashes in (("sources", self.sources), ("hashes", self.claims)):
            for start in range(0, len(hashes), _MAX_ERASED):
                part = hashes[start : start + _MAX_ERASED]
                body = {name: part, "reason": reason or "forgotten on request"}
                await client.request("POST", "/v1/erasures", body)
        return self.left
