"""The official MCP client for Python against every way to serve the tools."""

import asyncio
import os
import random
import re
import secrets
import subprocess
from collections.abc import AsyncIterator, Iterator
from contextlib import AbstractAsyncContextManager, asynccontextmanager, contextmanager
from pathlib import Path

import httpx2
import mcp
import pytest
from mcp.client.streamable_http import streamable_http_client
from mcp.types import TextContent

from nodes import STEMECTL
from stemedb import Claim, Client, Key

type Session = AbstractAsyncContextManager[mcp.Client]

# "auto" speaks the newest protocol that the server has, "legacy" the one with a handshake.
pytestmark = pytest.mark.parametrize("mode", ["auto", "legacy"])


@asynccontextmanager
async def over_http(url: str, token: str, mode: str) -> AsyncIterator[mcp.Client]:
    async with (
        httpx2.AsyncClient(headers={"Authorization": f"Bearer {token}"}, timeout=60) as http,
        mcp.Client(streamable_http_client(url, http_client=http), mode=mode) as client,
    ):
        yield client


@contextmanager
def listening(arguments: list[str], token: str) -> Iterator[str]:
    command = [str(STEMECTL), *arguments, "--listen", "127.0.0.1:0"]
    environment = {**os.environ, "STEMECTL_MCP_TOKEN": token}
    with subprocess.Popen(command, env=environment, stderr=subprocess.PIPE, text=True) as process:
        try:
            assert process.stderr
            yield re.findall(r"listening on (\S+)", process.stderr.readline())[0]
        finally:
            process.kill()


@pytest.fixture
def session(server: str, mode: str, secured: tuple[str, str], tmp_path: Path) -> Iterator[Session]:
    url, root = secured
    Key.generate().save(tmp_path / "key.pem")
    arguments = ["mcp", "--url", url, "--api-key", root, "--key", str(tmp_path / "key.pem")]
    if server == "stdio":
        program = mcp.StdioServerParameters(command=str(STEMECTL), args=arguments)
        yield mcp.Client(program, mode=mode)
    elif server == "listen":
        token = secrets.token_hex(16)
        with listening(arguments, token) as address:
            yield over_http(address, token, mode)
    else:
        yield over_http(url + "/mcp", root, mode)


@pytest.fixture(scope="module")
def large_question(secured: tuple[str, str]) -> dict[str, str]:
    """A question with twenty visible claims of 60 KB."""
    words = [
        "harbour",
        "crane",
        "lifted",
        "seven",
        "boxes",
        "of",
        "frozen",
        "fish",
        "on",
        "Monday.",
    ]
    texts = (" ".join(random.Random(n).choices(words, k=12_000))[:60_000] for n in range(20))
    claims = [Claim("Port", "logbook", text, text).sign(Key.generate()) for text in texts]
    with Client(secured[0], api_key=secured[1]) as db:
        assert {result["status"] for result in db.assert_batch(claims)["results"]} == {"created"}
    return {"subject": "Port", "predicate": "logbook"}


async def call(client: mcp.Client, tool: str, **arguments: object) -> str:
    result = await client.call_tool(tool, arguments)
    assert not result.is_error, result.content
    assert len(result.model_dump_json().encode()) <= 1 << 20
    return "".join(part.text for part in result.content if isinstance(part, TextContent))


@pytest.mark.parametrize("server", ["stdio", "listen", "node"])
def test_reading(session: Session, server: str, large_question: dict[str, str]) -> None:
    async def main() -> None:
        async with session as client:
            tools = {tool.name for tool in (await client.list_tools()).tools}
            assert {"search", "describe", "ask", "find", "conflicts", "trace", "changes"} <= tools
            assert ("state" in tools) == (server != "node")
            assert len(await call(client, "ask", **large_question)) < 8000
            assert "harbour" in await call(client, "ask", **large_question, max_tokens=10_000_000)
            assert (await client.call_tool("ask", {})).is_error
            assert "(tied" in await call(client, "search", query="port logbook")
            prompt = await client.get_prompt("extract_claims", {"text": "The port closed."})
            assert "logbook" in prompt.model_dump_json()

    asyncio.run(main())


@pytest.mark.parametrize("server", ["stdio", "listen"])
def test_writing(session: Session, name: str) -> None:
    question = {"subject": name, "predicate": "depth"}

    async def main() -> None:
        async with session as client:
            claims = [{**question, "value": value, "source": f"chart {value}"} for value in "78"]
            first = re.findall(r"#([0-9a-f]{12})", await call(client, "state", claims=claims))[0]
            assert "(tied" in await call(client, "ask", **question)
            await call(client, "retract", hash=first, reason="an old chart")
            assert "= 8 (single_source" in await call(client, "ask", **question)

    asyncio.run(main())
