"""Requests and responses on the wire."""

import json
import numbers
import sys
from collections.abc import Collection, Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from datetime import datetime
from typing import Any, TypeGuard
from urllib.parse import quote, urlencode, urlsplit

import httpx2

from . import _normalize, _scalars
from ._io import Reply
from ._parameters import REPEATED
from .errors import APIError, StemeDBError

CLUSTER_HEADER = "X-Stemedb-Cluster"
DATABASE_HEADER = "X-Stemedb-Database"

MAX_ANSWER_BYTES = 256 << 20

_TIMES = frozenset({"as_of", "known_at", "since", "until", "from", "to", "ends_before"})
# A node splits other parameters at their commas, or refuses those. Here a comma is part of a name.
_NAMES = frozenset(
    {"after", "by", "contains", "predicate", "prefix", "q", "scope", "sort", "source", "subject"}
)
_BY_LOG_INDEX = ("/v1/export", "/v1/log/")  # their since, from and to are no times


@dataclass
class Call:
    """A request to whichever node answers."""

    method: str
    path: str
    parameters: Mapping[str, Any] = field(default_factory=dict)
    body: bytes | None = None
    content_type: str = "application/json"
    proof: Mapping[str, str] = field(default_factory=dict)  # the headers of a proof of work
    fresh: bool = False  # the route takes min_index, and may wait for all that the client has seen
    cluster: str = ""  # unless it is empty, the only cluster that may answer
    scope: str = ""  # unless it is empty, what the subjects begin with that the answer may tell of

    @property
    def erases(self) -> bool:
        """Whether it erases, or looks for what to erase. Damaged files may hold what it misses."""
        if self.path == "/v1/forget/prepare":
            return bool(json.loads(self.body or b"{}").get("erase"))
        return (self.method, self.path) == ("POST", "/v1/erasures")

    @property
    def idempotent(self) -> bool:
        """Entries are identified by their content, but each new API secret is different."""
        return not (self.method == "POST" and self.path.startswith("/v1/keys"))

    @property
    def slow(self) -> bool:
        """Whether the node may go through the whole database without sending a byte."""
        if self.path == "/v1/table":  # as lines, it sends one every second
            return self.parameters.get("format") not in (None, "ndjson")
        return (self.method, self.path) in (("GET", "/v1/export"), ("POST", "/v1/erasures"))

    @property
    def stream(self) -> bool:
        """Whether it may keep its connection for any length of time."""
        return self.slow or self.path == "/v1/watch"

    @property
    def has_position(self) -> bool:
        """Whether the caller has named a place in the log of one cluster."""
        in_feed = self.path == "/v1/feed" and self.parameters.get("after") is not None
        return in_feed or bool(self.parameters.get("cluster_id"))

    def request(
        self, node: str, api_key: str, database: str, timeout: httpx2.Timeout
    ) -> httpx2.Request:
        """Build the request to one node. If a database is given, any other one refuses it."""
        headers = dict(self.proof)
        if self.body is not None:
            headers["Content-Type"] = self.content_type
        if api_key:
            headers["X-API-Key"] = api_key
        if self.cluster:
            headers[CLUSTER_HEADER] = self.cluster
        if database:
            headers[DATABASE_HEADER] = database
        if self.scope:
            headers["X-Stemedb-Scope"] = quote(self.scope, safe="")
        if "opentelemetry.trace" in sys.modules:  # a program that has not imported it has no span
            from opentelemetry.trace.propagation import tracecontext

            tracecontext.TraceContextTextMapPropagator().inject(headers)
        query = _query_string(self.path, self.parameters)
        return httpx2.Request(
            self.method,
            node + self.path + (f"?{query}" if query else ""),
            headers=headers,
            content=self.body,
            extensions={"timeout": timeout.as_dict()},
        )


def base_url(url: str) -> str:
    """Check the URL of a node. Errors name nodes, so it may not hold a password."""
    parts = urlsplit(url.strip())
    if "@" in url:
        raise ValueError("a node's URL cannot hold a user name or password; use api_key")
    if parts.scheme not in ("http", "https") or not parts.hostname or parts.port == 0:
        raise ValueError(f"{url!r} is not a URL like http://localhost:18180")
    if parts.query or parts.fragment:
        raise ValueError(f"{url!r} has a query or fragment; give the base URL of a node")
    return parts.geturl().rstrip("/")


def segment(name: str) -> str:
    """Escape a name as one segment of a path, even if it is `..`."""
    if not name:
        raise ValueError("the name or hash is empty")
    return quote(name, safe="").replace(".", "%2E")


def listed(arguments: Iterable[object], by_keyword: object) -> list[object]:
    """The items of a parameter that a method takes as *arguments or by keyword, or in lists."""
    given = arguments if by_keyword is None else [*arguments, by_keyword]
    return [item for each in given for item in (each if _is_list(each) else [each])]


def _is_list(value: object) -> TypeGuard[Collection[object]]:
    """A dictionary is none, since its values would be lost."""
    return isinstance(value, Collection) and not isinstance(value, str | bytes | Mapping)


def _query_string(path: str, parameters: Mapping[str, object]) -> str:
    pairs: list[tuple[str, str]] = []
    for name, value in parameters.items():
        if value is None:
            continue
        if name in _TIMES and not path.startswith(_BY_LOG_INDEX):
            texts = [_time_text(name, value)]
        elif _is_list(value) and name not in _NAMES:
            texts = [_parameter_text(name, item) for item in value]
        else:
            texts = [_parameter_text(name, value)]
        if name not in REPEATED:
            texts = [",".join(texts)]
        pairs += [(name, text) for text in texts]
    return urlencode(pairs)


def _time_text(name: str, value: object) -> str:
    """Seconds get an @, without which a node takes 2024 for a year."""
    text = _parameter_text(name, value)
    is_seconds = isinstance(value, datetime | numbers.Integral) and not isinstance(value, bool)
    return f"@{text}" if is_seconds else text


def _parameter_text(name: str, value: object) -> str:
    match _scalars.content(value):
        case bool() as truth:
            return str(truth).lower()
        case datetime():
            return str(_normalize.timestamp(_normalize.zoned(value, name), name))
        case bytes() as encoded:
            return encoded.decode()
        case Iterator():  # a retry would find it used up
            raise TypeError(f"{name} cannot be an iterator; give a list")
        case str() | numbers.Number():
            pass
        case other if isinstance(other, Collection) or type(other).__str__ is object.__str__:
            raise TypeError(f"{name} takes a text, not {type(other).__name__}")
    return _scalars.printed(value)


def encode_json(value: object) -> bytes:
    """Encode a body compactly, on one line."""
    return json.dumps(value, ensure_ascii=False, allow_nan=False, separators=(",", ":")).encode()


async def read_json(node: str, reply: Reply) -> Any:
    """Return the body of a success, or raise the APIError of a refusal."""
    body = bytearray()
    async for chunk in reply.chunks:
        body += chunk
        if len(body) > MAX_ANSWER_BYTES:
            raise StemeDBError(f"the answer of {node} is too large; use limit or filters")
    try:
        document = json.loads(body)
    except ValueError:
        document = None
    if isinstance(document, dict) and reply.status // 100 == 2:
        return document
    if not isinstance(document, dict) or "code" not in document:
        document = {
            "code": "unexpected_answer",
            "detail": f"HTTP status {reply.status} with the body {bytes(body[:200])!r}",
            "fix": f"check that {node} is a StemeDB node",
        }
        if reply.status in (414, 431):
            document["fix"] = "the request is too long; split a long list over several requests"
    raise APIError({**document, "status": reply.status}, node, header_number(reply, "Retry-After"))


def header_number(reply: Reply, name: str) -> int:
    """Return a numeric header, or 0 if there is none."""
    text = reply.headers.get(name, "")
    return int(text) if text.isdecimal() else 0
