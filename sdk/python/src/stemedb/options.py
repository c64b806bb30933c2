"""The keyword arguments of the clients. Those of reads are the parameters of the HTTP API."""

import os
import ssl
from collections.abc import Sequence
from datetime import date, datetime
from typing import Literal, TypedDict

type Time = int | str | datetime  # unix seconds, a datetime with a zone, or a text like 2024-06


class Connection(TypedDict, total=False):
    """How a client talks to a cluster."""

    path: str | os.PathLike[str] | None  # start or join a private node on this folder; no url then
    meaning: bool | str | os.PathLike[str]  # with path: search by the default model, or this
    api_key: str | None  # $STEMEDB_API_KEY by default
    timeout: float  # seconds for a request with its retries; by default 60 without progress
    attempts: int  # over all nodes; 12 per node by default, 1 for no retries
    read_your_writes: bool  # every read waits for the highest log index seen; on by default
    max_work: int  # the largest proof of work to make, in bits; 26 by default
    ca: str | os.PathLike[str] | ssl.SSLContext  # trust only these certificate authorities


class Consistency(TypedDict, total=False):
    """How fresh a read must be."""

    consistency: Literal["linearizable", "bounded", "local"]
    max_stale: float | str
    min_index: int
    cluster_id: str  # the cluster that min_index or a position is from; any other refuses the read


class Page(Consistency, total=False):
    """A page of a list. `cursor` is the `next_cursor` of the previous one."""

    limit: int
    cursor: str | None


class Provenance(TypedDict, total=False):
    """Where claims come from."""

    source: str
    source_hash: str
    source_class: str
    agent_id: str


class Filters(Provenance, total=False):
    """Which claims count, and how a lens counts them."""

    lifecycle: str | Sequence[str]
    epoch: str
    min_confidence: float
    include: str | Sequence[str]  # superseded, retracted, quarantined
    aliases: bool
    tolerance: float | str
    hierarchy: bool
    decay: str
    voices: Literal["sources", "agents"]


class Read(Filters, Page, total=False):
    """The parameters of questions. A node refuses those that a route does not take."""

    as_of: Time | date  # a date means the end of that day in UTC, and may lie in the future
    known_at: Time
    explain: bool
    receipt: bool


class Answering(Read, total=False):
    """The parameters of `answer`, `find` and tables."""

    since: bool  # say since when each value has held; not with as_of


class Search(Provenance, Page, total=False):
    """The filters of a search."""

    subject: str | None  # exact, or a prefix that ends in *
    predicate: str
    since: Time
    until: Time
    status: str | Sequence[str]
    min_similarity: float
    by: str  # "value" ranks single values; "recall" and "context" are those of Memory
