"""Turning the row of a writer into claims."""

import numbers
import re
import secrets
from collections.abc import Mapping, Set
from datetime import UTC, date, datetime, timedelta
from typing import Any

from . import _batch, _lists, _normalize
from ._http import encode_json
from ._warnings import note_time
from .claim import Claim, ClaimOptions
from .errors import InvalidError
from .values import Reference, Value

_REQUIRED = ("subject", "predicate", "value")
_PERIOD = ("valid_from", "valid_until")
_OPTIONAL = ("timestamp", *_PERIOD, "confidence", "source_metadata")
_SIGNATURE_BYTES = 320  # room for a signature in the JSON of a claim
_TIME = re.compile(r"\d{4}(-\d\d(-\d\d(T\d\d:\d\d:\d\d(\.\d+)?(Z|[+-]\d\d:\d\d))?)?)?")


class _SourcedClaim(Claim):
    """A claim that is sent with the name of its source, which is not signed."""

    source: str

    def to_json(self) -> dict[str, Any]:
        return {**super().to_json(), "source": self.source}


class Statement:
    """A valid row, with its unsigned claims."""

    def __init__(
        self, row: object, source: str, source_class: str, now: int, *, conditional: bool
    ) -> None:
        fields = _fields(row)
        self._source = source
        self._conditional = conditional
        self._values = _values(fields["value"])
        self._metadata = _metadata(fields)
        self._options: ClaimOptions = {
            "source_class": source_class,
            "confidence": fields.get("confidence", 1),
        }
        self.question = (
            _normalize.name(fields["subject"], "subject", "subject_invalid"),
            _normalize.name(fields["predicate"], "predicate", "predicate_invalid"),
        )

        self.dated = "timestamp" in fields
        self.timestamp = now
        if self.dated:
            self.timestamp = _normalize.timestamp(_time(fields["timestamp"], "timestamp"))
        self.hashes: list[str] = []  # of the claims, and then of an earlier try
        self.make_claims(self.timestamp)

        self.size = sum(len(encode_json(each.to_json())) + _SIGNATURE_BYTES for each in self.claims)
        if self.size > _batch.MAX_BYTES:
            raise _list_too_large()

    def make_claims(self, timestamp: int) -> None:
        """Make a claim of each distinct value. Undated and conditional ones are a new event."""
        values, marked = self._values, ClaimOptions()
        if len(values) > 1:
            values, marked = _lists.marked(values, marked)
        metadata = {**self._metadata, **marked.get("source_metadata", {}), "stemedb:complete": True}
        if self._conditional or not self.dated:
            metadata["stemedb:event"] = secrets.token_hex(8)
            if len(values) > 1:
                metadata["stemedb:list"] = metadata["stemedb:event"]

        options = self._options | {"timestamp": timestamp, "source_metadata": metadata}
        self.claims: list[Claim] = []
        for value in values:
            claim = _SourcedClaim(*self.question, value, self._source, **options)
            claim.source = self._source
            self.claims.append(claim)

        earlier = [] if self._conditional else self.hashes  # a refused transaction stores nothing
        self.hashes = [claim.hash for claim in self.claims] + earlier


def _fields(row: object) -> dict[str, Any]:
    if isinstance(row, tuple | list) and len(row) == len(_REQUIRED):
        row = dict(zip(_REQUIRED, row, strict=True))
    if not isinstance(row, Mapping):
        raise InvalidError("invalid_field", "", "give (subject, predicate, value), or a dict")
    if row.get("value") is None:
        detail = "there is no value; to remove one, call unset or give an empty list"
        raise InvalidError("object_invalid", "value", detail)

    return _normalize.members(row, _REQUIRED, _OPTIONAL)


def _values(value: Any) -> list[Value]:
    """Return at least one value, since an empty list stands for "unknown"."""
    values = value if isinstance(value, list | tuple | Set) else [value]
    if not values:
        return [Reference("stemedb:unknown")]
    if len(values) > _batch.MAX_CLAIMS:
        raise _list_too_large()

    return [_date_text(each) if isinstance(each, date) else each for each in values]


def _list_too_large() -> InvalidError:
    detail = "a list must fit into one request, of 1,000 values and 1 MiB"
    return InvalidError("too_large", "value", f"{detail}; spread it over several subjects")


def _metadata(fields: Mapping[str, Any]) -> dict[str, Any]:
    """Return the row's metadata together with its period."""
    given = fields.get("source_metadata", {})
    if "source_metadata" in fields:
        _normalize.metadata(given)
    for name in given:
        if name.startswith("stemedb:") or name in ("denies", *_PERIOD):
            detail = f"the name {name!r:.80} is reserved; leave it out"
            raise InvalidError("source_metadata_invalid", "source_metadata", detail)

    period = {
        name: _date_text(_time(fields[name], name).replace(microsecond=0))
        for name in _PERIOD
        if name in fields
    }
    if len(period) == 2 and period["valid_until"] <= period["valid_from"]:
        detail = "the period is empty; give an end after its beginning"
        raise InvalidError("invalid_field", "valid_until", detail)

    return {**given, **period}


def _time(value: object, field: str) -> datetime:
    """Read a time in UTC. A year, a month or a day stands for its beginning."""
    if field != "value":
        _normalize.zoned(value, field)

    text = value.isoformat() if isinstance(value, date) else value
    # A period takes no numbers, because 2027 would be a second in 1970.
    is_seconds = field == "timestamp" and not isinstance(value, bool)
    try:
        if is_seconds and isinstance(value, numbers.Real):
            return datetime.fromtimestamp(0, UTC) + timedelta(seconds=float(value))
        if isinstance(text, str) and (isinstance(value, date) or _TIME.fullmatch(text)):
            moment = datetime.fromisoformat(text + "0000-01-01"[len(text) :])
            note_time(value, field)
            return moment.astimezone(UTC) if moment.tzinfo else moment.replace(tzinfo=UTC)
    except (ValueError, OverflowError) as error:
        raise InvalidError("invalid_field", field, f"{value!r:.50} is no time: {error}") from None

    detail = f"got {value!r:.50}; give a date, a datetime, or a text such as 2027-03-01"
    raise InvalidError("invalid_field", field, detail)


def _date_text(value: date) -> str:
    """Write a date or time as RFC 3339 does, with the same digits as the other SDKs."""
    if not isinstance(value, datetime):
        return value.isoformat()

    text = _time(value, "value").replace(tzinfo=None).isoformat(timespec="microseconds")
    return text.rstrip("0").rstrip(".") + "Z"
