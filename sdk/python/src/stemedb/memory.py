"""A memory for agents that keeps track of who said what, and of who disagrees."""

import time
from collections.abc import Callable, Container, Iterable, Mapping, Sequence
from contextlib import suppress
from datetime import datetime
from typing import Any, ClassVar, Literal, NamedTuple, Self, Unpack, cast

from . import _correction, _lists, types
from ._forget_recalled import selections
from ._http import listed
from ._introduction import Introduction
from ._io import blocking
from ._last_word import LastWord
from ._lost_keys import Identity
from ._models import _asker
from ._scope import Scope
from .chains import Followed, _followed
from .claim import Claim, ClaimOptions
from .client import AsyncClient, Client, _BlockingCore
from .entries import Supersession
from .errors import APIError, InvalidError
from .facts import _PASSAGE, Explanation, Fact, Remembered, _explanation, _show
from .forgetting import _BACKS_OTHER_FACTS, Forgotten, _advising, _Plan, _together
from .keys import Key, _key_of_environment, default_key
from .options import Connection, Read
from .recall import Recalled, RecallFilters, _context, _recall
from .texts import Model, RememberedText, Text, _Turn, _Writer
from .values import Value, object_of

_NOTHING_REPLACED = (
    "this replaced nothing: the agent's key has no other claim on the question, "
    "and the claims of other keys stay"
)
_INHERITED = ("source_class", "confidence", "denies")
_PERIOD_KEPT = (
    "this keeps the period of what it replaces ({}); "
    "for another one, give valid_from or valid_until"
)


class _Names(NamedTuple):
    """Names in the spelling that is in use, with notes on those that differ from the given ones."""

    question: tuple[str, str]
    source: str
    notes: list[str]


class _NamedClaim(Claim):
    """A claim that is sent with the name of its source, which answers then show."""

    def to_json(self) -> dict[str, Any]:
        body = super().to_json()
        name = body["source_metadata"]["source"]
        return {**body, "source": name} if name else body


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
        exact_names: bool = False,
        model: Model | str | None = None,
        **options: Unpack[Connection],
    ) -> None:
        self._scope, self._exact_names = Scope(scope), exact_names
        self._agent, self._key = agent, key
        if model is not None:  # a mistake shows here, and not at the first text
            _asker(model, self._client_type is _BlockingCore)
        self._model = model
        self._introduction = Introduction(agent, options.get("path") is not None)
        # Several agents without a name may have been given keys of their own.
        self._known_by_key = key is not None and not self._introduction.named
        self._key_is_final = self._known_by_key
        self.client = self._client_type(url, **options)
        if not self.client._cluster._api_key:  # with a key, the first call checks the scope
            self._scope.allow_for("")

    def __getstate__(self) -> dict[str, Any]:
        # A copy on another machine must sign as the same agent. Readers may have no keyring.
        with suppress(OSError):
            self._key = self.key
        return vars(self)

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()

    async def close(self) -> None:
        """Close the connections. The last user of a private node also waits until it stops."""
        await self.client.close()

    @property
    def key(self) -> Key:
        """The key that signs, which is created when it is first needed."""
        if self._key is None or not self._key_is_final:
            self._key, self._key_is_final = self._choose_key(), True
        return self._key

    @key.setter
    def key(self, key: Key) -> None:
        self._key = key

    def _choose_key(self) -> Key:
        local = self.client._cluster.local
        if local is None:
            return self._key or default_key(self._agent)
        return local.signing_key(self._agent, self._key or _key_of_environment(self._agent))

    @property
    def _inside(self) -> AsyncClient:
        """The client, kept to the scope by the node."""
        return self.client._within(self._scope) if self._scope.prefix else self.client

    @property
    def _identity(self) -> Identity:
        name = None if self._known_by_key else self._introduction.name
        return Identity(self._inside, self.key, name)

    async def remember(
        self,
        subject: str,
        predicate: str,
        value: Value | Sequence[Value],
        source: str,
        **options: Unpack[ClaimOptions],
    ) -> Remembered:
        """Sign and store that `source` gives this value, or all values of a list.

        This replaces what this agent said before for that source, and a value that it has drawn
        from the assistant's words. What others said stays. If the answer's `status` is
        quarantined, a claim is hidden until somebody reviews it. If `counts` is False, `notes`
        says why. If the agent's earlier value would stay because another key has signed it, that
        is a LostKeyError, and nothing is stored.
        """
        names = await self._names(subject, predicate, source)
        claims = self._claims(names, value, options)
        await self._identity.check_claims(claims)

        dated = options.get("timestamp") is not None
        word = LastWord(self._inside, self.key, claims, isinstance(value, list | tuple), dated)
        answer = await word.store()

        results: Sequence[Mapping[str, Any]] = answer.get("results") or [answer]
        for claim, result in zip(word.claims, results, strict=True):
            await self._replace_overruled(claim, result.get("overruled", []), answer, names)
        return await self._remembered(answer, names)

    async def _replace_overruled(
        self, claim: Claim, overruled: list[types.OwnClaim], answer: Remembered, names: _Names
    ) -> None:
        """Supersede the claims from the assistant that the node has named for a stored claim."""
        for old in overruled:
            await self._inside.submit(
                Supersession(old["hash"], "Replaces", claim.hash).sign(self.key)
            )
            value = _show(self._scope.shown_value(old["object"]))
            names.notes.append(f"this replaces {value}, which the assistant had said")
            if old in answer.get("own_claims", ()):
                answer["own_claims"].remove(old)

    async def correct(
        self,
        subject: str,
        predicate: str,
        value: Value | Sequence[Value],
        source: str,
        reason: str = "",
        *,
        replaces: Value | None = None,
        **options: Unpack[ClaimOptions],
    ) -> Remembered:
        """Replace everything that this agent has said on the question, also with earlier keys.

        With `replaces`, only that value goes. The new one takes its date and its place in a list,
        and is denied if that was. `notes` names the values that were dropped.
        If there was nothing to replace, the value is stored all the same.
        Class and confidence default to those of the agent's last claim from this source.
        Unless you give a period, that of the replaced value is kept, and one that has ended only
        with `replaces`. A correction that cannot count withdraws nothing. A LostKeyError is as in
        `remember`.
        """
        names = await self._names(subject, predicate, source)
        given = self._claims(names, value, options)

        dated = options.get("timestamp") is not None
        stated = {**options.get("source_metadata", {}), **options}
        left_open = [name for name in _INHERITED if stated.get(name) is None]
        choices: dict[str, object] = {"dated": dated, "inherit": left_open}
        if replaces is not None:
            choices["replaces"] = [object_of(self._scope.stored_value(replaces))]
        plan = await _correction.plan(self._inside, self.key, given, **choices)
        await self._identity.check_correction(plan.claims or given, choices.get("replaces"))
        if replaces is not None and not plan.claims:
            current = ", ".join(self._statements(plan.response.get("current", ()))) or "none"
            detail = f"{_show(replaces)} is not one of the agent's current values: {current}"
            raise InvalidError("object_invalid", "replaces", detail)

        listed = isinstance(value, list | tuple) or len(plan.claims) > 1
        targets = plan.targets
        word = LastWord(self._inside, self.key, plan.claims, listed, dated, targets, reason)
        answer = await word.store()

        kept = targets if answer["status"] == "quarantined" else answer.get("kept", [])
        again = self._statements({"claim": each._fields} for each in plan.claims)
        gone = self._statements(c for c in plan.response["withdrawn"] if c["hash"] not in kept)
        if dropped := [text for text in gone if text not in again]:
            names.notes.append(f"this replaces {', '.join(dropped)}")
        if periods := plan.response.get("periods"):
            names.notes.append(_PERIOD_KEPT.format(", and ".join(periods)))
        if not targets:
            names.notes.append(_NOTHING_REPLACED)
        return await self._remembered(answer, names, named=set(targets) - set(kept))

    def _statements(self, planned: Iterable[Mapping[str, Any]]) -> list[str]:
        """Put what the claims in a plan state into words, each once."""
        texts = []
        for each in planned:
            marks = each["claim"].get("source_metadata") or {}
            text = _show(self._scope.shown_value(each["claim"]["object"]))
            for word in ("from", "until"):
                if bound := marks.get(f"valid_{word}"):
                    text += f" {word} {_show(bound)}"
            texts.append(f"not {text}" if marks.get("denies") is True else text)
        return list(dict.fromkeys(texts))

    async def remember_text(
        self,
        text: Text,
        source: str = "",
        *,
        model: Model | str | Literal[False] | None = None,
        source_class: types.SourceClass = "Anecdotal",
        timestamp: datetime | float | None = None,
        conversation: str | None = None,
        append: bool = False,
        instructions: str = "",
        prompt_budget: int | None = None,
        _turn: _Turn | None = None,
    ) -> RememberedText:
        """Store a text, or a list of chat messages, in passages that `recall` finds.

        Of a history that continues an earlier one from the same source, or the one that is named
        `conversation`, only the new messages are stored. `append` says that all of them are new.

        With a `model`, which is a callable, a ChatModel or an OpenAI-compatible address, also state
        the claims that it finds. The text is kept whatever the model does. The default is the model
        of this memory, and False asks none. Your `instructions` are added to those for the model.
        Without them, a prompt has at most `prompt_budget` tokens, by default 3,200.
        After a LostKeyError, the text is stored, but none of its facts.
        """
        if model is None:
            model = self._model
        elif model is False:
            model = None
        author = (self._inside, self._scope, self.key, self._exact_names)
        writer = _Writer(*author, self._identity, instructions, prompt_budget, _turn or _Turn())
        names = {"source": source, "source_class": source_class, "conversation": conversation}
        result = await writer.remember(text, timestamp, model, {**names, "append": append})
        result.notes += await self._introduction.make(self.client, self.key)
        return result

    async def forget(
        self,
        subject: str | Fact | Iterable[Fact],
        predicate: str | None = None,
        *because: str,
        value: Value | None = None,
        reason: str = "",
        erase: bool = False,
        other_facts: bool = False,
    ) -> Forgotten:
        """Retract this agent's claims on the question, or only those with `value`, and count them.

        In place of the question, give one result of `recall` or several. A passage stands for its
        whole message, with the claims that were drawn from it.

        The third positional argument is the reason. The history keeps the claims, unless `erase`
        removes those of every agent for good, which needs an admin API key. If the agent's own
        claims stay because another key has signed them, that is a LostKeyError.

        Erasing a fact also erases its messages, and the replies that repeat its value. If those
        back other facts, it fails with the code backs_other_facts, unless `other_facts` is set.
        """
        if not isinstance(subject, str) and predicate is None:
            return await self._forget_recalled(subject, value, reason, erase, other_facts)
        if not isinstance(subject, str) or predicate is None:
            raise TypeError("give a subject and a predicate, or results of recall and reason=...")
        if because and (reason or len(because) > 1 or not isinstance(because[0], str)):
            raise TypeError("the third argument is the reason; give a value as value=...")
        reason = because[0] if because else reason
        question = (await self._names(subject, predicate)).question
        what: dict[str, object] = {"subject": question[0], "predicate": question[1]}
        if value is not None:
            what["value"] = object_of(self._scope.stored_value(value))
        if other_facts:
            what["other_facts"] = True

        arguments = f"{subject!r}, {predicate!r}" + ("" if value is None else f", value={value!r}")
        with _advising(f"forget({arguments}, erase=True, other_facts=True)"):
            plan = await self._plan(what, erase)
        if because and reason.strip() and value is None and len(plan.claims) > 1:
            meant = await self._plan_despite_others({**what, "value": object_of(reason)}, erase)
            if 0 < len(meant.asked) < len(plan.asked):
                raise TypeError(
                    f"the third argument is the reason, but {reason!r} is one of the values; "
                    f"write value={reason!r} to forget only that, or reason={reason!r} for all"
                )
        return await self._carry_out(plan, reason)

    async def _forget_recalled(
        self,
        recalled: Fact | Iterable[Fact],
        value: Value | None,
        reason: str,
        erase: bool,
        other_facts: bool,
    ) -> Forgotten:
        if value is not None:
            raise TypeError("a result of recall takes no value; give its subject and predicate")

        requests = selections(self._scope, recalled)
        if other_facts:
            requests = [{**what, "other_facts": True} for what in requests]
        elif erase:
            requests = await self._allow_each_other(requests)

        done = []
        for what in requests:
            done.append(await self._plan(what, erase))
            await done[-1].carry_out(self.client, self.key, reason)
        return await self._check_forgotten(_together(done), erase)

    async def _allow_each_other(self, requests: list[dict[str, object]]) -> list[dict[str, object]]:
        """Stop before the first of some erasures if one takes a fact that none of them asks for."""
        plans = [await self._plan_despite_others(what, erase=True) for what in requests]
        asked = {claim for plan in plans for claim in plan.asked}
        for what, plan in zip(requests, plans, strict=True):
            if not plan.other_facts <= asked:
                with _advising("forget(found, erase=True, other_facts=True)"):
                    await self._plan(what, erase=True)  # for the node's refusal
            elif plan.other_facts:
                what["other_facts"] = True
        return requests

    async def _plan_despite_others(self, what: Mapping[str, object], erase: bool) -> _Plan:
        try:
            return await self._plan(what, erase)
        except APIError as error:
            if error.code != _BACKS_OTHER_FACTS:
                raise
        return await self._plan({**what, "other_facts": True}, erase)

    async def forget_text(
        self, text: RememberedText | str, reason: str = "", *, erase: bool = False
    ) -> Forgotten:
        """Like `forget`, for a text or its id, and for the claims that were extracted from it."""
        what = {"text": text.id if isinstance(text, RememberedText) else text}
        return await self._carry_out(await self._plan(what, erase), reason)

    async def forget_all(self, reason: str = "", *, erase: bool = False) -> Forgotten:
        """Like `forget`, for the whole scope. A Memory without a scope refuses."""
        if not self._scope.prefix:
            raise InvalidError("subject_invalid", "scope", "forget_all needs a Memory with a scope")
        return await self._carry_out(await self._plan({"all": True}, erase), reason)

    async def _plan(self, what: Mapping[str, object], erase: bool) -> _Plan:
        return await _Plan.of(self._inside, self._scope, self.key, what, erase)

    async def _carry_out(self, plan: _Plan, reason: str) -> Forgotten:
        forgotten = await plan.carry_out(self.client, self.key, reason)
        return await self._check_forgotten(forgotten, plan.erase)

    async def _check_forgotten(self, forgotten: Forgotten, erased: bool) -> Forgotten:
        if not erased:  # an erasure takes the claims of every key
            await self._identity.check_forgotten(forgotten.others)
        return forgotten

    async def recall(
        self, words: str, limit: int = 10, **filters: Unpack[RecallFilters]
    ) -> Recalled:
        """Return the answers, single values and passages that match best, whoever wrote them."""
        return await _recall(self._inside, self._scope, words, limit, self._with_me(filters))

    def _with_me(self, filters: RecallFilters) -> RecallFilters:
        return {**filters, "agent": self.key.agent_id} if filters.get("agent") == "me" else filters

    async def context(
        self,
        words: str,
        budget: int = 1000,
        *,
        count_tokens: Callable[[str], int] | None = None,
        **filters: Unpack[RecallFilters],
    ) -> str:
        """Return a block for a prompt, of at most `budget` tokens: facts, then what was said.

        In a scope, it has all current facts while they fit, and else the most relevant ones.
        Tokens are estimated on the high side, unless you give your model's `count_tokens`.
        """
        filters = self._with_me(filters)
        return await _context(self._inside, self._scope, words, budget, count_tokens, filters)

    async def explain(self, subject: str, predicate: str, limit: int = 20) -> Explanation:
        """Return the answer to a question, with up to `limit` candidates and claims."""
        question, _, notes = await self._names(subject, predicate)
        answer = await self._inside.answer(*question, **self._scope.reading)
        reading: Read = {**self._scope.reading, "limit": limit}
        values = (await self._inside.skeptic(*question, **reading))["claims"]
        # Without a lens, a name that ends in * would be a prefix.
        lens = "default" if question[0].endswith("*") else None
        claims = (await self._inside.query(*question, lens=lens, **reading))["assertions"]
        return _explanation(self._scope, answer, values, claims, notes)

    async def follow(
        self,
        subject: str,
        *hops: str | Sequence[str],
        path: str | Sequence[str] | None = None,
        **options: Unpack[Read],
    ) -> Followed:
        """Return where a path of predicates leads from a subject.

        A predicate with a leading ^ goes backwards, to the subjects that have that value.
        """
        given = listed(hops, path)
        if not given:
            raise InvalidError("missing_parameter", "path", "give a predicate for each hop")
        steps, notes = list[str](), list[str]()
        for step in given:
            if not isinstance(step, str):
                raise TypeError(f"path takes a text, not {type(step).__name__}")
            mark = "^" if step.startswith("^") else ""
            (start, predicate), _, more = await self._names(subject, step.removeprefix(mark))
            steps.append(mark + predicate)
            notes += [note for note in more if note not in notes]
        reading: Read = {**options, **self._scope.reading}
        found = await self._inside.follow(
            start, *steps, scope=self._scope.prefix or None, **reading
        )
        return _followed(self._scope, found, notes)

    async def _names(self, subject: str, predicate: str, source: str = "") -> _Names:
        subject, predicate = self._scope.question(subject, predicate)
        sources = [source] if source and isinstance(source, str) else []
        if self._exact_names and not sources:  # the forms of a DOI are one source even so
            return _Names((subject, predicate), source, [])
        found = await self.client.spellings(
            [subject], [predicate], sources, scope=self._scope.prefix, exact=self._exact_names
        )
        spellings = [*found["subjects"], *found["predicates"], *found["sources"]]
        used = [each["use"] for each in spellings]
        notes = [
            self._scope.shown_text(each["note"], subject, used[0])
            for each in spellings
            if "note" in each
        ]
        return _Names((used[0], used[1]), used[2] if sources else source, notes)

    def _claims(
        self, names: _Names, value: Value | Sequence[Value], options: ClaimOptions
    ) -> list[Claim]:
        """Build the claims of a value or a list."""
        if names.question[1] == _PASSAGE:
            problem = f"{_PASSAGE} is reserved for texts; to store a text, call remember_text"
            raise InvalidError("predicate_invalid", "predicate", problem)
        values = cast(Sequence[Value], value if isinstance(value, list | tuple) else [value])
        values, options = _lists.marked(map(self._scope.stored_value, values), options)

        # Naming the agent keeps the claim its own: it could not correct one that it only co-signed.
        origin = {"source": names.source, "agent": self.key.agent_id[:12]}
        options = {**options, "source_metadata": {**options.get("source_metadata", {}), **origin}}
        if options.get("timestamp") is None:  # one for the whole list
            options["timestamp"] = int(time.time())
        return [_NamedClaim(*names.question, each, names.source, **options) for each in values]

    async def _remembered(
        self, answer: Remembered, names: _Names, named: Container[str] = ()
    ) -> Remembered:
        """Add the notes, and drop the warnings that name a subject of another scope.

        `named` are the hashes of the replaced claims that have a note already.
        """
        if "warnings" in answer:
            answer["warnings"] = [
                warning
                for warning in answer["warnings"]
                if warning["field"] != "subject"
                or all(map(self._scope.contains, warning["existing"]))
            ]
        replaced = [
            f"this replaces {_show(self._scope.shown_value(each['object']))}, "
            "which the same source gave before"
            for each in answer.get("replaced", ())
            if each["hash"] not in named
        ]
        why = answer.get("why_not")
        if why and why["reason"] != "later_date":
            names.notes.append(f"{why['detail']}; {why['fix']}")
        if notes := names.notes + replaced + await self._introduction.make(self.client, self.key):
            answer["notes"] = notes
        return answer


class _BlockingMemory(AsyncMemory):
    _client_type = _BlockingCore


class Memory:
    """The memory of one agent, shared with all agents that use the same cluster and scope.

    With `path` instead of `url`, it starts or joins a private node on that folder. `agent` names a
    key in that folder or in the default Keyring, unless you give a `key` or set
    $STEMEDB_SIGNING_KEY or $STEMEDB_KEYRING.
    `scope` separates users: subjects are stored as "scope/subject", and only those are read. A new
    name that differs from one in use only in case, spaces, _ or - is replaced by that one, unless
    `exact_names` is set. `model` extracts claims from the texts that `remember_text` stores.
    The other arguments are those of Client.
    """

    def __init__(
        self,
        url: str | Sequence[str] | None = None,
        *,
        agent: str = "default",
        scope: str | None = None,
        key: Key | None = None,
        exact_names: bool = False,
        model: Model | str | None = None,
        **options: Unpack[Connection],
    ) -> None:
        self._core = _BlockingMemory(
            url, agent=agent, scope=scope, key=key, exact_names=exact_names, model=model, **options
        )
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
    remember_text = blocking(AsyncMemory.remember_text)
    forget = blocking(AsyncMemory.forget)
    forget_text = blocking(AsyncMemory.forget_text)
    forget_all = blocking(AsyncMemory.forget_all)
    recall = blocking(AsyncMemory.recall)
    context = blocking(AsyncMemory.context)
    explain = blocking(AsyncMemory.explain)
    follow = blocking(AsyncMemory.follow)
