"""Retracting or erasing a value, a question, a text or a scope, as the node has planned it."""

import warnings
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field, replace
from typing import Any, Self, cast

from . import types
from ._forget_check import Checker
from ._prepare import _prepare
from ._scope import Scope
from .claim import Claim
from .client import AsyncClient
from .entries import Supersession
from .errors import APIError
from .facts import _PASSAGE, _show
from .keys import Key
from .values import Value

_MAX_ERASED = 500  # by one request
_SHOWN_OTHERS = 10
_BACKS_OTHER_FACTS = "backs_other_facts"
_BROUGHT_BACK = "the text that had outdated it was forgotten"


class TextRemainsWarning(UserWarning):
    """Claims were erased, but another message or text still has their value."""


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


@dataclass(frozen=True)
class Reply:
    """A passage in which the assistant repeats an erased value."""

    hash: str
    subject: str


class Forgotten(int):
    """The number of claims that were retracted or erased, together with what is left."""

    others: list[StillStated]  # by other agents and, for a text, from other sources
    texts: list[str]  # the ids of the texts that the claims were extracted from, which stay
    restored: list[str]  # the hashes of the claims that a text had updated, and that count again
    replies: list[Reply]  # after an erasure, the assistant's passages that repeat an erased value
    more_replies: bool  # there were too many passages to find all of those
    conclusions: list[StillStated]  # the claims that were derived from these, and still count
    more_conclusions: bool  # there may be more of them

    def __new__(
        cls, count: int, others: Sequence[StillStated] = (), texts: Sequence[str] = ()
    ) -> Self:
        """Make the number, which compares and prints like any other."""
        self = super().__new__(cls, count)
        self.others, self.texts = list(others), list(texts)
        self.restored = []
        self.replies, self.more_replies = [], False
        self.conclusions = []
        self.more_conclusions = False
        return self

    @property
    def notes(self) -> list[str]:
        """What is left, in sentences."""
        notes = [str(each) for each in self.others[:_SHOWN_OTHERS]]
        if len(self.others) > _SHOWN_OTHERS:
            notes.append(f"further claims that stay: {len(self.others) - _SHOWN_OTHERS}")
        if self.restored:
            notes.append(f"claims that the text had updated count again: {len(self.restored)}")
        notes += [f"{each}, which was derived from it" for each in self.conclusions[:_SHOWN_OTHERS]]
        if self.more_conclusions or len(self.conclusions) > _SHOWN_OTHERS:
            notes.append("further claims may have been derived from it")
        notes += self._reply_notes()
        advice = "forget_text forgets that whole text or conversation"
        return notes + [f"the text {each} still says it; {advice}" for each in self.texts]

    def _reply_notes(self) -> list[str]:
        notes = []
        if self.replies:
            named = [f"{each.subject} ({each.hash[:12]})" for each in self.replies[:_SHOWN_OTHERS]]
            more = len(self.replies) - len(named)
            rest = f" and {more} more" if more else ""
            notes.append(f"the assistant repeats it in {', '.join(named)}{rest}")
        if self.more_replies:
            notes.append("there are too many passages to name every reply that repeats it")
        return notes


@dataclass(frozen=True)
class _Step:
    """A checked record, without the claims that only the check needs."""

    record: Supersession
    replacement: Claim | None
    passage: str  # the subject of its claim, if that is a passage

    @classmethod
    def of(cls, planned: types.ForgetRecord) -> Self:
        content = cast(dict[str, Any] | None, planned.get("replacement"))
        claim = None if content is None else Claim.from_json(content)
        by = None if claim is None else claim.hash
        how, timestamp = planned["type"], planned["timestamp"]
        passage = planned["claim"]["subject"] if planned["claim"]["predicate"] == _PASSAGE else ""
        record = Supersession(planned["superseded"], how, by, timestamp=timestamp)
        return cls(record, claim, passage)

    async def send(self, client: AsyncClient, key: Key, reason: str) -> list[str]:
        """Return the claim that counts again. One that cannot come back stops nothing."""
        retracts = self.record.type == "Retracts"
        record = replace(self.record, reason=reason if retracts else _BROUGHT_BACK).sign(key)
        if self.replacement is not None:
            body = {**self.replacement.sign(key).to_json(), "supersessions": [record.to_json()]}
            stored = await client.request("POST", "/v1/assert", body)
            return [] if stored["status"] == "quarantined" else [self.replacement.hash]
        try:
            await client.submit(record)
        except APIError as error:
            if retracts or error.code != "not_owner":
                raise
            return []  # an administrator has withdrawn it
        return [] if retracts else [record.superseded]


@dataclass
class _Plan:
    """What the node has proposed, after it has been checked."""

    erase: bool
    steps: list[_Step]
    claims: list[str]
    sources: list[str]
    left: Forgotten
    other_facts: set[str] = field(default_factory=set)  # of `claims`, which share a message

    @property
    def asked(self) -> set[str]:
        """The claims that go for the sake of the request itself."""
        return set(self.claims) - self.other_facts

    @classmethod
    async def of(
        cls, client: AsyncClient, scope: Scope, key: Key, what: Mapping[str, object], erase: bool
    ) -> Self:
        request = {**what, "erase": erase, "records": True}
        checker = Checker(client, scope, request)
        pages: list[types.ForgetResponse] = []
        steps: dict[str, _Step] = {}
        while not pages or "next_cursor" in pages[-1]:
            cursor = pages[-1]["next_cursor"] if pages else ""
            page = await _prepare(client, "/v1/forget/prepare", key, {**request, "cursor": cursor})
            await checker.check(page)
            for record in page.pop("records", ()):
                steps.setdefault(record["superseded"], _Step.of(record))
            pages.append(page)
        others = _stated(scope, [each for page in pages for each in page["others"]])
        claims = list(dict.fromkeys(each for page in pages for each in page["claims"]))
        sources = {each for page in pages for each in page.get("sources", ())}
        texts = {each for page in pages for each in page.get("texts", ())}
        left = Forgotten(len(claims), others, sorted(texts))
        derived = [each for page in pages for each in page.get("conclusions", ())]
        left.conclusions = _stated(scope, derived)
        left.more_conclusions = any(page.get("conclusions_truncated") for page in pages)
        replies = {r["hash"]: r["subject"] for page in pages for r in page.get("replies", ())}
        left.replies = [Reply(each, subject) for each, subject in replies.items()]
        left.more_replies = any(page.get("more_replies") for page in pages)
        other_facts = {each for page in pages for each in page.get("other_facts", ())}
        return cls(erase, list(steps.values()), claims, sorted(sources), left, other_facts)

    @classmethod
    async def of_edits(cls, client: AsyncClient, scope: Scope, text: types.TextResponse) -> Self:
        """The plan for the earlier words of edited messages, which comes with the new passages."""
        steps = []
        if page := text.get("replaced"):
            await Checker(client, scope, {"text": text["id"], "erase": False}).check(page)
            steps = [_Step.of(record) for record in page.get("records", ())]
        return cls(False, steps, [], [], Forgotten(0))

    async def carry_out(self, client: AsyncClient, key: Key, reason: str) -> Forgotten:
        if self.erase and self.steps:  # a refusal must come before any change
            dry_run = {"hashes": self.claims[:1], "dry_run": True}
            await client.request("POST", "/v1/erasures", dry_run)
        for step in self.steps:
            self.left.restored += await step.send(client, key, reason)
        if self.erase:
            await self._erase(client, reason)
        return self.left

    async def _erase(self, client: AsyncClient, reason: str) -> None:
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
                "to erase one message, recall it and give it to forget with erase=True"
            )
            problem = "; ".join([problem, *self.left._reply_notes()])
            warnings.warn(problem, TextRemainsWarning, stacklevel=1)


@contextmanager
def _advising(call: str) -> Iterator[None]:
    """Give the call that goes on in the refusal of an erasure that would take other facts."""
    try:
        yield
    except APIError as error:
        if error.code != _BACKS_OTHER_FACTS:
            raise
        problem = {**error.problem, "fix": f"to erase them all, call {call}"}
        raise APIError(problem, error.url) from None


def _stated(scope: Scope, listed: Sequence[types.StillStated]) -> list[StillStated]:
    """Return each claim once, with the names that the scope shows."""
    return [
        StillStated(
            hash=each["hash"],
            subject=scope.shown_name(each["subject"]),
            predicate=each["predicate"],
            value=scope.shown_value(each["object"]),
            denies=each.get("denies", False),
            source=each["source"],
            agent_id=each["agent_id"],
        )
        for each in {each["hash"]: each for each in listed}.values()
    ]


def _together(plans: Sequence[_Plan]) -> Forgotten:
    """Report on plans that were carried out in turn. One may have taken what another had left."""
    gone = {claim for plan in plans for claim in plan.claims}
    others = {each.hash: each for plan in plans for each in plan.left.others}
    texts = {each for plan in plans for each in plan.left.texts}
    restored = dict.fromkeys(each for plan in plans for each in plan.left.restored)
    staying = [each for each in others.values() if each.hash not in gone]
    result = Forgotten(sum(plan.left for plan in plans), staying, sorted(texts))
    result.restored = [each for each in restored if each not in gone]
    replies = dict.fromkeys(each for plan in plans for each in plan.left.replies)
    result.replies = [each for each in replies if each.hash not in gone]
    result.more_replies = any(plan.left.more_replies for plan in plans)
    conclusions = {each.hash: each for plan in plans for each in plan.left.conclusions}
    result.conclusions = [each for each in conclusions.values() if each.hash not in gone]
    result.more_conclusions = any(plan.left.more_conclusions for plan in plans)
    return result
