"""Reading the report on sources, which follows lines that only keep the connection alive."""

import json

from ._io import Reply
from .errors import StemeDBError, UnreachableError
from .types import SourceReport, SourceReportLine


async def read_source_report(node: str, reply: Reply) -> SourceReport:
    """Return the report in the last line of GET /v1/source-report."""
    body = b"".join([chunk async for chunk in reply.chunks])
    complete = body.split(b"\n")[:-1]
    line: SourceReportLine = json.loads(complete[-1]) if complete else {}
    if "error" in line:
        raise StemeDBError(f"the report failed: {line['error']}")
    if "report" not in line:
        raise UnreachableError(f"the report from {node} broke off")
    return line["report"]
