"""The recipes in examples/."""

import runpy

import pytest
from langchain_core.utils.function_calling import convert_to_openai_tool

from langchain_tools import memory_tools
from stemedb import Memory

OUTPUT = {
    "research_team": [
        'misread weight: "type approval" (Regulatory) says 1.84',
        "weight = 1840 (confirmed",
        "battery = 64 (confirmed",
        "range = 412 (disputed",
    ],
    "langchain_tools": ["tied", "Oslo", "Bergen"],
}


@pytest.mark.parametrize("recipe", OUTPUT)
def test_recipes(
    recipe: str, url: str, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setenv("STEMEDB_URL", url)
    runpy.run_module(recipe, run_name="__main__")
    printed = capsys.readouterr().out
    for expected in OUTPUT[recipe]:
        assert expected in printed


def test_tool_calls_as_a_model_makes_them(url: str, name: str) -> None:
    tools = {tool.name: tool for tool in memory_tools(Memory(url, scope=name))}
    schema = convert_to_openai_tool(tools["remember"])["function"]["parameters"]
    assert schema["required"] == ["subject", "predicate", "value", "source"]

    def call(tool: str, **arguments: str) -> str:
        arguments = {"subject": "Acme", "predicate": "city", **arguments}
        request = {"type": "tool_call", "id": "1", "name": tool, "args": arguments}
        return str(tools[tool].invoke(request).content)

    assert call("remember", value="Bergen", source="memo") == "created"
    assert call("correct", value="Oslo", source="register") == 'created; this replaces "Bergen"'
    assert '"Oslo" (single_source' in call("explain")
    assert "subject_invalid" in call("explain", subject="")
