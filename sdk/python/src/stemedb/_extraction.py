"""Stating the claims that a model finds in stored passages."""

from collections.abc import Awaitable, Callable, Mapping
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any, cast

from . import types
from ._models import _Asker, _CutOffError
from ._scope import Scope
from .claim import Claim
from .client import AsyncClient
from .keys import Key
from .values import Value

if TYPE_CHECKING:
    from .texts import RememberedText

_MAX_CORRECTED = 16  # by one request
_ATTEMPTS = 2


@dataclass(frozen=True)
class ExtractedClaim:
    """A claim that the model found."""

    hash: str
    subject: str
    predicate: str
    value: Value
    denies: bool
    action: str  # add, also, contradict or update
    quote: str
    passages: list[str]  # the hashes of those that the quotation is in
    replaced: list[str]  # the hashes of the agent's claims that it withdrew
    status: str


@dataclass
class _Extraction:
    """Consults a model for one agent, through a client that keeps to its scope."""

    client: AsyncClient
    scope: Scope
    key: Key
    exact_names: bool
    ask: _Asker
    instructions: str = ""

    async def run(
        self,
        parts: list[list[str]],
        result: "RememberedText",
        done: Callable[[list[str]], Awaitable[object]] | None = None,
    ) -> None:
        """Add the claims of each part to the result. `done` gets each part that was read."""
        last = 0
        for part in parts:
            first, last = last + 1, last + len(part)
            reply = f"the reply on passages {first} to {last}"
            try:
                step = await self._consult(part)
                result.notes += step.get("notes", [])
                for each in step["claims"]:
                    await self._store_claim(each, result)
                if "malformed" in step:
                    result.notes.append(f"{reply} was malformed: {step['malformed']}")
                    result.complete = False
                elif done:
                    await done(part)
            except _CutOffError as error:
                result.notes.append(f"{reply} was cut off ({error}); allow the model more tokens")
                result.complete = False
            except Exception as error:  # whatever a model raises, the caller learns of the text
                why = f"{type(error).__name__}: {error}"
                result.notes.append(f"the extraction stopped at passage {first}: {why}")
                result.complete = False
                return

    async def _consult(self, part: list[str]) -> types.ExtractResponse:
        request: dict[str, object] = {"passages": part, "exact": self.exact_names}
        if self.instructions:
            request["instructions"] = self.instructions
        step = await _prepare(self.client, "/v1/texts/extract", self.key, request)
        for _ in range(_ATTEMPTS):
            if "messages" in step:
                request["reply"] = await self.ask(step["messages"], step.get("schema"))
                step = await _prepare(self.client, "/v1/texts/extract", self.key, request)
        return cast(types.ExtractResponse, step)

    async def _store_claim(self, draft: types.ExtractedClaim, result: "RememberedText") -> None:
        content, replaces = cast(dict[str, Any], draft["assertion"]), draft.get("replaces", [])
        claim = Claim.from_json(content)
        subject = self.scope.shown_name(claim.subject)
        stored = await self.client.correct(claim, replaces[:_MAX_CORRECTED], self.key)
        if stored["status"] == "quarantined":
            replaces = []
        for start in range(_MAX_CORRECTED, len(replaces), _MAX_CORRECTED):
            await self.client.correct(claim, replaces[start : start + _MAX_CORRECTED], self.key)
        _note_findings(f"the claim on {subject!r} {claim.predicate!r}", stored, result)
        metadata = content["source_metadata"]
        result.claims.append(
            ExtractedClaim(
                hash=claim.hash,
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


async def _prepare(client: AsyncClient, path: str, key: Key, body: Mapping[str, object]) -> Any:
    """Ask a route that says what an agent has to sign."""
    return await client.request("POST", path, {**body, "agent_id": key.agent_id})


def _note_findings(name: str, stored: Mapping[str, Any], result: "RememberedText") -> list[str]:
    flags = sorted({each["code"] for each in stored.get("findings", ())})
    if stored["status"] == "quarantined":
        found = f" ({', '.join(flags)})" if flags else ""
        result.notes.append(f"{name} is quarantined{found}, and hidden until it is reviewed")
    return flags
