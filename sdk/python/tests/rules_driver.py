"""Makes the calls that tests/writerules asks for, and answers each line of JSON with its error."""

import json
import logging
import sys
import warnings
from datetime import UTC, datetime
from typing import Any

import pandas as pd

from stemedb import Client, Key, Memory, StemeDBError


def value_of(row: dict[str, Any]) -> Any:
    return row["values"] if len(row["values"]) > 1 else row["values"][0]


def moment(text: str) -> datetime:
    """A memory takes no text for a time. The one with two readings becomes one without a zone."""
    if text.isdigit():
        return datetime(int(text), 1, 1, tzinfo=UTC)
    return datetime.strptime(text, "%d/%m/%Y") if "/" in text else datetime.fromisoformat(text)


def import_dataframe(call: dict[str, Any]) -> None:
    rows = [{"subject": row["subject"], call["predicate"]: value_of(row)} for row in call["rows"]]
    with Client(call["url"]) as db:
        db.import_dataframe(
            pd.DataFrame(rows), call["source"], timestamp=call["time"], keyring=call["keyring"]
        )


def remember_text(memory: Memory, call: dict[str, Any]) -> None:
    row = call["rows"][0]
    text = f"{row['subject']} has {row['values']}."
    fact = {"action": "update", "subject": row["subject"], "predicate": call["predicate"]}
    found = [{**fact, "value": str(value), "quote": text} for value in row["values"]]
    chat, when = [{"role": "user", "content": text}], moment(call["time"])
    memory.remember_text(chat, call["source"], model=lambda _: found, timestamp=when)


def perform(call: dict[str, Any]) -> None:
    if call["do"] == "import_dataframe":
        import_dataframe(call)
        return

    row = call["rows"][0]
    fact = (row["subject"], call["predicate"], value_of(row), call["source"])
    with Memory(call["url"], agent=call["agent"], key=Key(bytes.fromhex(call["seed"]))) as memory:
        match call["do"]:
            case "remember":
                memory.remember(*fact, timestamp=moment(call["time"]))
            case "correct":
                memory.correct(*fact, timestamp=moment(call["time"]))
            case "remember_text":
                remember_text(memory, call)
            case unknown:
                raise NotImplementedError(unknown)


def main() -> None:
    warnings.simplefilter("ignore")  # a warning is no refusal
    logging.disable()

    for call in map(json.loads, sys.stdin):
        refusal = ""
        try:
            perform(call)
        except (StemeDBError, ValueError) as error:
            refusal = f"{type(error).__name__}: {error}"
        print(json.dumps(refusal), flush=True)


if __name__ == "__main__":
    main()
