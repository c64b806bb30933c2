"""What an agent has said on a question, and which of it a correction takes back."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, Self

from . import _periods
from ._correction import COMPLETE, EVENT, _marked, with_event
from ._lists import _MARK
from ._periods import Period, period_of
from ._scope import Scope
from .claim import Claim, ClaimOptions, source_hash
from .client import AsyncClient
from .errors import InvalidError
from .facts import _show
from .options import Read
from .types import Assertion
from .values import Value, object_of

_ALSO = "stemedb:also:"
_APART = ("stemedb:apart:", _ALSO)  # such lists neither replace others nor are replaced


@dataclass
class OwnClaims:
    """The claims that one correction withdraws, newest first."""

    client: AsyncClient
    scope: Scope
    question: tuple[str, str]
    agent_id: str
    targets: list[Assertion]
    # For each period of a value that is singled out: what it passes on, and the list to join then.
    places: dict[Period, tuple[Period, dict[str, str]]] = field(default_factory=dict)

    @classmethod
    async def read(
        cls, client: AsyncClient, scope: Scope, question: tuple[str, str], agent_id: str
    ) -> Self:
        """Begin with all claims of a key and its predecessors, except those co-signed later."""
        claims = await _newest_first(client, question, {**scope.reading, "agent_id": agent_id})

        keys = {agent_id}
        if not all(_signed_first(each, keys) for each in claims):
            keys.update(await _predecessors(client, agent_id))

        own = [each for each in claims if _signed_first(each, keys)]
        return cls(client, scope, question, agent_id, own)

    async def narrow_to(self, value: Value, source: str) -> dict[str, str]:
        """Keep the claims with one value, and the outdated ones that would count without them.

        Return the metadata with which a value from `source` takes its place in a list.
        """
        wanted = object_of(self.scope.stored_value(value))
        resolution = await self.client.resolve(*self.question, **self.scope.reading)
        many = resolution["explanation"].get("many", False)

        named, rest, outdated = list[Assertion](), list[Assertion](), list[Assertion]()
        history = list[Assertion]()
        for old in self.targets:
            if any(_takes_place_of(newer, old, many) for newer in rest):
                history.append(old)
            elif any(_takes_place_of(newer, old, many) for newer in named):
                outdated.append(old)
            elif dict(old["object"]) == wanted:
                named.append(old)
                later = [newer for newer in rest + history if _outranks(newer, old, many)]
                place = _periods.of_named(old, later), _list_to_join([old], source_hash(source))
                self.places.setdefault(period_of(old), place)
            else:
                rest.append(old)

        if not named:
            current = ", ".join(dict.fromkeys(map(self._text, rest))) or "none"
            detail = f"{_show(value)} is not one of the agent's current values: {current}"
            raise InvalidError("object_invalid", "replaces", detail)
        self.targets = named + outdated
        return _list_to_join(named, source_hash(source))

    async def inherited(self, source: str) -> ClaimOptions:
        """Return the class and confidence that the agent last gave for a source here."""
        hashed = source_hash(source)
        earlier = [each for each in self.targets if each["source_hash"] == hashed]
        if not earlier:
            mine: Read = {**self.scope.reading, "agent_id": self.agent_id, "source_hash": hashed}
            mine.update({"include": "superseded", "limit": 1})
            earlier = await claims_on(self.client, self.question, mine)

        if not earlier or earlier[0]["source_hash"] != hashed:  # a text only shares the name
            return {}
        return {"source_class": earlier[0]["source_class"], "confidence": earlier[0]["confidence"]}

    def keep_periods(self, claims: list[Claim]) -> tuple[list[Claim], list[str]]:
        """Give claims the period of what they replace, unless they have one, and name it.

        A value that was singled out may have had several periods. Each then gets its own claims.
        """
        if Period.of(_metadata(claims[0]._fields)).marks:
            return claims, []

        kept, named = list[Claim](), list[str]()
        for claim in claims:
            places = [*self.places.values()]
            for period, joined in places or [
                (_periods.of_current(claim, claims, self.targets), {})
            ]:
                # With one place, the claims have joined their list already.
                kept.append(_marked(claim, {**(joined if len(places) > 1 else {}), **period.marks}))
                named.append(str(period))
        return kept, [text for text in dict.fromkeys(named) if text]

    def spare(self, claim: Claim) -> Claim:
        """Leave a claim standing that the correction only repeats, and return it as it is stored.

        That may be with the event mark of a correction back.
        """
        stated = object_of(claim.value)
        for old in self.targets:
            if dict(old["object"]) != stated:
                continue
            event = _metadata(old).get(EVENT)
            same = with_event(claim, event) if event else claim
            if same.hash == old["hash"]:
                self.targets.remove(old)
                return same
        return claim

    def dropped(self, claims: Sequence[Claim], kept: Sequence[str]) -> list[str]:
        """Name what the withdrawn claims stated, and the new ones do not."""
        stated = {self._text(each._fields) for each in claims}
        withdrawn = (self._text(old) for old in self.targets if old["hash"] not in kept)
        return [text for text in dict.fromkeys(withdrawn) if text not in stated]

    def _text(self, claim: Mapping[str, Any]) -> str:
        denies, start, end = _qualifiers(claim)
        text = _show(self.scope.shown_value(claim["object"]))
        if start:
            text += f" from {_show(start)}"
        if end:
            text += f" until {_show(end)}"
        return f"not {text}" if denies else text


async def claims_on(
    client: AsyncClient, question: tuple[str, str], reading: Read
) -> list[Assertion]:
    """Read a page of the claims on one question."""
    if question[0].endswith("*"):  # without a lens, the name would be a prefix
        return (await client.query(*question, lens="default", **reading))["assertions"]
    return (await client.query(*question, **reading))["assertions"]


async def _newest_first(
    client: AsyncClient, question: tuple[str, str], reading: Read
) -> list[Assertion]:
    """Read the claims under all names of a question, which the node lists name by name."""
    claims = list[Assertion]()
    reading = {**reading, "limit": 1000}
    while True:
        # The lens brings in the aliases of the predicate.
        page = await client.query(*question, lens="default", **reading)
        claims += page["assertions"]
        if not page.get("next_cursor"):
            return sorted(claims, key=lambda each: (-each["timestamp"], -each["log_index"]))
        reading["cursor"] = page["next_cursor"]


async def _predecessors(client: AsyncClient, agent_id: str) -> list[str]:
    keys, cursor = list[str](), None
    while True:
        page = await client.request("GET", "/v1/signing-keys", agent_id=agent_id, cursor=cursor)
        for key in page["keys"]:  # from the first to the last
            if key["agent_id"] == agent_id:
                return keys
            keys.append(key["agent_id"])
        cursor = page.get("next_cursor")
        if not cursor:
            return keys


def _signed_first(claim: Assertion, keys: set[str]) -> bool:
    first = claim["signatures"][0]["log_index"]
    return any(s["agent_id"] in keys and s["log_index"] == first for s in claim["signatures"])


def _metadata(claim: Mapping[str, Any]) -> Mapping[str, Any]:
    return claim.get("source_metadata") or {}


def _list_of(claim: Assertion) -> str:
    mark = _metadata(claim).get(_MARK)
    return mark if isinstance(mark, str) else ""


def _qualifiers(claim: Mapping[str, Any]) -> tuple[bool, Any, Any]:
    metadata = _metadata(claim)
    return metadata.get("denies") is True, metadata.get("valid_from"), metadata.get("valid_until")


def _takes_place_of(newer: Assertion, older: Assertion, many: bool) -> bool:
    """Whether a signer's newer claim has made an older one a previous value."""
    return _outranks(newer, older, many) and period_of(newer) == period_of(older)


def _outranks(newer: Assertion, older: Assertion, many: bool) -> bool:
    """Whether a signer's newer claim replaces an older one while both hold."""
    complete = _metadata(newer).get(COMPLETE) is True
    if newer["source_hash"] != older["source_hash"] or (many and not complete):
        return False
    if _metadata(newer).get("denies") is True or _metadata(older).get("denies") is True:
        return False
    mark, older_mark = _list_of(newer), _list_of(older)
    if mark.startswith(_APART) or older_mark.startswith(_APART):
        return False
    return not mark or mark != older_mark


def _list_to_join(replaced: Sequence[Assertion], source: str) -> dict[str, str]:
    listed = [old for old in replaced if _list_of(old)]
    for old in listed:
        if old["source_hash"] == source:
            return {_MARK: _list_of(old)}
    return {_MARK: _ALSO + listed[-1]["hash"][:12]} if listed else {}
