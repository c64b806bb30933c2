"""The Python SDK of StemeDB, a database of signed claims that may disagree.

An application starts with Client.writer, and an agent with Memory. Client and Claim have the whole
API. `stemedb.types` has the types of answers, and `stemedb.options` those of keyword arguments.
"""

from .chains import Followed
from .claim import Claim, Signature, source_hash
from .client import AsyncClient, Client
from .dataframes import from_dataframe, to_dataframe
from .entries import Endorsement, Epoch, Supersession, Vote
from .errors import (
    AgentKeyWarning,
    APIError,
    BatchError,
    EditionWarning,
    FolderWarning,
    InvalidError,
    LostKeyError,
    NodeTooOldError,
    RefusedRowsError,
    StemeDBError,
    UnreachableError,
    VerificationError,
)
from .export import ExportReport, verify_export
from .facts import Explanation, Fact, Remembered
from .forgetting import Forgotten, TextRemainsWarning
from .keys import Key, Keyring
from .memory import AsyncMemory, Memory
from .recall import Recalled
from .receipt import ReceiptReport, verify_receipt
from .table import Table
from .texts import ChatModel, RememberedText
from .values import Reference, Value, value_of
from .writer import AsyncWriter, ChangedSinceError, WriteError, Writer, Written

__all__ = [
    "APIError",
    "AgentKeyWarning",
    "AsyncClient",
    "AsyncMemory",
    "AsyncWriter",
    "BatchError",
    "ChangedSinceError",
    "ChatModel",
    "Claim",
    "Client",
    "EditionWarning",
    "Endorsement",
    "Epoch",
    "Explanation",
    "ExportReport",
    "Fact",
    "FolderWarning",
    "Followed",
    "Forgotten",
    "InvalidError",
    "Key",
    "Keyring",
    "LostKeyError",
    "Memory",
    "NodeTooOldError",
    "Recalled",
    "ReceiptReport",
    "Reference",
    "RefusedRowsError",
    "Remembered",
    "RememberedText",
    "Signature",
    "StemeDBError",
    "Supersession",
    "Table",
    "TextRemainsWarning",
    "UnreachableError",
    "Value",
    "VerificationError",
    "Vote",
    "WriteError",
    "Writer",
    "Written",
    "from_dataframe",
    "source_hash",
    "to_dataframe",
    "value_of",
    "verify_export",
    "verify_receipt",
]
