"""The exceptions of this package. All derive from StemeDBError, except the warnings."""

from collections.abc import Mapping
from typing import Any

from .types import BatchResult


class StemeDBError(Exception):
    """Base class of the errors that this package raises."""


class FolderWarning(UserWarning):
    """The folder of a private node was recovered, or holds files of other programs."""


class EditionWarning(UserWarning):
    """A part of a DataFrame was not stored as it stands."""


class InvalidError(StemeDBError, ValueError):
    """An entry breaks a rule and was not sent. `code` is the one that a node would answer."""

    def __init__(self, code: str, field: str, detail: str) -> None:
        super().__init__(code, field, detail)
        self.code = code
        self.field = field
        self.detail = detail

    def __str__(self) -> str:
        return ": ".join(filter(None, (self.code, self.field, self.detail)))


class APIError(StemeDBError):
    """A node refused a request. Branch on `code`; `problem` is the whole problem document."""

    def __init__(self, problem: Mapping[str, Any], url: str, retry_after: float = 0) -> None:
        super().__init__(problem, url, retry_after)
        self.problem = problem
        self.url = url
        self.retry_after = retry_after
        self.code: str = problem["code"]
        self.status: int = problem["status"]
        self.field: str = problem.get("field", "")

    def __str__(self) -> str:
        text = ": ".join(filter(None, (self.code, self.field, self.problem.get("detail"))))
        return "; ".join(filter(None, (text, self.problem.get("fix"))))


class NodeTooOldError(APIError):
    """A node did not understand a request, and its `version` is older than this package."""

    def __init__(self, problem: Mapping[str, Any], url: str, version: str) -> None:
        super().__init__(problem, url)
        self.args = (problem, url, version)
        self.version = version

    def __str__(self) -> str:
        advice = f"{self.url} has version {self.version}; upgrade it"
        return f"the node is too old for this request: {advice}: {super().__str__()}"


class UnreachableError(StemeDBError, ConnectionError):
    """No node answered in time. A write may have taken effect; claims can safely be sent again."""


class BatchError(StemeDBError):
    """A batch broke off. `results` covers the claims answered so far; `__cause__` says why."""

    def __init__(self, message: str, results: list[BatchResult]) -> None:
        super().__init__(message, results)
        self.results = results

    def __str__(self) -> str:
        return str(self.args[0])


class RefusedRowsError(StemeDBError):
    """Rows or cells of a DataFrame were refused, and the rest is stored. `report` lists them."""

    def __init__(self, message: str, report: dict[str, Any]) -> None:
        super().__init__(message, report)
        self.report = report

    def __str__(self) -> str:
        return str(self.args[0])


class VerificationError(StemeDBError):
    """An export or a receipt is incomplete, altered or forged, or a plan to forget is faulty."""


class LostKeyError(StemeDBError):
    """A memory cannot replace or forget what its agent has stored with another signing key."""

    code = "other_signer"


class AgentKeyWarning(UserWarning):
    """An agent's name and its signing key do not go together as they did before."""
