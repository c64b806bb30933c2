"""The clients: AsyncClient for asyncio, and Client with the same methods, blocking."""

import copy
from collections.abc import Callable, Mapping, Sequence
from typing import TYPE_CHECKING, Any, ClassVar, Self, Unpack, cast

from ._cluster import Cluster, ScopedCluster
from ._editions import EditionOptions, import_dataframe
from ._http import Call, encode_json, read_json
from ._io import IO, AsyncIO, BlockingIO, blocking, blocking_generator
from ._scope import Scope
from ._writes import Writes
from .keys import Key
from .options import Connection
from .types import Health
from .writer import AsyncWriter, Writer

if TYPE_CHECKING:
    import pandas as pd


class AsyncClient(Writes):
    """A client of one cluster, which the tasks of an event loop can share.

    `url` names one node or several. The default is $STEMEDB_URL, or http://localhost:18180.
    """

    _make_io: ClassVar[Callable[..., IO]] = AsyncIO

    def __init__(
        self, url: str | Sequence[str] | None = None, **options: Unpack[Connection]
    ) -> None:
        self._cluster = Cluster(url, options, type(self)._make_io)

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()

    async def close(self) -> None:
        """Close the connections. The last user of a private node also waits until it stops."""
        await self._cluster.close()

    def _within(self, scope: Scope) -> Self:
        """A view whose reads and warnings keep to the subjects of a scope."""
        view = copy.copy(self)
        view._cluster = ScopedCluster(
            self._cluster, scope.prefix, lambda: scope.check(self.request)
        )
        return view

    def writer(
        self, source: str, *, source_class: str = "Anecdotal", key: Key | None = None
    ) -> AsyncWriter:
        """Return a handle that writes facts for the source with this name or URL.

        The default key is $STEMEDB_SIGNING_KEY. Only a private node makes one, in its folder,
        because all replicas of a service must sign with the same key.
        """
        return AsyncWriter(self._cluster, source, source_class, key)

    async def health(self) -> Health:
        """Return the state of the node that answers."""
        return cast(Health, await self.request("GET", "/v1/health"))

    async def import_dataframe(
        self, frame: "pd.DataFrame", source: str, **options: Unpack[EditionOptions]
    ) -> dict[str, Any]:
        """Make a DataFrame the next edition of a source, and return the report of the import.

        What differs is stored and what is gone is withdrawn, all at once. Each row is a subject,
        named by the column `subject` or else the index, and each other column is a predicate.
        If rows or cells are refused, the rest is stored and `RefusedRowsError` has the report.
        This runs `stemectl import --edition`, which comes with the extra `local`.
        """
        node, ca = await self._cluster.variables(), self._cluster.route.ca
        return await self._cluster.io.wait_for(
            lambda: import_dataframe(frame, source, options, node, ca)
        )

    async def request(
        self,
        /,
        method: str,
        path: str,
        body: Mapping[str, object] | None = None,
        **parameters: object,
    ) -> Any:
        """Call any JSON route, such as those for API keys and members, with the usual retries."""
        if not path.startswith("/"):
            raise ValueError(f"the path {path!r} must start with a slash")
        call = Call(method.upper(), path, parameters, None if body is None else encode_json(body))
        return await self._cluster.send(call, read_json)


class _BlockingCore(AsyncClient):
    _make_io = BlockingIO


class Client:
    """A blocking client of one cluster, which threads and forked processes can share.

    `url` names one node or several. The default is $STEMEDB_URL, or http://localhost:18180.
    """

    def __init__(
        self, url: str | Sequence[str] | None = None, **options: Unpack[Connection]
    ) -> None:
        self._core: AsyncClient = _BlockingCore(url, **options)

    @classmethod
    def _around(cls, core: AsyncClient) -> Self:
        client = cls.__new__(cls)
        client._core = core
        return client

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def writer(
        self, source: str, *, source_class: str = "Anecdotal", key: Key | None = None
    ) -> Writer:
        """Return a handle that writes facts for the source with this name or URL.

        The default key is $STEMEDB_SIGNING_KEY. Only a private node makes one, in its folder,
        because all replicas of a service must sign with the same key.
        """
        return Writer(self._core.writer(source, source_class=source_class, key=key))

    close = blocking(AsyncClient.close)
    health = blocking(AsyncClient.health)
    request = blocking(AsyncClient.request)
    import_dataframe = blocking(AsyncClient.import_dataframe)

    assert_claim = blocking(AsyncClient.assert_claim)
    assert_batch = blocking(AsyncClient.assert_batch)
    correct = blocking(AsyncClient.correct)
    retract = blocking(AsyncClient.retract)
    restore = blocking(AsyncClient.restore)
    vote = blocking(AsyncClient.vote)
    submit = blocking(AsyncClient.submit)
    register_source = blocking(AsyncClient.register_source)
    retract_source = blocking(AsyncClient.retract_source)
    reinstate_source = blocking(AsyncClient.reinstate_source)
    set_alias = blocking(AsyncClient.set_alias)
    describe_predicate = blocking(AsyncClient.describe_predicate)
    set_rules = blocking(AsyncClient.set_rules)
    settle = blocking(AsyncClient.settle)
    reopen = blocking(AsyncClient.reopen)

    get = blocking(AsyncClient.get)
    query = blocking(AsyncClient.query)
    claims = blocking_generator(AsyncClient.claims)
    rows = blocking_generator(AsyncClient.rows)
    find_pages = blocking_generator(AsyncClient.find_pages)
    answer = blocking(AsyncClient.answer)
    resolve = blocking(AsyncClient.resolve)
    skeptic = blocking(AsyncClient.skeptic)
    layered = blocking(AsyncClient.layered)
    constraints = blocking(AsyncClient.constraints)
    conflicts = blocking(AsyncClient.conflicts)
    spellings = blocking(AsyncClient.spellings)
    search = blocking(AsyncClient.search)
    describe = blocking(AsyncClient.describe)
    directory = blocking(AsyncClient.directory)
    find = blocking(AsyncClient.find)
    follow = blocking(AsyncClient.follow)
    table = blocking(AsyncClient.table)
    save_table = blocking(AsyncClient.save_table)
    verdicts = blocking(AsyncClient.verdicts)
    lint = blocking(AsyncClient.lint)
    subjects = blocking(AsyncClient.subjects)
    predicates = blocking(AsyncClient.predicates)
    decisions = blocking(AsyncClient.decisions)
    decision_history = blocking(AsyncClient.decision_history)
    decision_report = blocking(AsyncClient.decision_report)
    trace = blocking(AsyncClient.trace)
    sources = blocking(AsyncClient.sources)
    source_report = blocking(AsyncClient.source_report)
    impact = blocking(AsyncClient.impact)
    trust = blocking(AsyncClient.trust)
    node_keys = blocking(AsyncClient.node_keys)
    expand_hash = blocking(AsyncClient.expand_hash)
    diff = blocking(AsyncClient.diff)
    timeline = blocking(AsyncClient.timeline)
    feed = blocking(AsyncClient.feed)
    watch = blocking_generator(AsyncClient.watch)
    watch_answer = blocking_generator(AsyncClient.watch_answer)
    export = blocking(AsyncClient.export)
