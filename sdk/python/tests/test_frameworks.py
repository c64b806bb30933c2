"""The recipes of docs/use/frameworks.md, and the messages of those libraries."""

import asyncio
import json
import re
from collections.abc import Callable, Iterator
from typing import Any

import agents
import pytest
from agents.testing import ScriptedModel, assistant_message, function_call
from langchain_core import messages as langchain
from langchain_core.language_models import GenericFakeChatModel
from langchain_core.load import dumpd
from langchain_core.runnables import RunnableLambda
from openai.types.chat import ChatCompletionMessage
from pydantic_ai import messages as pydantic_ai
from pydantic_ai.models.function import FunctionModel

from nodes import ROOT
from stemedb import AsyncMemory, Key, Memory, UnreachableError
from stemedb.openai_agents import MemorySession

agents.set_tracing_disabled(True)

TURNS = [("Where is my kayak?", "Noted."), ("Thanks.", "Noted."), ("Thanks.", "Noted.")]
REPLIES = [reply for _, reply in TURNS]


@pytest.fixture
def memory(url: str, name: str) -> Iterator[Memory]:
    with Memory(url, key=Key.generate(), scope=name) as memory:
        yield memory


def stored(memory: Memory, scope: str, text: str = "") -> list[str]:
    """The passages of a scope, in order."""
    claims = memory.client.claims(f"{scope}/text:{text}*", "stemedb:passage")
    ordered = sorted(claims, key=lambda claim: int(claim["subject"].rpartition("#")[2]))
    return [str(claim["object"]["value"]) for claim in ordered]


def of_openai_agents() -> tuple[object, Callable[[], object]]:
    model = ScriptedModel([[assistant_message(reply)] for reply in REPLIES])
    return model, lambda: model.calls[0].system_instructions


def of_langgraph() -> tuple[object, Callable[[], object]]:
    asked: list[object] = []

    def listen(messages: Any) -> Any:
        asked.append(messages)
        return messages

    return RunnableLambda(listen) | GenericFakeChatModel(messages=iter(REPLIES)), lambda: asked[0]


def of_pydantic_ai() -> tuple[object, Callable[[], object]]:
    asked = []

    def reply(_: object, info: Any) -> object:
        asked.append(info.instructions)
        thought = pydantic_ai.ThinkingPart("It is in the shed.")
        return pydantic_ai.ModelResponse([thought, pydantic_ai.TextPart(REPLIES[len(asked) - 1])])

    return FunctionModel(reply), lambda: asked[0]


MODELS = {
    "OpenAI Agents": of_openai_agents,
    "LangGraph": of_langgraph,
    "Pydantic AI": of_pydantic_ai,
}


@pytest.mark.parametrize("framework", MODELS)
def test_a_recipe_recalls_and_remembers(framework: str, memory: Memory, name: str) -> None:
    page = (ROOT / "docs/use/frameworks.md").read_text(encoding="utf-8")
    (recipe, *_) = re.findall(r"```python\n(.*?)```", page.split(f"\n## {framework}\n")[1], re.S)
    memory.remember("kayak", "place", "the shed", "note")
    model, first_asked = MODELS[framework]()
    names: dict[str, Any] = {"memory": memory, "model": model}
    exec(recipe, names)
    assert [names["chat"](said) for said, _ in TURNS] == REPLIES
    assert "the shed" in str(first_asked())
    said = [line for said, reply in TURNS for line in (f"user: {said}", f"assistant: {reply}")]
    assert stored(memory, name) == said


def finds_the_kayak(_: object) -> list[dict[str, str]]:
    return [{"subject": "user", "predicate": "owns", "value": "kayak", "quote": "my kayak"}]


@pytest.mark.parametrize("framework", MODELS)
def test_a_recipe_extracts_with_the_model_of_the_memory(
    framework: str, url: str, name: str
) -> None:
    page = (ROOT / "docs/use/frameworks.md").read_text(encoding="utf-8")
    (recipe, *_) = re.findall(r"```python\n(.*?)```", page.split(f"\n## {framework}\n")[1], re.S)
    with Memory(url, key=Key.generate(), scope=name, model=finds_the_kayak) as memory:
        names: dict[str, Any] = {"memory": memory, "model": MODELS[framework]()[0]}
        exec(recipe, names)
        names["chat"](TURNS[0][0])
        assert memory.explain("user", "owns").value == "kayak"


def test_a_call_may_overrule_the_model_of_the_memory(url: str, name: str) -> None:
    with Memory(url, key=Key.generate(), scope=name, model=finds_the_kayak) as memory:
        assert not memory.remember_text("I sold my kayak.", model=False).claims
        assert not memory.remember_text("I miss my kayak.", model=lambda _: []).claims
        assert memory.remember_text("I love my kayak.").claims
    with pytest.raises(TypeError, match="model must be"):
        Memory(url, model=3)  # type: ignore[arg-type]


def test_a_session_makes_up_for_a_failed_copy(
    url: str, name: str, memory: Memory, caplog: pytest.LogCaptureFixture
) -> None:
    class Flaky(AsyncMemory):
        down = True

        async def remember_text(self, *args: Any, **options: Any) -> Any:
            if self.down:
                raise UnreachableError("the node is down")
            return await super().remember_text(*args, **options)

    def tide() -> str:
        """Tell the tide."""
        return "High at noon."

    async def run() -> None:
        steps = [[function_call("tide", {}, call_id="1")], [assistant_message("At noon.")]]
        model = ScriptedModel([*steps, [assistant_message("Enjoy.")]])
        agent = agents.Agent(name="guide", model=model, tools=[agents.function_tool(tide)])
        async with Flaky(url, key=memory.key, scope=name) as flaky:
            own = agents.SQLiteSession("trip")
            session = MemorySession(own, flaky)
            assert isinstance(session, agents.Session)
            await agents.Runner.run(agent, "When?", session=session)
            flaky.down = False
            await agents.Runner.run(agent, "Good.", session=session)
            assert len(await own.get_items()) == 6
            await session.clear_session()
            assert not await own.get_items()
            assert stored(memory, name, session.text_id) == [
                *("user: When?", "assistant: At noon.", "user: Good.", "assistant: Enjoy.")
            ]

    asyncio.run(run())
    assert "the node is down" in caplog.text


def test_the_session_extracts_once_for_each_turn(memory: Memory) -> None:
    read: list[list[str]] = []

    def extractor(sent: list[Any]) -> list[object]:
        assert sent[0]["content"].endswith("Keep only tides.")
        read.append([each["text"] for each in json.loads(sent[1]["content"])["passages"]])
        return []

    def tide() -> str:
        """Tell the tide."""
        return "High at noon."

    steps = [[assistant_message("One moment."), function_call("tide", {}, call_id="1")]]
    model = ScriptedModel([*steps, [assistant_message("At noon.")], [assistant_message("Enjoy.")]])
    agent = agents.Agent(name="guide", model=model, tools=[agents.function_tool(tide)])
    own = agents.SQLiteSession("trip")
    session = MemorySession(own, memory, model=extractor, instructions="Keep only tides.")
    for said in ("When?", "Good."):
        asyncio.run(agents.Runner.run(agent, said, session=session))
    assert read == [
        ["user: When?", "assistant: One moment.", "assistant: At noon."],
        ["user: Good.", "assistant: Enjoy."],
    ]


def test_a_turn_without_a_reply_is_read_when_the_user_goes_on(memory: Memory) -> None:
    read: list[list[str]] = []

    def extractor(sent: list[Any]) -> list[object]:
        read.append([each["text"] for each in json.loads(sent[1]["content"])["passages"]])
        return []

    def add(session: MemorySession, role: str, content: str) -> None:
        asyncio.run(session.add_items([{"role": role, "content": content}]))

    own = agents.SQLiteSession("trip")
    session = MemorySession(own, memory, model=extractor)
    add(session, "user", "One.")
    assert not read
    add(session, "user", "Two.")
    add(session, "assistant", "Three.")
    add(session, "user", "Four.")
    restarted = MemorySession(own, memory, model=extractor)
    add(restarted, "user", "Five.")
    add(restarted, "assistant", "Six.")
    assert read == [
        ["user: One.", "user: Two."],
        ["assistant: Three."],
        ["user: Four."],
        ["user: Five.", "assistant: Six."],
    ]


def histories() -> dict[str, Any]:
    call = {"id": "1", "type": "function", "function": {"name": "tide", "arguments": "{}"}}
    image = b"\x89PNG" * (3 << 20)  # more than a request may have
    of_langchain = [
        langchain.SystemMessage("Be brief."),
        langchain.HumanMessage(["Hi", {"type": "image", "base64": image.hex()}]),
        langchain.AIMessage("", tool_calls=[{"name": "tide", "args": {}, "id": "1"}]),
        langchain.ToolMessage("High." * (2 << 20), tool_call_id="1"),
        langchain.AIMessageChunk(content="Hello"),
    ]
    small = [*of_langchain[:1], langchain.HumanMessage("Hi"), *of_langchain[2::2]]
    prompt = ["Hi", pydantic_ai.BinaryContent(b"\x89PNG", media_type="image/png")]
    of_pydantic = [
        pydantic_ai.ModelRequest(
            [pydantic_ai.SystemPromptPart("Be brief."), pydantic_ai.UserPromptPart(prompt)]
        ),
        pydantic_ai.ModelResponse([pydantic_ai.ToolCallPart("tide", {}, "1")]),
        pydantic_ai.ModelRequest([pydantic_ai.ToolReturnPart("tide", {"text": "High."}, "1")]),
        pydantic_ai.ModelResponse([pydantic_ai.TextPart("Hello")]),
    ]
    adapter, user = pydantic_ai.ModelMessagesTypeAdapter, {"role": "user", "content": "Hi"}
    return {
        "OpenAI chat": [
            user,
            ChatCompletionMessage.model_validate({"role": "assistant", "tool_calls": [call]}),
            ChatCompletionMessage(role="assistant", content="Hello"),
        ],
        "OpenAI responses": [user, function_call("f", {}, call_id="1"), assistant_message("Hello")],
        "LangChain": of_langchain,
        "LangChain as dicts": langchain.messages_to_dict(small),
        "LangChain serialised": map(dumpd, small),
        "Pydantic AI": of_pydantic,
        "Pydantic AI as dicts": adapter.dump_python(of_pydantic),
        "Pydantic AI as JSON": adapter.dump_python(of_pydantic, mode="json"),
    }


def test_histories_are_taken_as_they_are(memory: Memory) -> None:
    for library, history in histories().items():
        text = memory.remember_text(history, library)
        assert [each.text for each in text.passages] == ["user: Hi", "assistant: Hello"], library
        assert "tool calls and images" in str(text), library
