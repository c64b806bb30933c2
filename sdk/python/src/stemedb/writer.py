"""Writing facts for one signer on one source. `Client.writer` returns the handle."""

import os
import time
from collections.abc import Collection, Iterable, Iterator, Mapping
from datetime import date
from itertools import islice
from typing import Any, NotRequired, TypedDict, Unpack

from . import _batch, _condition, _normalize
from ._cluster import Cluster
from ._io import blocking
from ._statement import Statement
from .errors import APIError, InvalidError, NodeTooOldError, StemeDBError
from .keys import KEY_VARIABLE, Key, _key_of_environment
from .types import BatchResult, NameWarning, StandingClaim, WhyNot
from .values import Value

_MAX_SOURCE_BYTES = 2048

type _Values = Value | date | Collection[Value | date]


class SetOptions(TypedDict, total=False):
    """The optional fields of a row. A datetime as `timestamp` or in a period needs a zone."""

    timestamp: date | str | float | None  # when the source said it; without it, a new event
    valid_from: date | str | None
    valid_until: date | str | None  # not included
    confidence: float  # 0 to 1; 1 by default
    source_metadata: Mapping[str, Any]


class Row(SetOptions):
    """A fact for `set_many`. An empty list as its value unsets it."""

    subject: str
    predicate: str
    value: _Values


class Written(TypedDict):
    """What became of a row."""

    status: str  # exists only if nothing of the row was new
    hash: str  # of the claim for the first value
    hashes: list[str]  # for each distinct value; if it was signed twice, then for the first try
    index: int  # at which reads see the row; safe as a condition only if this write had one
    counts: bool  # the source said just this when the row was committed
    why_not: NotRequired[WhyNot]
    standing: list[StandingClaim]  # the signer's denials and announced periods that stay
    warnings: NotRequired[list[NameWarning]]  # such as that the row is not preferred
    failure: NotRequired[BatchResult]  # of the first value that was refused or quarantined


class WriteError(StemeDBError):
    """A writer could not store all rows. `stored` has the numbers of those that it did, from 0.

    `results` has a result for each row, up to a request that failed. `code` is that of the
    refusal, or else quarantined or unreachable. With other_signer, a row may be stored, but
    another signing key contradicts it.
    """

    def __init__(self, code: str, message: str, results: list[Written]) -> None:
        super().__init__(code, message, results)
        self.code = code
        self.results = results
        self.stored = [row for row, result in enumerate(results) if "failure" not in result]

    def __str__(self) -> str:
        return f"{self.args[1]} (rows stored: {len(self.stored)})"


class ChangedSinceError(WriteError):
    """A conditional write has stored nothing, because `questions` have changed since its index.

    Each is a subject and a predicate. Read them again, and decide anew.
    """

    def __init__(self, message: str, questions: list[tuple[str, str]]) -> None:
        super().__init__("changed_since", message, [])
        self.args = (message, questions)
        self.questions = questions

    def __str__(self) -> str:
        return str(self.args[0])


class AsyncWriter:
    """The asyncio form of Writer."""

    def __init__(self, cluster: Cluster, source: str, source_class: str, key: Key | None) -> None:
        _normalize.text(source, "source", "source_invalid")
        if not 1 <= len(source.encode()) <= _MAX_SOURCE_BYTES:
            raise InvalidError("source_invalid", "source", f"give 1 to {_MAX_SOURCE_BYTES} bytes")

        self._cluster = cluster
        self._source = source
        self._source_class = source_class
        self.key = key or _default_key(cluster)

    async def set(
        self,
        subject: str,
        predicate: str,
        value: _Values,
        *,
        unchanged_since: int | None = None,
        cluster_id: str | None = None,
        **options: Unpack[SetOptions],
    ) -> Written:
        """State that the source gives this value or list, and no other.

        With a `timestamp`, it has the same hashes in every run, and does not replace a later date.
        Without one, it is a new event and replaces whatever came before. `set_many` explains
        `unchanged_since` and `cluster_id`.
        """
        row: Row = {"subject": subject, "predicate": predicate, "value": value, **options}
        (result,) = await self.set_many(
            [row], unchanged_since=unchanged_since, cluster_id=cluster_id
        )
        return result

    async def unset(
        self,
        subject: str,
        predicate: str,
        *,
        unchanged_since: int | None = None,
        cluster_id: str | None = None,
        **options: Unpack[SetOptions],
    ) -> Written:
        """State that the source gives no value any more, so that other sources answer.

        The signer's denials and announced periods stay, and `standing` names them.
        """
        return await self.set(
            subject,
            predicate,
            [],
            unchanged_since=unchanged_since,
            cluster_id=cluster_id,
            **options,
        )

    async def set_many(
        self,
        rows: Iterable[Row | tuple[str, str, _Values]],
        *,
        unchanged_since: int | None = None,
        cluster_id: str | None = None,
    ) -> list[Written]:
        """Set any number of rows in their order, and return a result for each.

        An invalid row raises InvalidError before anything is sent. If a row is refused or
        quarantined, or a request fails, WriteError says which rows were stored. Its code is
        other_signer if a row cannot replace what another signing key says for the source.

        With `unchanged_since`, the `index` of a read or of a conditional write, the rows are one
        transaction. If anything has changed since then what this signer says for this source on
        any of their questions, it raises ChangedSinceError. With 0, the signer must have said
        nothing there. Other sources never conflict. It also fails if a restore
        has lost the index, or if `cluster_id` names another cluster.
        """
        condition = _condition.parameters(unchanged_since, cluster_id)
        statements = list(self._statements(rows, conditional=bool(condition)))
        if condition:
            return _uncontradicted(statements, await self._transact(statements, condition))

        results: list[Written] = []
        try:
            for request in _requests(statements):
                results += await self._write(request)
        except StemeDBError as error:
            if isinstance(error, NodeTooOldError) and not results:
                raise
            code = error.code if isinstance(error, APIError) else "unreachable"
            message = f"row {len(results)} and those after it may not be stored: {error}"
            raise WriteError(code, message, results) from error

        for row, result in enumerate(results):
            if "failure" in result:
                code = result["failure"].get("code", result["status"])
                where = f"row {row} {statements[row].question}"
                raise WriteError(code, f"{where}: {code}: {_explain(result['failure'])}", results)
        return _uncontradicted(statements, results)

    def _statements(self, rows: Iterable[object], *, conditional: bool) -> Iterator[Statement]:
        now = int(time.time())
        for number, row in enumerate(rows):
            try:
                yield Statement(row, self._source, self._source_class, now, conditional=conditional)
            except InvalidError as error:
                detail = f"{error.detail} (row {number})"
                raise InvalidError(error.code, error.field, detail) from None

    async def _write(self, statements: list[Statement]) -> list[Written]:
        """Store the statements of one request, and then once more those that need it."""
        results = await self._send(statements)

        unchecked = [s for s in statements if _reason(results[s]) == "unchecked"]
        if unchecked:  # the node may be behind
            self._cluster.leave(self._cluster.preferred)
        results |= await self._send(unchecked)

        stored = {s: each.get("why_not") for s, each in results.items() if "failure" not in each}
        results |= await self._send(_redate_blocked(stored))
        return self._finish(results)

    async def _transact(
        self, statements: list[Statement], condition: Mapping[str, object]
    ) -> list[Written]:
        """Store all statements under a condition, or none."""
        _condition.check_size(statements)

        try:
            return self._finish(await self._send_past_faster_clock(statements, condition))
        except NodeTooOldError:
            raise
        except StemeDBError as error:
            raise _transaction_error(statements, error) from error

    async def _send_past_faster_clock(
        self, statements: list[Statement], condition: Mapping[str, object]
    ) -> dict[Statement, Written]:
        """Send a transaction, and all of it once more if only a faster clock is in its way."""
        try:
            return await self._send(statements, condition)
        except APIError as refusal:
            blocked = _condition.uncounted(statements, refusal)
            if not blocked or any(s.dated or why["reason"] != "slower_clock" for s, why in blocked):
                raise

        _redate_blocked(dict.fromkeys(statements) | dict(blocked))
        return await self._send(statements, condition)

    def _finish(self, results: Mapping[Statement, Written]) -> list[Written]:
        """Decide which rows count, and warn of the others."""
        for statement, result in results.items():
            _conclude(statement, result)
            if "failure" not in result and _reason(result) != "other_signer":  # those raise
                self._cluster.warnings.note(result.get("why_not"), result.get("warnings", ()))
        return list(results.values())

    async def _send(
        self, statements: list[Statement], condition: Mapping[str, object] | None = None
    ) -> dict[Statement, Written]:
        if not statements:
            return {}

        claims = [claim.sign(self.key) for each in statements for claim in each.claims]
        # Nodes that do not know complete values or conditions refuse these, and so store nothing.
        parameters = {"standing": True, **(condition or {})}
        batch = await _batch.store_together(self._cluster, claims, parameters)

        lines = iter(batch["results"])
        return {
            each: _written(each, list(islice(lines, len(each.claims))), batch["index"])
            for each in statements
        }


class Writer:
    """Writes facts for one signer on one source. Threads can share it.

    Each value or list replaces what that signer, or one of its predecessor keys, has said before.
    """

    def __init__(self, core: AsyncWriter) -> None:
        self._core = core

    @property
    def key(self) -> Key:
        """The key that signs."""
        return self._core.key

    set = blocking(AsyncWriter.set)
    unset = blocking(AsyncWriter.unset)
    set_many = blocking(AsyncWriter.set_many)


def _default_key(cluster: Cluster) -> Key:
    if cluster.local:  # all users of a folder share the key in it
        return _key_of_environment("default") or cluster.local.signing_key("default", None)

    if not os.environ.get(KEY_VARIABLE):
        detail = (
            "a writer needs a signing key, the same in all replicas; "
            f"pass key=, or set {KEY_VARIABLE} to the output of `openssl rand -hex 32`"
        )
        raise InvalidError("missing_field", "key", detail)
    return Key.from_env()


def _requests(statements: list[Statement]) -> Iterator[list[Statement]]:
    """Group statements into requests, so that no list is split."""
    request: list[Statement] = []
    claims = size = 0
    for each in statements:
        if claims + len(each.claims) > _batch.MAX_CLAIMS or size + each.size > _batch.MAX_BYTES:
            yield request
            request = []
            claims = size = 0

        request.append(each)
        claims += len(each.claims)
        size += each.size
    yield request


def _redate_blocked(reasons: Mapping[Statement, WhyNot | None]) -> list[Statement]:
    """Date the undated statements that a faster clock is in the way of so that they win.

    Later statements on their questions move with them, to keep the order of the rows.
    """
    redated = []
    wins_at: dict[tuple[str, str], int] = {}
    for statement, why in reasons.items():
        if statement.dated:
            continue

        question = statement.question
        if why and why["reason"] == "slower_clock":
            wins_at[question] = max(wins_at.get(question, 0), why["wins_at"])
        if question in wins_at:
            statement.make_claims(wins_at[question])
            redated.append(statement)
    return redated


def _uncontradicted(statements: list[Statement], results: list[Written]) -> list[Written]:
    """Return the results of stored rows, unless another signer says something else beside one."""
    for row, result in enumerate(results):
        if _reason(result) == "other_signer":
            why, where = result["why_not"], f"row {row} {statements[row].question}"
            problem = f"the row is stored, but {why['detail']}; {why['fix']}"
            raise WriteError("other_signer", f"{where}: other_signer: {problem}", results)
    return results


def _transaction_error(statements: list[Statement], error: StemeDBError) -> WriteError:
    """Say why a conditional write has failed, in terms of its rows."""
    if not isinstance(error, APIError) or error.status >= 500:
        code = error.code if isinstance(error, APIError) else "unreachable"
        return WriteError(code, f"either all rows are stored or none: {error}", [])

    if error.code == "changed_since":
        questions = [(each["subject"], each["predicate"]) for each in error.problem["questions"]]
        return ChangedSinceError(str(error), questions)

    message = str(error)
    if blocked := _condition.uncounted(statements, error):
        statement, why = blocked[0]
        where = f"row {statements.index(statement)} {statement.question}"
        message = f"{where}: {error.code}: {why['detail']}; {why['fix']}"
    return WriteError(error.code, message, [])


def _written(statement: Statement, lines: list[BatchResult], index: int) -> Written:
    """Join the results of the claims of one row."""
    result: Written = {
        "status": "exists",
        "hash": statement.hashes[0],
        "hashes": statement.hashes,
        "index": index,
        "counts": False,
        "standing": lines[0].get("standing", []),
    }
    if "warnings" in lines[0]:
        result["warnings"] = lines[0]["warnings"]

    for line in lines:
        if "failure" not in result and line["status"] != "exists":
            result["status"] = line["status"]
        if line["status"] in ("refused", "quarantined"):
            result.setdefault("failure", line)
        if "why_not" in line:
            result.setdefault("why_not", line["why_not"])
    return result


def _conclude(statement: Statement, result: Written) -> None:
    """Decide whether a row counts. Unlike the node, a writer knows who has chosen the date."""
    if _reason(result) in ("newer_statement", "slower_clock"):
        if not statement.dated:  # replaced during this call, which is a success
            del result["why_not"]
        elif result["why_not"].get("wins_at", 0) > statement.timestamp:
            result["why_not"]["reason"] = "later_date"

    result["counts"] = "why_not" not in result and "failure" not in result


def _reason(result: Written) -> str:
    return result["why_not"]["reason"] if "why_not" in result else ""


def _explain(line: BatchResult) -> str:
    if line["status"] == "quarantined":
        found = " ".join(finding["code"] for finding in line.get("findings", ()))
        return f"the content defence keeps it out of answers [{found}]; have a reviewer approve it"

    problem = ": ".join(filter(None, (line.get("field"), line.get("detail"))))
    return "; ".join(filter(None, (problem, line.get("fix"))))
