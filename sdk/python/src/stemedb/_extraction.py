"""Stating the claims that a model finds in stored passages."""

import logging
from dataclasses import dataclass, field, replace
from typing import Any, cast

from . import _correction, types
from ._lost_keys import Identity
from ._models import _Asker, _CutOffError
from ._prepare import _prepare
from ._scope import Scope
from ._text_result import ExtractedClaim, ForgottenValue, RememberedText, _note_findings
from .claim import Claim
from .client import AsyncClient
from .entries import Vote
from .errors import LostKeyError
from .forgetting import _Plan
from .keys import Key

_ATTEMPTS = 2
_ASKED_TO_FORGET = "a person asked to forget it"  # nodes rely on these words
_log = logging.getLogger("stemedb")


@dataclass
class _Extraction:
    """Consults a model for one agent, through a client that keeps to its scope."""

    client: AsyncClient
    scope: Scope
    key: Key
    exact_names: bool
    identity: Identity
    ask: _Asker
    instructions: str = ""
    prompt_budget: int | None = None

    # A rehearsal stores nothing. It keeps what the model said or raised, by passage and attempt.
    rehearsal: bool = False
    replies: dict[tuple[str, int], str | Exception] = field(default_factory=dict)

    async def run(self, groups: list[list[list[str]]], result: RememberedText) -> None:
        """Add the claims of each part to the result. A failure of the model ends only its group."""
        # A later reply may be refused for a lost key, so all are checked before one is stored.
        if any(groups) and await self.identity.has_lost_key():
            for parts in groups:
                await replace(self, rehearsal=True)._read(parts, result)

        for parts in groups:
            await self._read(parts, result)

    async def _read(self, parts: list[list[str]], result: RememberedText) -> None:
        last = 0
        for part in parts:
            first, last = last + 1, last + len(part)
            reply = f"the reply on passages {first} to {last}"
            try:
                step = await self._consult(part, result)
                if "malformed" in step:
                    self._leave_unread(result, f"{reply} was malformed: {step['malformed']}")
                elif "retry" in step:
                    self._leave_unread(result, f"{reply} has quotations that are not in the text")
            except LostKeyError:
                raise
            except _CutOffError as error:
                self._leave_unread(
                    result, f"{reply} was cut off ({error}); allow the model more tokens"
                )
            except Exception as error:  # whatever a model raises, the caller learns of the text
                why = f"{type(error).__name__}: {error}"
                self._leave_unread(result, f"the extraction stopped at passage {first}: {why}")
                return

    async def _consult(self, part: list[str], result: RememberedText) -> types.ExtractResponse:
        """Store the good claims of each reply, and return what the node says of the last one."""
        request: dict[str, object] = {"passages": part, "exact": self.exact_names, "forget": True}
        if self.instructions:
            request["instructions"] = self.instructions
        if self.prompt_budget:
            request["prompt_budget"] = self.prompt_budget
        step = await _prepare(self.client, "/v1/texts/extract", self.key, request)
        for attempt in range(_ATTEMPTS):
            messages = step.get("messages") or step.get("retry")
            if not messages:
                break
            request["reply"] = await self._reply((part[0], attempt), messages, step.get("schema"))
            step = await _prepare(self.client, "/v1/texts/extract", self.key, request)
            if outdated := step.get("outdated"):
                drafts = [each["assertion"] for each in step["claims"]] + step.get("forget", [])
                await self.identity.check_claims([*map(Claim.from_json, drafts)], outdated)
            if self.rehearsal:
                continue

            result.notes += [each for each in step.get("notes", []) if each not in result.notes]
            for each in step["claims"]:
                await self._store_claim(each, result)
            await self._forget(step.get("forget", []), result)
            if "malformed" not in step and "retry" not in step:
                await self._mark_read(part, result)
        return cast(types.ExtractResponse, step)

    async def _reply(self, asked: tuple[str, int], messages: Any, schema: Any) -> str:
        """Ask the model, unless a rehearsal has."""
        if asked not in self.replies:
            try:
                self.replies[asked] = await self.ask(messages, schema)
            except Exception as error:
                self.replies[asked] = error

        reply = self.replies[asked]
        if isinstance(reply, Exception):
            raise reply
        return reply

    async def _forget(self, drafts: list[dict[str, Any]], result: RememberedText) -> None:
        """Carry out people's requests. All are stored first, so a later call can finish them."""
        requests = [Claim.from_json(each) for each in drafts]
        for request in requests:
            await self.client.request("POST", "/v1/assert", request.sign(self.key).to_json())

        for request in requests:
            predicate = request.predicate
            what = {"subject": request.subject, "predicate": predicate, "request": request.hash}
            plan = await _Plan.of(self.client, self.scope, self.key, what, erase=False)
            left = await plan.carry_out(self.client, self.key, _ASKED_TO_FORGET)

            subject = self.scope.shown_name(request.subject)
            claims = [each for each in plan.claims if each != request.hash]
            passages = [self.scope.shown_name(each.passage) for each in plan.steps if each.passage]
            if claims:
                forgotten = ForgottenValue(subject, predicate, request.value, claims, passages)
                result.forgotten.append(forgotten)

            counts = f"facts: {len(claims) - len(passages)}, passages: {len(passages)}"
            note = f"a person asked to forget a value of {subject!r} {predicate!r}"
            result.notes += [f"{note} (retracted {counts})", *left.notes]

    async def _mark_read(self, part: list[str], result: RememberedText) -> None:
        """Tell later calls and contexts that the model has read a part."""
        unseen = {each.hash for each in result.passages if each.status == "quarantined"}
        for passage in part:
            if passage not in unseen:
                await self.client.submit(Vote(passage, 1).sign(self.key))

    async def _store_claim(self, draft: types.ExtractedClaim, result: RememberedText) -> None:
        content, replaces = cast(dict[str, Any], draft["assertion"]), draft.get("replaces", [])
        claim = Claim.from_json(content)
        if not replaces and claim.hash in (each.hash for each in result.claims):
            return  # the second reply has repeated it
        subject = self.scope.shown_name(claim.subject)
        stored = await _correction.correct(self.client, claim, replaces, self.key, "", update=True)
        self.client._cluster.warnings.note(stored.get("why_not"), stored.get("warnings", ()))
        if stored["status"] == "quarantined" or stored.get("kept"):
            replaces = []
        _note_findings(f"the claim on {subject!r} {claim.predicate!r}", stored, result)
        metadata = content["source_metadata"]
        result.claims.append(
            ExtractedClaim(
                hash=stored["hash"],
                subject=subject,
                predicate=claim.predicate,
                value=claim.value,
                denies="denies" in metadata,
                action=draft["action"],
                quote=metadata["quote"],
                passages=content["derived_from"],
                replaced=replaces,
                status=stored["status"],
            )
        )

    def _leave_unread(self, result: RememberedText, why: str) -> None:
        if self.rehearsal:
            return

        result.notes.append(why)
        result.complete = False
        _log.warning("the model has not read all of the text %s: %s", result.id, why)
