"""Retracting or erasing a value, a question, a text or a scope."""

import warnings
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, Self, cast

from . import types
from ._extraction import _prepare
from ._scope import Scope
from .claim import Claim
from .client import AsyncClient
from .errors import APIError
from .facts import _show
from .keys import Key
from .values import Value

_MAX_ERASED = 500  # by one request
_SHOWN_OTHERS = 10
_BROUGHT_BACK = "the text that had outdated it was forgotten"


class TextRemainsWarning(UserWarning):
    """Claims were erased, but the text that they were drawn from still says the same."""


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
    restored: list[str]  # the hashes of the claims that a text had updated, and that count again

    def __new__(
        cls, count: int, others: Sequence[StillStated] = (), texts: Sequence[str] = ()
    ) -> Self:
        """Make the number, which compares and prints like any other."""
        self = super().__new__(cls, count)
        self.others, self.texts = list(others), list(texts)
        self.restored = []
        return self

    @property
    def notes(self) -> list[str]:
        """What is left, in sentences."""
        notes = [str(each) for each in self.others[:_SHOWN_OTHERS]]
        if len(self.others) > _SHOWN_OTHERS:
            notes.append(f"further claims that stay: {len(self.others) - _SHOWN_OTHERS}")
        if self.restored:
            notes.append(f"claims that the text had updated count again: {len(self.restored)}")
        advice = "forget_text forgets that whole text or conversation"
        return notes + [f"the text {each} still says it; {advice}" for each in self.texts]


@dataclass
class _Plan:
    """What must go for something to be forgotten."""

    erase: bool
    claims: list[str]
    sources: list[str]
    left: Forgotten
    pages: list[types.ForgetResponse] = field(default_factory=list)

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
        return cls(erase, claims, sorted(sources), left, pages)

    async def carry_out(self, client: AsyncClient, key: Key, reason: str) -> Forgotten:
        await self._bring_back(client, key)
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
        if texts := ", ".join(self.left.texts):
            problem = (
                f"what was erased is still in the text {texts}; forget_text with erase=True "
                "erases a whole text or conversation for good, with all its messages and claims; "
                "to erase one message, see Forgetting in docs/use/texts.md"
            )
            warnings.warn(problem, TextRemainsWarning, stacklevel=1)
        return self.left

    async def _bring_back(self, client: AsyncClient, key: Key) -> None:
        """This comes first, since an erased update leads no second attempt to what it replaced."""
        restores = dict.fromkeys(each for page in self.pages for each in page.get("restores", ()))
        resumed = {c["replaces"][0]: c for page in self.pages for c in page.get("resumed", ())}
        if self.erase and (restores or resumed):  # a refusal must come before any change
            body = {"hashes": self.claims[:1], "dry_run": True}
            await client.request("POST", "/v1/erasures", body)
        for each in restores:
            try:
                await client.restore(each, key, _BROUGHT_BACK)
                self.left.restored.append(each)
            except APIError as error:
                if error.code != "not_owner":  # what an administrator has withdrawn stays so
                    raise
        for old, draft in resumed.items():
            claim = Claim.from_json(cast(dict[str, Any], draft["assertion"]))
            await client.correct(claim, old, key, _BROUGHT_BACK)
            self.left.restored.append(claim.hash)
