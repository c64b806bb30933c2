"""A memory for agents that keeps track of who said what, and of who disagrees."""

import time
from collections.abc import Mapping, Sequence
from typing import Any, ClassVar, Self, Unpack

from . import _normalize, types
from ._io import blocking
from .claim import Claim, ClaimOptions, source_hash
from .client import AsyncClient, Client, _BlockingCore
from .entries import Supersession
from .errors import InvalidError
from .facts import Candidate, Evidence, Explanation, Fact
from .keys import Key, Keyring
from .options import Connection, Read
from .values import Reference, Value, value_of

_CONFIDENCE = 0.8  # above it, the content defence quarantines claims of little-trusted agents
_RESERVED_REFERENCES = ("stemedb:none", "stemedb:unknown")  # the same in every scope
_MAX_CORRECTED = 16  # by one request


class AsyncMemory:
    """The asyncio form of Memory."""

    _client_type: ClassVar[type[AsyncClient]] = AsyncClient

    def __init__(
        self,
        url: str | Sequence[str] | None = None,
        *,
        agent: str = "default",
        scope: str | None = None,
        key: Key | None = None,
        **options: Unpack[Connection],
    ) -> None:
        self._prefix = "" if scope is None else _scope_prefix(scope)
        # An alias could lead out of the scope.
        self._reading: Read = {"aliases": False} if self._prefix else {}
        self._agent, self._key = agent, key
        self.client = self._client_type(url, **options)

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()

    async def close(self) -> None:
        """Close the connections."""
        await self.client.close()

    @property
    def key(self) -> Key:
        """The key that signs, which is created when it is first needed."""
        if self._key is None:  # cached_property has a lock in Python 3.11, which a fork may inherit
            self._key = Keyring().key(self._agent)
        return self._key

    @key.setter
    def key(self, key: Key) -> None:
        self._key = key

    async def remember(
        self,
        subject: str,
        predicate: str,
        value: Value,
        source: str,
        **options: Unpack[ClaimOptions],
    ) -> types.AssertResponse:
        """Sign and store that `source` gives this value. What others said stays.

        If the answer's `status` is quarantined, the claim is hidden until somebody reviews it.
        """
        claim = await self._next_claim(self._question(subject, predicate), value, source, options)
        return self._within_scope(await self.client.assert_claim(claim.sign(self.key)))

    async def correct(
        self,
        subject: str,
        predicate: str,
        value: Value,
        source: str,
        reason: str = "",
        **options: Unpack[ClaimOptions],
    ) -> types.AssertResponse:
        """Replace everything that this agent has said on the question."""
        question = self._question(subject, predicate)
        claim = await self._next_claim(question, value, source, options)
        earlier = [each for each in await self._own_hashes(question) if each != claim.hash]
        answer = await self.client.correct(claim, earlier[:_MAX_CORRECTED], self.key, reason)
        if answer["status"] != "quarantined":
            for each in earlier[_MAX_CORRECTED:]:
                replacement = Supersession(each, "Replaces", claim.hash, reason)
                await self.client.submit(replacement.sign(self.key))
        return self._within_scope(answer)

    async def forget(self, subject: str, predicate: str, reason: str = "") -> int:
        """Retract this agent's claims on the question, and count them. The history keeps them."""
        hashes = await self._own_hashes(self._question(subject, predicate))
        for each in hashes:
            await self.client.retract(each, self.key, reason)
        return len(hashes)

    async def recall(self, words: str, limit: int = 10) -> list[Fact]:
        """Return the answers that match the words best, whichever agent wrote them."""
        within = self._prefix + "*" if self._prefix else None
        found = await self.client.search(words, subject=within, limit=limit)
        return [self._fact(hit, hit["top"]) for hit in found["hits"]]

    async def explain(self, subject: str, predicate: str, limit: int = 20) -> Explanation:
        """Return the answer to a question, with up to `limit` values and claims."""
        question = self._question(subject, predicate)
        reading: Read = {**self._reading, "limit": limit}
        answer = await self.client.skeptic(*question, **reading)
        page = await self.client.query(*question, **reading)
        settled = answer.get("settled")
        return Explanation(
            **vars(self._fact(answer, answer["claims"])),
            reason=settled["reason"] if settled else answer["explanation"]["decision"],
            evidence=[self._evidence(claim) for claim in page["assertions"]],
            did_you_mean=[
                (near["subject"].removeprefix(self._prefix), near.get("predicate", predicate))
                for near in answer.get("did_you_mean", ())
                if "subject" in near and near["subject"].startswith(self._prefix)
            ],
        )

    def _question(self, subject: str, predicate: str) -> tuple[str, str]:
        subject = _trimmed_name(subject, "subject")
        if subject.endswith("*"):
            detail = "ends in *, which reads take for a wildcard; rename it"
            raise InvalidError("subject_invalid", "subject", detail)
        return self._prefix + subject, _trimmed_name(predicate, "predicate")

    async def _next_claim(
        self, question: tuple[str, str], value: Value, source: str, options: ClaimOptions
    ) -> Claim:
        """Build a claim that will be this agent's newest on the question."""
        if isinstance(value, Reference) and value.name not in _RESERVED_REFERENCES:
            value = Reference(self._prefix + _trimmed_name(value.name, "object"))
        # Naming the agent keeps the claim its own: it could not correct one that it only co-signed.
        origin = {"source": source, "agent": self.key.agent_id[:12]}
        options["source_metadata"] = {**options.get("source_metadata", {}), **origin}
        options.setdefault("confidence", _CONFIDENCE)
        claim = Claim(*question, value, source, **options)
        if "timestamp" in options:
            return claim

        # Going back to a value within a second would repeat an outdated claim, to no effect.
        page = await self.client.query(
            *question, agent_id=self.key.agent_id, include="superseded", aliases=False
        )
        own = page["assertions"]
        outdated = {each["hash"] for each in own if each is not own[0] or each.get("superseded")}
        options["timestamp"] = now = max(int(time.time()), own[0]["timestamp"] if own else 0)
        if Claim(*question, value, source, **options).hash in outdated:
            options["timestamp"] = now + 1
        return Claim(*question, value, source, **options)

    async def _own_hashes(self, question: tuple[str, str]) -> list[str]:
        """The agent's current claims, without those that it only co-signed later."""
        agent_id = self.key.agent_id
        reading: Read = {**self._reading, "agent_id": agent_id}
        return [
            claim["hash"]
            async for claim in self.client.claims(*question, **reading)
            for signature in claim["signatures"]
            if (signature["agent_id"], signature["log_index"]) == (agent_id, claim["log_index"])
        ]

    def _within_scope(self, answer: types.AssertResponse) -> types.AssertResponse:
        """Drop the warnings that name a subject of another scope."""
        if "warnings" in answer:
            answer["warnings"] = [
                warning
                for warning in answer["warnings"]
                if warning["field"] != "subject"
                or all(name.startswith(self._prefix) for name in warning["existing"])
            ]
        return answer

    def _value(self, stored: Mapping[str, Any]) -> Value:
        value = value_of(stored)
        if isinstance(value, Reference):
            return Reference(value.name.removeprefix(self._prefix))
        return value

    def _fact(self, answer: Mapping[str, Any], values: Sequence[Mapping[str, Any]]) -> Fact:
        candidates = [
            Candidate(self._value(each["object"]), each["share"], each["voices"], each["holds"])
            for each in values
        ]
        value = next((each.value for each in candidates if each.holds), None)
        status = answer["status"] if candidates else "Unknown"
        if "settled" in answer:
            status, value = "Settled", self._value(answer["settled"]["value"])
        flags = {found["code"] for part in (answer, *values) for found in part.get("findings", ())}
        subject = answer["subject"].removeprefix(self._prefix)
        unit = answer.get("unit", "")
        return Fact(subject, answer["predicate"], status, value, unit, candidates, sorted(flags))

    def _evidence(self, claim: types.Assertion) -> Evidence:
        metadata = claim.get("source_metadata", {})
        name = str(metadata.get("source"))
        return Evidence(
            hash=claim["hash"],
            value=self._value(claim["object"]),
            denies=metadata.get("denies") is True,
            source=name if source_hash(name) == claim["source_hash"] else claim["source_hash"],
            source_class=claim["source_class"],
            agent_id=claim["signatures"][0]["agent_id"],
            timestamp=claim["timestamp"],
        )


class _BlockingMemory(AsyncMemory):
    _client_type = _BlockingCore


class Memory:
    """The memory of one agent, shared with all agents that use the same cluster and scope.

    `agent` names a key in the default Keyring, unless you give a `key`. `scope` separates users:
    subjects are stored as "scope/subject", and only those are read. The other arguments are those
    of Client.
    """

    def __init__(
        self,
        url: str | Sequence[str] | None = None,
        *,
        agent: str = "default",
        scope: str | None = None,
        key: Key | None = None,
        **options: Unpack[Connection],
    ) -> None:
        self._core = _BlockingMemory(url, agent=agent, scope=scope, key=key, **options)
        self.client = Client._around(self._core.client)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    @property
    def key(self) -> Key:
        """The key that signs, which is created when it is first needed."""
        return self._core.key

    close = blocking(AsyncMemory.close)
    remember = blocking(AsyncMemory.remember)
    correct = blocking(AsyncMemory.correct)
    forget = blocking(AsyncMemory.forget)
    recall = blocking(AsyncMemory.recall)
    explain = blocking(AsyncMemory.explain)


def _trimmed_name(name: str, field: str) -> str:
    code = f"{field}_invalid"
    return _normalize.name(_normalize.text(name, field, code).strip(), field, code)


def _scope_prefix(scope: str) -> str:
    name = _normalize.name(scope, "scope", "subject_invalid")
    if "/" in name or "*" in name or name != name.strip():
        detail = "give a name without /, * or surrounding spaces"
        raise InvalidError("subject_invalid", "scope", detail)
    return name + "/"
