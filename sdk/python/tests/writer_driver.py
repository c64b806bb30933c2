"""Makes the calls that tests/writers asks for, one for each line of JSON.

The arguments are the seconds by which the clock is wrong, and "blocking" or "asyncio".
"""

import asyncio
import functools
import inspect
import json
import logging.handlers
import sys
import time
from typing import Any

from stemedb import APIError, AsyncClient, Claim, Client, InvalidError, Key, WriteError


def perform(db: Client | AsyncClient, call: dict[str, Any]) -> Any:
    key, rows = Key(bytes.fromhex(call["seed"])), call["rows"]
    source = {"source": call["source"], "source_class": "Observational"}
    match call["do"]:
        case "set":
            return db.writer(**source, key=key).set(**rows[0])
        case "unset":
            del rows[0]["value"]
            return db.writer(**source, key=key).unset(**rows[0])
        case "set_many":
            return db.writer(**source, key=key).set_many(rows)
        case "assert":
            return db.assert_claim(Claim(**rows[0], **source).sign(key))
        case "assert_batch":
            return db.assert_batch([Claim(**row, **source).sign(key) for row in rows])
        case "correct":
            return db.correct(Claim(**rows[0], **source), call["hashes"], key)
        case "retract":
            return db.retract(call["hashes"][0], key)
    raise ValueError(call["do"])


async def reply_to(db: Client | AsyncClient, call: dict[str, Any]) -> dict[str, Any]:
    try:
        result = perform(db, call)
        if inspect.isawaitable(result):
            result = await result
    except (APIError, InvalidError, WriteError) as error:
        return {"code": error.code, "message": str(error), "stored": getattr(error, "stored", [])}

    return {"results": result if isinstance(result, list) else result.get("results", [result])}


async def main(offset: int, mode: str) -> None:
    true_time = time.time
    time.time = lambda: true_time() + offset
    log = logging.handlers.BufferingHandler(capacity=100)
    logging.getLogger("stemedb").addHandler(log)

    @functools.cache
    def connect(url: str) -> Client | AsyncClient:
        return AsyncClient(url) if mode == "asyncio" else Client(url)

    for call in map(json.loads, sys.stdin):
        reply = await reply_to(connect(call["url"]), call)
        print(json.dumps({**reply, "warnings": len(log.buffer)}), flush=True)
        log.flush()


if __name__ == "__main__":
    asyncio.run(main(int(sys.argv[1]), sys.argv[2]))
