"""The methods of the client that read."""

import ast
import os
import re
import tempfile
import warnings
from collections.abc import AsyncGenerator, Callable, Coroutine, Iterable, Mapping, Sequence
from contextlib import aclosing
from dataclasses import replace
from datetime import date
from pathlib import Path
from typing import Any, Literal, Unpack, cast

import httpx2

from . import _normalize, _watch, types
from ._cluster import Cluster
from ._http import Call, encode_json, listed, read_json, segment
from ._io import Reply
from ._pages import PAGE_SIZE, ListPage, read_pages
from ._source_report import read_source_report
from ._warnings import Gaps
from .claim import source_hash as hash_of_source
from .errors import APIError, InvalidError, StemeDBError, UnreachableError
from .options import Answering, Consistency, Filters, Page, Read, Search, Time
from .table import Table, read_table, refuse_gaps

_LONGEST_IN_URL = 300  # characters of a search
_TRAILER_BYTES = 4096  # more than the last line of any export
# How a very long CSV file ends that the node refuses after it has begun to send it.
_REFUSED_CSV = re.compile(rb'\n"this table is incomplete: ([^"]*)\Z')


class Reads:
    """Answers are the JSON of the HTTP API, as typed dictionaries."""

    _cluster: Cluster

    async def get(self, claim_hash: str, **options: Unpack[Read]) -> types.AssertionDetail:
        """Return a claim with its votes, transitions, supersessions and source."""
        return await self._get(
            types.AssertionDetail, f"/v1/assertions/{segment(claim_hash)}", options
        )

    async def query(
        self,
        subject: str | None = None,
        predicate: str | None = None,
        *,
        lens: str | None = None,
        **options: Unpack[Read],
    ) -> types.QueryResponse:
        """Return a page of claims, newest first. A subject that ends in * is a prefix."""
        query = {"subject": subject, "predicate": predicate, "lens": lens}
        return await self._get(types.QueryResponse, "/v1/query", options, **query)

    async def claims(
        self, subject: str | None = None, predicate: str | None = None, **options: Unpack[Read]
    ) -> AsyncGenerator[types.Assertion]:
        """Yield the claims of every page of `query`. A warning is logged if some have expired."""
        async with aclosing(self._claims(subject, predicate, options, Gaps())) as claims:
            async for claim in claims:
                yield claim

    async def _claims(
        self, subject: str | None, predicate: str | None, options: Read, gaps: Gaps | None = None
    ) -> AsyncGenerator[types.Assertion]:
        while True:
            page = await self.query(subject, predicate, **options)
            if gaps:
                gaps.note(page)

            for claim in page["assertions"]:
                yield claim
            if not page.get("next_cursor"):
                return
            options = {**options, "cursor": page["next_cursor"]}

    async def answer(
        self,
        subject: str,
        predicate: str,
        *,
        lens: str | None = None,
        previously: bool = True,
        **options: Unpack[Answering],
    ) -> types.AnswerResponse:
        """Return the answer to a question, with its verdict, sources, rivals and reason.

        `previously=False` leaves out the values that held before, which is much quicker for a
        question that is often updated. `since=True` adds since when it has had its value.
        """
        query: dict[str, object] = {"subject": subject, "predicate": predicate, "lens": lens}
        if not previously:
            query["previously"] = False
        return await self._get(types.AnswerResponse, "/v1/answer", options, **query)

    async def resolve(
        self, subject: str, predicate: str, lens: str = "default", **options: Unpack[Read]
    ) -> types.Resolution:
        """Return a lens's answer. `query` with a lens adds claims, receipt and `did_you_mean`."""
        return (await self.query(subject, predicate, lens=lens, **options))["resolution"]

    async def skeptic(
        self, subject: str, predicate: str, **options: Unpack[Read]
    ) -> types.SkepticResponse:
        """Return every value of a question with its share, and how contested it is."""
        return await self._get(
            types.SkepticResponse, "/v1/skeptic", options, subject=subject, predicate=predicate
        )

    async def layered(
        self, subject: str, predicate: str, **options: Unpack[Read]
    ) -> types.LayeredResponse:
        """Return the answer of each source class."""
        return await self._get(
            types.LayeredResponse, "/v1/layered", options, subject=subject, predicate=predicate
        )

    async def constraints(self, subject: str, **options: Unpack[Read]) -> types.ConstraintsResponse:
        """Return what a subject must use, must not use and requires."""
        return await self._get(
            types.ConstraintsResponse, "/v1/constraints", options, subject=subject
        )

    async def conflicts(
        self,
        *,
        subject: str | None = None,
        predicate: str | None = None,
        settled: bool | None = None,
        outvoted: bool | None = None,
        sort: Literal["conflict_score", "dissent", "truth"] | None = None,
        **options: Unpack[Read],
    ) -> types.ConflictsResponse:
        """Return a page of the questions on which sources disagree, and their total.

        `source` selects those with a claim on a source. `settled=False` leaves settled ones out,
        and those that a standing rule decides. `outvoted=True` selects those on which a preferred
        source is outvoted.
        """
        query = {"subject": subject, "predicate": predicate, "settled": settled, "sort": sort}
        return await self._get(
            types.ConflictsResponse, "/v1/conflicts", options, outvoted=outvoted, **query
        )

    async def spellings(
        self,
        subjects: Sequence[str] = (),
        predicates: Sequence[str] = (),
        sources: Sequence[str] = (),
        *,
        scope: str = "",
        exact: bool = False,
        **options: Unpack[Consistency],
    ) -> types.SpellingsResponse:
        """Return the spellings that are in use for up to 1,000 names of each kind.

        `scope` is what the subjects begin with. `exact` changes only the form of a DOI.
        """
        names = {"subjects": subjects, "predicates": predicates, "sources": sources}
        body = encode_json({**names, "scope": scope, "exact": exact})
        call = Call("POST", "/v1/spellings", options, body, fresh=True)
        return cast(types.SpellingsResponse, await self._cluster.send(call, read_json))

    async def search(
        self, words: str = "", *, vector: Iterable[float] | None = None, **options: Unpack[Search]
    ) -> types.SearchResponse:
        """Find questions by words, by an embedding, or both; the best come first."""
        if vector is None and len(words) <= _LONGEST_IN_URL:
            return await self._get(types.SearchResponse, "/v1/search", options, q=words or None)
        near = {} if vector is None else {"vector": _normalize.vector(vector)}
        body = encode_json({"q": words, **near})
        call = Call("POST", "/v1/search", options, body, fresh=True)
        return cast(types.SearchResponse, await self._cluster.send(call, read_json))

    async def describe(
        self, subject: str, *, lens: str | None = None, **options: Unpack[Read]
    ) -> types.DescribeResponse:
        """Return everything that is known of a subject."""
        return await self._get(
            types.DescribeResponse, f"/v1/subjects/{segment(subject)}", options, lens=lens
        )

    async def directory(
        self, subject: str | None = None, **options: Unpack[Read]
    ) -> types.DirectoryResponse:
        """Return the predicates in use, with examples of their subjects."""
        return await self._get(types.DirectoryResponse, "/v1/directory", options, subject=subject)

    async def find(
        self,
        *conditions: str | Sequence[str],
        where: str | Sequence[str] | None = None,
        subject: str | None = None,
        sort: str | None = None,
        show: str | Sequence[str] | None = None,
        lens: str | None = None,
        strict: bool | None = None,
        after: str | None = None,
        **options: Unpack[Answering],
    ) -> types.FindResponse:
        """Return the subjects whose answers meet conditions such as "price<200".

        "class=[A, B]" accepts either value. "!price" keeps those without a price, and needs
        another condition beside it, unlike in `table` and `rows`.
        "advisory.severity" is the severity of the subject that `advisory` refers to.
        With `strict=False`, a likely typing error in a predicate gives only a note.
        `after` is the `next_after` of the previous page.
        """
        wanted = listed(conditions, where)
        query = {"where": wanted, "subject": subject, "sort": sort, "show": show, "lens": lens}
        more = {"strict": strict, "after": after}
        return await self._get(types.FindResponse, "/v1/find", options, **query, **more)

    async def find_pages(
        self,
        *conditions: str | Sequence[str],
        where: str | Sequence[str] | None = None,
        subject: str | None = None,
        sort: str | None = None,
        show: str | Sequence[str] | None = None,
        lens: str | None = None,
        strict: bool | None = None,
        after: str | None = None,
        **options: Unpack[Answering],
    ) -> AsyncGenerator[types.FindResponse]:
        """Yield every page of `find`, as `rows` reads those of a table.

        A page that says `truncated` may lack matches.
        """
        wanted = listed(conditions, where)
        query = {"where": wanted, "subject": subject, "sort": sort, "show": show, "lens": lens}

        async def read(at: dict[str, Any]) -> ListPage[types.FindResponse, types.FindMatch]:
            parameters = {**query, "strict": strict, **options, **at}
            found = await self._get(types.FindResponse, "/v1/find", parameters)
            return ListPage(
                found, found["matches"], found.get("next_cursor"), found.get("next_after")
            )

        start = {"after": after, "limit": options.get("limit", PAGE_SIZE)}
        async for page in read_pages(read, start):
            page.response["matches"] = page.entries
            yield page.response

    async def follow(
        self,
        subject: str,
        *hops: str | Sequence[str],
        path: str | Sequence[str] | None = None,
        scope: str | None = None,
        lens: str | None = None,
        **options: Unpack[Read],
    ) -> types.FollowResponse:
        """Return the chains of answers along a path of predicates. A leading ^ goes backwards."""
        steps = listed(hops, path)
        query = {"subject": subject, "path": steps, "scope": scope, "lens": lens}
        return await self._get(types.FollowResponse, "/v1/follow", options, **query)

    async def table(
        self,
        *conditions: str | Sequence[str],
        where: str | Sequence[str] | None = None,
        subject: str | None = None,
        entity: str | Sequence[str] | None = None,
        contains: str | None = None,
        sort: str | None = None,
        show: str | Sequence[str] | None = None,
        lens: str | None = None,
        sources: bool = False,
        strict: bool | None = None,
        ids: bool = False,
        after: str | None = None,
        **options: Unpack[Answering],
    ) -> Table:
        """Return the answers of one state, a row for each entity that meets the conditions.

        `entity` names several subjects or prefixes, in the place of `subject`.
        `contains` keeps the rows that have a name with these words in it, in any case.
        With `strict`, a cell that does not fit the described type of its column is an error.
        With `strict=False`, a DataFrame may lack values, and a likely typing error is only noted.
        `ids` adds each source's own id to the rows of a job that matches records.
        `after` is the `next_after` of the previous page.
        """
        wanted = listed(conditions, where)
        query = {"where": wanted or None, "subject": subject, "sort": sort, "show": show}
        more = {"lens": lens, "with": "sources" if sources else None, "strict": strict}
        more |= {"ids": ids or None, "contains": contains, "after": after}
        query["entity"] = _check_entities(entity)
        call = Call("GET", "/v1/table", {**query, **more, **options}, fresh=True)
        table = await self._cluster.send(call, read_table)
        since = options.get("since", False)
        return replace(table, with_sources=sources, strict=strict, with_since=since)

    async def rows(
        self,
        *conditions: str | Sequence[str],
        where: str | Sequence[str] | None = None,
        subject: str | None = None,
        entity: str | Sequence[str] | None = None,
        contains: str | None = None,
        sort: str | None = None,
        show: str | Sequence[str] | None = None,
        lens: str | None = None,
        sources: bool = False,
        strict: bool | None = None,
        ids: bool = False,
        after: str | None = None,
        **options: Unpack[Answering],
    ) -> AsyncGenerator[types.TableRow]:
        """Yield the rows of `table`, which it reads in pages of `limit` rows.

        All further rows of a sorted table come at once. The loop may take its time and write, and
        a row that stays in the table is yielded exactly once. Expired or truncated answers are an
        error, unless `strict` is False.
        """
        wanted = listed(conditions, where)
        query = {"where": wanted or None, "subject": subject, "sort": sort, "show": show}
        more = {"lens": lens, "with": "sources" if sources else None, "strict": strict}
        more |= {"ids": ids or None, "contains": contains}
        query["entity"] = _check_entities(entity)

        async def read(at: dict[str, Any]) -> ListPage[Table, types.TableRow]:
            parameters = {**query, **more, **options, **at, "total": False}
            call = Call("GET", "/v1/table", parameters, fresh=True)
            table = await self._cluster.send(call, read_table)
            if strict is not False:
                refuse_gaps(table.notes, table.expired)
            return ListPage(table, table.rows, table.next_cursor, table.next_after)

        start = {"after": after, "limit": options.get("limit", PAGE_SIZE)}
        async for page in read_pages(read, start, unlimited=True):
            for row in page.entries:
                yield row

    async def save_table(
        self,
        path: str | os.PathLike[str],
        *conditions: str | Sequence[str],
        where: str | Sequence[str] | None = None,
        subject: str | None = None,
        entity: str | Sequence[str] | None = None,
        contains: str | None = None,
        sort: str | None = None,
        show: str | Sequence[str] | None = None,
        lens: str | None = None,
        sources: bool = False,
        verdicts: bool = False,
        strict: bool | None = None,
        ids: bool = False,
        exact_csv: bool = False,
        after: str | None = None,
        **options: Unpack[Answering],
    ) -> None:
        """Write the table to a .csv, .parquet or .xlsx file, which appears once it is complete.

        `exact_csv` leaves out the apostrophe before texts that a spreadsheet would run.
        It raises if the file would lose a value, unless `strict` is False.
        """
        extension = Path(path).suffix.lower().removeprefix(".")
        if extension not in ("csv", "parquet", "xlsx"):
            raise InvalidError(
                "invalid_parameter", "path", f"{path} must end in .csv, .parquet or .xlsx"
            )
        wanted = listed(conditions, where)
        query = {"where": wanted or None, "subject": subject, "sort": sort, "show": show}
        more = {"lens": lens, "with": "sources" if sources else None, "verdicts": verdicts}
        more |= {"strict": strict, "exact_csv": exact_csv or None, "ids": ids or None}
        more |= {"contains": contains, "after": after}
        query["entity"] = _check_entities(entity)
        call = Call(
            "GET", "/v1/table", {**query, **more, **options, "format": extension}, fresh=True
        )

        async def save(node: str, reply: Reply, partial: Path) -> None:
            await _save(node, reply, partial)

            notes = [ast.literal_eval(note) for note in reply.headers.get_list("X-Stemedb-Note")]
            for note in notes:
                if note.startswith("cells changed"):
                    warnings.warn(note, stacklevel=2)

        await self._download(call, path, save)

    async def verdicts(
        self,
        subject: str | None = None,
        *,
        where: str | Sequence[str] | None = None,
        by: str | None = None,
        show: str | Sequence[str] | None = None,
        lens: str | None = None,
        known_at: Time | None = None,
        strict: bool | None = None,
        **options: Unpack[Page],
    ) -> types.VerdictsResponse:
        """Count the cells of a table by verdict, in total and by predicate.

        `subject` is a prefix. `by` also counts the rows in `groups`, by their value for it.
        With `strict=False`, a likely typing error in a predicate gives only a note.
        """
        query = {"where": where or None, "by": by, "show": show, "known_at": known_at, **options}
        return await self._get(
            types.VerdictsResponse, "/v1/verdicts", query, subject=subject, lens=lens, strict=strict
        )

    async def lint(
        self,
        *kinds: str | Sequence[str],
        kind: str | Sequence[str] | None = None,
        subject: str | None = None,
        **options: Unpack[Page],
    ) -> types.LintResponse:
        """Return near names, ill-fitting values, and stale or orphaned claims."""
        chosen = listed(kinds, kind)
        return await self._get(
            types.LintResponse, "/v1/lint", options, kind=chosen or None, subject=subject
        )

    async def subjects(
        self, prefix: str | None = None, **options: Unpack[Read]
    ) -> types.SubjectsResponse:
        """Return a page of subjects with their predicates."""
        return await self._get(types.SubjectsResponse, "/v1/subjects", options, prefix=prefix)

    async def predicates(
        self, after: str | None = None, limit: int | None = None, **options: Unpack[Consistency]
    ) -> types.PredicatesResponse:
        """Return the predicates after a name, with their descriptions."""
        return await self._get(
            types.PredicatesResponse, "/v1/predicates", options, after=after, limit=limit
        )

    async def decisions(
        self,
        after: tuple[str, str] | None = None,
        limit: int | None = None,
        *,
        ends_before: date | str | int | None = None,
        **options: Unpack[Consistency],
    ) -> types.DecisionsResponse:
        """Return the settled questions after a subject and predicate.

        With `ends_before`, only those whose `valid_until` is that time or earlier.
        """
        subject, predicate = after or (None, None)
        query = {"after_subject": subject, "after_predicate": predicate, "limit": limit}
        return await self._get(
            types.DecisionsResponse, "/v1/decisions", options, ends_before=ends_before, **query
        )

    async def decision_history(
        self,
        subject: str | None = None,
        predicate: str | None = None,
        by: str | None = None,
        **options: Unpack[Page],
    ) -> types.DecisionHistoryResponse:
        """Return a page of all decisions and reopenings, newest first."""
        query = {"subject": subject, "predicate": predicate, "by": by}
        return await self._get(
            types.DecisionHistoryResponse, "/v1/decisions/history", options, **query
        )

    async def decision_report(
        self, limit: int | None = None, preview: bool | None = None, **options: Unpack[Consistency]
    ) -> types.DecisionReport:
        """Score lenses and sources on the decisions, and return the standing rules on offer.

        To accept an offer, pass each of its `descriptions` to `describe_predicate`.
        """
        query = {"limit": limit, "preview": preview}
        return await self._get(types.DecisionReport, "/v1/decisions/report", options, **query)

    async def trace(
        self, claim_hash: str, depth: int | None = None, **options: Unpack[Read]
    ) -> types.TraceResponse:
        """Return where a claim comes from, and what superseded it."""
        return await self._get(
            types.TraceResponse, f"/v1/trace/{segment(claim_hash)}", options, depth=depth
        )

    async def sources(self, **options: Unpack[Page]) -> types.SourcesResponse:
        """Return a page of the registered sources."""
        return await self._get(types.SourcesResponse, "/v1/sources", options)

    async def source_report(
        self,
        source: str | None = None,
        *,
        subject: str | None = None,
        predicate: str | None = None,
        limit: int | None = None,
        **options: Unpack[Consistency],
    ) -> types.SourceReport:
        """Return what each source covers and how it has done, the most reliable first."""
        query = {"source": source, "subject": subject, "predicate": predicate, "limit": limit}
        call = Call("GET", "/v1/source-report", {**query, **options}, fresh=True)
        return await self._cluster.send(call, read_source_report)

    async def impact(
        self, source_hash: str, *, lens: str | None = None, **options: Unpack[Page]
    ) -> types.ImpactResponse:
        """Return what rests on a source, by name or hash, and what would change without it."""
        path = await self._source_path(source_hash)
        return await self._get(types.ImpactResponse, f"{path}/impact", options, lens=lens)

    async def _source_path(self, source: str) -> str:
        """Return the route of a source that is given by its name, or its whole or short hash.

        A name that looks like a short hash, as a PubMed id does, comes first.
        """
        if re.fullmatch("[0-9a-f]{64}", source):
            return f"/v1/sources/{source}"

        if re.search(r"10\.\d+(/|%2[fF])", source):  # a DOI may be stored in another form
            spelled = await self.spellings(sources=[source], exact=True)
            source = next((each["use"] for each in spelled.get("sources", ())), source)

        named = f"/v1/sources/{hash_of_source(source)}"
        try:
            await self._cluster.read(named)
        except APIError as error:
            if error.code != "not_found" or not re.fullmatch("[0-9a-f]{6,}", source):
                raise
            return f"/v1/sources/{source}"
        return named

    async def trust(
        self, agent_id: str, predicate: str | None = None, **options: Unpack[Consistency]
    ) -> types.TrustResponse:
        """Return how far an agent is trusted."""
        return await self._get(
            types.TrustResponse, f"/v1/trust/{segment(agent_id)}", options, predicate=predicate
        )

    async def node_keys(self, **options: Unpack[Consistency]) -> types.NodeKeysResponse:
        """Return the keys that nodes sign receipts with."""
        return await self._get(types.NodeKeysResponse, "/v1/cluster/keys", options)

    async def expand_hash(
        self, prefix: str, kind: Literal["claim", "source", "epoch", "agent"] = "claim"
    ) -> str:
        """Return the whole hash that starts with six or more digits."""
        if len(prefix) == 64:
            return prefix
        return str((await self._cluster.read(f"/v1/hashes/{segment(prefix)}", kind=kind))["hash"])

    async def diff(
        self,
        since: Time,
        until: Time | None = None,
        *,
        subject: str | None = None,
        predicate: str | None = None,
        lens: str | None = None,
        axis: Literal["known_at", "as_of"] | None = None,
        changed: bool | None = None,
        **options: Unpack[Read],
    ) -> types.DiffResponse:
        """Return a page of the questions with new or removed claims, or another answer.

        With ``changed=True``, only those with another answer are listed.
        """
        query = {"from": since, "to": until, "axis": axis, "changed": changed, **options}
        return await self._get(
            types.DiffResponse, "/v1/diff", query, subject=subject, predicate=predicate, lens=lens
        )

    async def timeline(
        self,
        subject: str,
        predicate: str,
        *,
        since: Time | None = None,
        until: Time | None = None,
        lens: str | None = None,
        **options: Unpack[Read],
    ) -> types.DiffResponse:
        """Return a page of the answers that a question has had in `steps`, newest first."""
        query = {"steps": True, "from": since, "to": until, "lens": lens, **options}
        return await self._get(
            types.DiffResponse, "/v1/diff", query, subject=subject, predicate=predicate
        )

    async def feed(
        self,
        after: str | int | None = None,
        *,
        since: Time | None = None,
        limit: int | None = None,
        **options: Unpack[Consistency],
    ) -> types.FeedResponse:
        """Return a page of changes after a log position or since a time; continue after `next`.

        A position that a restore has lost is refused, as in `watch`.
        """
        query = {"after": after, "since": since, "limit": limit, **options}
        call = Call("GET", "/v1/feed", query, fresh=True)
        page: types.FeedResponse = await self._cluster.send(call, read_json)
        return page

    def watch(
        self,
        subject: str | None = None,
        predicate: str | None = None,
        *,
        after: str | int | None = None,
        since: Time | None = None,
        cluster_id: str | None = None,
        events: Literal["all"] | None = None,
        **filters: Unpack[Filters],
    ) -> AsyncGenerator[types.Event]:
        """Yield changes after a log position, since a time, or from the first iteration on.

        Filters select only claims and decisions. To keep a copy, pass `events="all"`, which adds
        retractions, erasures and whatever else may make a selected claim count or stop counting.
        Then read each event's `questions` again, or everything if it lacks them.

        The watch moves to another node when one is lost, and misses and repeats nothing. After a
        restore, and from a position that a restore has lost, it raises an APIError with the code
        history_mismatch. With a `cluster_id`, so does any other cluster.
        """
        query = {"subject": subject, "predicate": predicate, "after": after, "since": since}
        return _watch.follow(self._cluster, {**query, "events": events, **filters}, cluster_id)

    def watch_answer(
        self, subject: str, predicate: str, lens: str = "default", **filters: Unpack[Filters]
    ) -> AsyncGenerator[types.ResolutionChange]:
        """Yield the current answer, and then each one with other values or another verdict."""
        query = {"subject": subject, "predicate": predicate, "lens": lens, **filters}
        return _watch.without_repeats(_watch.follow(self._cluster, query))

    async def export(
        self,
        path: str | os.PathLike[str],
        *,
        subject: str | None = None,
        predicate: str | None = None,
        since: int | None = None,
        **options: Unpack[Consistency],
    ) -> str | None:
        """Write an export to a file, which appears once it is complete. Needs an admin API key.

        If replaced claims have expired, it returns the position after which none is missing, and
        logs a warning if the export begins before that.
        """
        complete_from: str | None = None

        async def save(node: str, reply: Reply, partial: Path) -> None:
            nonlocal complete_from
            complete_from = reply.headers.get("x-stemedb-complete-from")
            await _save_export(node, reply, partial)

        query = {"subject": subject, "predicate": predicate, "since": since, **options}
        await self._download(Call("GET", "/v1/export", query, fresh=True), path, save)

        if complete_from:
            Gaps().note({"thinned": int(since or 0) < int(complete_from.partition(".")[0])})
        return complete_from

    async def _download(
        self,
        call: Call,
        path: str | os.PathLike[str],
        save: Callable[[str, Reply, Path], Coroutine[object, object, object]],
    ) -> None:
        with tempfile.TemporaryDirectory(dir=Path(path).parent, prefix=".export-") as folder:
            partial = Path(folder, "partial")
            await self._cluster.send(call, lambda node, reply: save(node, reply, partial))
            partial.replace(path)

    async def _get[T](
        self, _answer: type[T], path: str, options: Mapping[str, object], /, **query: object
    ) -> T:
        return cast(T, await self._cluster.read(path, **options, **query))


async def _save(_node: str, reply: Reply, path: Path) -> bytes:
    """Write a body to a file, and return its last bytes."""
    tail = b""
    with path.open("wb") as file:
        try:
            async for chunk in reply.chunks:
                file.write(chunk)
                tail = (tail + chunk)[-_TRAILER_BYTES:]
        except httpx2.RequestError as error:
            if refusal := _REFUSED_CSV.search(tail):
                reason = refusal[1].decode(errors="replace")
                raise StemeDBError(f"the table is incomplete: {reason}") from error
            raise
    return tail


async def _save_export(node: str, reply: Reply, path: Path) -> None:
    tail = await _save(node, reply, path)
    if b'\n{"end":true,' not in tail or not tail.endswith(b"\n"):
        raise UnreachableError(f"the export from {node} broke off before its trailer")


def _check_entities(entity: str | Sequence[str] | None) -> str | Sequence[str] | None:
    """Refuse an empty selection, which a node could not tell from a request for all rows."""
    if entity is not None and not entity:
        raise InvalidError(
            "invalid_parameter", "entity", "entity is empty; name a subject, or leave it out"
        )
    return entity
