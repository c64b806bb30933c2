"""Sends the requests of `bench overload -sdk python`, as tests/bench/overloadbench describes."""

import asyncio
import json
import sys
from contextlib import AsyncExitStack
from typing import Any

from stemedb import APIError, AsyncClient, StemeDBError
from stemedb.options import Connection


def reply(**members: object) -> None:
    print(json.dumps(members), flush=True)


async def send(db: AsyncClient, request: dict[str, Any]) -> None:
    try:
        if "claim" in request:
            await db.request("POST", "/v1/assert", request["claim"])
        else:
            await db.answer(request["subject"], "status")
    except StemeDBError as error:
        code = error.code if isinstance(error, APIError) else ""
        reply(id=request["id"], error=str(error), code=code)
    else:
        reply(id=request["id"])


async def main() -> None:
    lines = asyncio.StreamReader(limit=1 << 24)
    protocol = asyncio.StreamReaderProtocol(lines)
    await asyncio.get_running_loop().connect_read_pipe(lambda: protocol, sys.stdin)

    settings = json.loads(await lines.readline())
    options = Connection(api_key=settings["api_key"], timeout=settings["timeout"])
    if not settings["retries"]:
        options["attempts"] = 1

    async with AsyncExitStack() as stack, asyncio.TaskGroup() as tasks:
        clients = [
            await stack.enter_async_context(AsyncClient(urls, **options))
            for urls in settings["endpoints"]
        ]
        reply()

        async for line in lines:
            request = json.loads(line)
            tasks.create_task(send(clients[request["client"]], request))


if __name__ == "__main__":
    asyncio.run(main())
