"""The methods of the client that write."""

import time
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from datetime import date
from typing import Any, cast

from . import _batch, _condition, _correction, _scalars
from ._http import Call, encode_json, read_json, segment
from ._reads import Reads
from .claim import Claim, bound_of, source_hash
from .entries import Entry, Supersession, Vote
from .errors import APIError
from .keys import Key
from .types import AssertResponse, BatchResponse, SourceResponse
from .values import Value, object_of


class Writes(Reads):
    """All of these are safe to repeat. They take short hashes of claims too."""

    async def assert_claim(self, claim: Claim) -> AssertResponse:
        """Store a signed claim. Its `status` is created, exists, cosigned or quarantined."""
        return await self._store("/v1/assert", claim.to_json())

    async def assert_batch(self, claims: Iterable[Claim]) -> BatchResponse:
        """Store any number of signed claims in order. Each has a result, which may be a refusal.

        If a request fails, no later one is sent, and BatchError carries the results up to there.
        """
        return await _batch.store(self._cluster, claims)

    async def correct(
        self, claim: Claim, corrects: str | Sequence[str], key: Key, reason: str = ""
    ) -> AssertResponse:
        """Sign and store a claim in the place of some of yours. Up to 16 go at once.

        It takes their date and their period unless it has its own, so take its `hash` from the
        result. If it cannot count, they stay, and `kept` lists them.
        """
        given = [corrects] if isinstance(corrects, str) else corrects
        targets = [await self.expand_hash(old) for old in given]
        result = await _correction.correct(self, claim, targets, key, reason, dated=claim._dated)
        self._cluster.warnings.note(result.get("why_not"), result.get("warnings", ()))
        return result

    async def retract(self, claim_hash: str, key: Key, reason: str = "") -> AssertResponse:
        """Take a claim of yours out of the answers. It stays in the history."""
        target = await self.expand_hash(claim_hash)
        return await self._submit_anew(Supersession(target, "Retracts", reason=reason), key)

    async def restore(self, claim_hash: str, key: Key, reason: str = "") -> AssertResponse:
        """Bring back a claim of yours that was retracted or replaced."""
        target = await self.expand_hash(claim_hash)
        return await self._submit_anew(Supersession(target, "Restores", reason=reason), key)

    async def vote(self, claim_hash: str, weight: float, key: Key) -> AssertResponse:
        """Put a weight from 0 to 1 on a claim."""
        return await self._submit_anew(Vote(await self.expand_hash(claim_hash), weight), key)

    async def submit(self, entry: Entry) -> AssertResponse:
        """Store a signed Vote, Endorsement, Epoch or Supersession."""
        return await self._store(entry.route, entry.to_json())

    async def register_source(
        self, source: str, *, title: str = "", uri: str = "", source_class: str = "Anecdotal"
    ) -> AssertResponse:
        """Describe the source that claims name as `source`."""
        bare = {"hash": source_hash(source), "title": source, "source_class": source_class}
        wanted = {**bare, "title": title or source, "uri": uri}
        stored = await self._store("/v1/sources", wanted)
        if stored["status"] == "exists" or source in (wanted["title"], uri):
            return stored

        # A title hides the name, which a prefix of sources needs. An earlier description keeps it.
        try:
            known = await self._get(SourceResponse, f"/v1/sources/{bare['hash']}", {})
            if known.get("cited"):
                return stored
            await self._store("/v1/sources", bare)
        except APIError as error:
            if error.status >= 500:
                raise
            return stored  # the name is unfit for a title, or the API key may describe it only once
        return await self._store("/v1/sources", wanted)

    async def retract_source(self, source_hash: str, reason: str) -> AssertResponse:
        """Take every claim on a source, by name or hash, out of the answers. Needs an admin key.

        A prefix such as ``forum/*`` covers all that are named so far, and `sources` lists them.
        """
        return await self._set_status(source_hash, "retract", reason)

    async def reinstate_source(self, source_hash: str, reason: str) -> AssertResponse:
        """Undo `retract_source`. Needs an admin API key."""
        return await self._set_status(source_hash, "reinstate", reason)

    async def _set_status(self, source: str, change: str, reason: str) -> AssertResponse:
        is_prefix = source.endswith("*")
        path = f"/v1/sources/{segment(source)}" if is_prefix else await self._source_path(source)
        return await self._store(f"{path}/{change}", {"reason": reason})

    async def set_alias(
        self, alias: str, canonical: str, *, removed: bool = False, predicate: str | None = None
    ) -> AssertResponse:
        """Join two names of one entity, or separate them. Needs a reviewer API key.

        With a `predicate`, the alias only makes two values of that predicate equal.
        """
        body = {"alias": alias, "canonical": canonical, "removed": removed}
        if predicate is not None:
            body["predicate"] = predicate
        return await self._store("/v1/concepts/aliases", body)

    async def describe_predicate(self, /, name: str, **description: Any) -> AssertResponse:
        """Say how values compare, as in `type="number", unit="%"`. Needs a reviewer API key.

        What you leave out stays, and None clears it. An alias stands for the predicate that has it.

        With `changes=True`, the newest value holds and older ones become previous values.
        With `values="many"`, several values hold at once.
        With `loose_text=True`, accents and punctuation make no difference between texts.
        `rivals_within="1h"` shortens the day within which changing values are rivals.
        `allow="0 to 100"` or `allow=["red", "green"]` makes a writer's `set` refuse other values.
        With `ordered=True`, conditions and sorting follow the order of `allow`, lowest first.
        `prefer=["a", "b"]` and `lens="recency"` are the standing rules.
        """
        for field in {"aliases", "allow", "prefer"} & description.keys():
            description[field] = _texts(description[field])

        call = Call("PATCH", "/v1/predicates", body=encode_json({"name": name, **description}))
        result = cast(AssertResponse, await self._cluster.send(call, read_json))
        self._cluster.warnings.note(result.get("why_not"), result.get("warnings", ()))
        return result

    async def set_rules(
        self, predicate: str, *, prefer: str | Sequence[str] | None = None, lens: str | None = None
    ) -> AssertResponse:
        """Change the standing rules, and keep the rest of the schema. Needs a reviewer API key.

        A rule that you leave out stays, and an empty one is cleared. If `predicate` is an alias,
        the rules are set for the predicate that it belongs to.
        """
        rules = {"prefer": prefer, "lens": lens}
        given = {rule: value for rule, value in rules.items() if value is not None}
        return await self.describe_predicate(predicate, **given)

    async def settle(
        self,
        subject: str,
        predicate: str,
        value: Value,
        reason: str,
        evidence: Iterable[str] = (),
        *,
        last_decision: int | None = None,
        unchanged_since: int | None = None,
        denied: bool = False,
        also: Iterable[Value] = (),
        also_denied: Iterable[Value] = (),
        valid_until: date | str | int | None = None,
    ) -> AssertResponse:
        """Settle a question, with hashes of claims as evidence. Needs a reviewer's API key.

        `value` and `also` are the whole answer. If the predicate has many values, they are
        accepted and the others are left as they are. `denied` denies `value` instead, and
        `also_denied` further values.

        From `valid_until` on, the question is open again. It is read as for a claim, or is the
        Unix seconds that an answer has shown. A decision on a list cannot end.

        With the `last_decision` of the answer that you saw, which is 0 for none, the decision is
        refused with the code `decision_outdated` if somebody has decided since. With that answer's
        `index` as `unchanged_since`, other values or another verdict refuse it too, with the code
        `changed_since`.
        """
        body: dict[str, object] = {
            "subject": subject,
            "predicate": predicate,
            "value": object_of(value),
            "reason": reason,
            "evidence": [await self.expand_hash(each) for each in evidence],
        }
        others: list[object] = [{"value": object_of(each)} for each in also]
        others += [{"value": object_of(each), "denied": True} for each in also_denied]
        if denied or others:
            body.update(denied=denied, also=others)
        if valid_until is not None:
            body["valid_until"] = bound_of(valid_until, "valid_until")
        return await self._decide(body, last_decision, unchanged_since)

    async def reopen(
        self,
        subject: str,
        predicate: str,
        reason: str,
        *,
        last_decision: int | None = None,
        unchanged_since: int | None = None,
    ) -> AssertResponse:
        """Reopen a settled question. The API key and the conditions are as for `settle`."""
        body = {"subject": subject, "predicate": predicate, "reason": reason}
        return await self._decide(body, last_decision, unchanged_since)

    async def _decide(
        self, body: Mapping[str, object], last: int | None, since: int | None
    ) -> AssertResponse:
        condition = _condition.parameters(since, None)
        return await self._store("/v1/decisions", {**body, "last_decision": last}, condition)

    async def _submit_anew(self, entry: Entry, key: Key) -> AssertResponse:
        # Retract, restore, retract within a second: the third would equal the first, and be
        # ignored. A timestamp ahead of the clock would outrank a vote that follows, so wait.
        answer: AssertResponse = await self._cluster.write(entry.route, entry.sign(key).to_json())
        if answer["status"] != "exists":
            self._cluster.warnings.note(answer.get("why_not"))
            return answer
        later = entry.timestamp + 1
        await self._cluster.io.sleep(max(later - time.time(), 0))
        return await self.submit(replace(entry, timestamp=later).sign(key))

    async def _store(
        self, path: str, body: Mapping[str, object], parameters: Mapping[str, object] | None = None
    ) -> AssertResponse:
        result = cast(AssertResponse, await self._cluster.write(path, body, parameters))
        self._cluster.warnings.note(result.get("why_not"), result.get("warnings", ()))
        return result


def _texts(given: object) -> list[str]:
    """Return one value or several as the list of texts that a schema takes."""
    if given is None or given == "":
        return []

    several = isinstance(given, Iterable) and not isinstance(given, str)
    values = cast(Iterable[object], given) if several else [given]
    return [_scalars.printed(each) for each in values]
