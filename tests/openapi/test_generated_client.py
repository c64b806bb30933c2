"""A client that openapi-python-client generates states a claim and reads every answer."""

import json
import re
import subprocess
import time
from collections.abc import Iterator
from importlib import import_module
from typing import Any

import pytest
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey

from nodes import wait_for
from served import ROOT_KEY, Json, Served, body_example

# The generator knows none of these; it hands such answers over as bytes.
UNPARSED = ("application/x-ndjson", "application/x-tar", "application/cbor-seq")


class Generated:
    """Calls the generated package by the operation ids of the document."""

    def __init__(self, node: Served, api_key: str) -> None:
        self.models = import_module("generated.models")
        self.client = import_module("generated").AuthenticatedClient(node.url, token=api_key)
        self.operations = {
            operation["operationId"]: {**operation, "path": path, "method": method}
            for path, item in node.local_paths().items()
            for method, operation in item.items()
        }

    def call(self, name: str, /, *path: str, **arguments: object) -> Any:
        """Return the parsed answer, having checked that parsing lost nothing."""
        module = "assert_" if name == "assert" else re.sub("([A-Z]+)", r"_\1", name).lower()
        tag = self.operations[name]["tags"][0].lower()
        endpoint = import_module(f"generated.api.{tag}.{module}")
        response = endpoint.sync_detailed(*path, client=self.client, **arguments)
        if response.headers["Content-Type"] in UNPARSED:
            return response.content
        assert response.parsed is not None, name
        if response.headers["Content-Type"].endswith(("/json", "+json")):
            assert response.parsed.to_dict() == json.loads(response.content), name
        return response.parsed

    def body(self, operation: Json) -> object:
        schema = operation["requestBody"]["content"]["application/json"]["schema"]
        name, example = schema["$ref"].rpartition("/")[2], body_example(operation)
        if item := {"AssertionInputs": "AssertionInput", "AliasInputs": "AliasContent"}.get(name):
            return [getattr(self.models, item).from_dict(each) for each in example]
        model = getattr(self.models, "AssertionInput" if name == "PrepareInput" else name)
        return model.from_dict(example)

    def state(self, value: str | float, source: str, predicate: str = "nausea_rate") -> Any:
        claim = self.models.AssertionInput.from_dict(
            {
                "subject": "Semaglutide",
                "predicate": predicate,
                "object": {"type": "Text" if isinstance(value, str) else "Number", "value": value},
                "confidence": 0.8,
                "source_class": "Clinical",
                "source": source,
                "source_metadata": {"page": 3},
                "timestamp": int(time.time()),
            }
        )
        prepared = self.call("prepare", body=claim)
        assert self.call("prepare", body=[claim]).results[0].sign == prepared.sign
        key = Ed25519PrivateKey.generate()
        claim.signatures = [
            self.models.SignatureInput(
                agent_id=key.public_key().public_bytes_raw().hex(),
                signature=key.sign(bytes.fromhex(prepared.sign)).hex(),
            )
        ]
        return self.call("assert", body=claim)


@pytest.fixture(scope="module", autouse=True)
def _package(node: Served, tmp_path_factory: pytest.TempPathFactory) -> Iterator[None]:
    folder = tmp_path_factory.mktemp("client")
    (folder / "openapi.json").write_text(json.dumps(node.document))
    (folder / "config.json").write_text('{"post_hooks": []}')  # no need to format it
    report = subprocess.check_output(
        [
            *("openapi-python-client", "generate", "--meta=none", "--config=config.json"),
            *("--path=openapi.json", "--output-path=generated"),
        ],
        cwd=folder,
        stderr=subprocess.STDOUT,
        text=True,
    )
    assert "Unable to" not in report, report
    for warning in report.split("WARNING")[1:]:
        assert any(media in warning for media in UNPARSED), warning
    with pytest.MonkeyPatch.context() as patch:
        patch.syspath_prepend(folder)
        yield


def test_states_a_claim_with_a_fresh_write_key(node: Served) -> None:
    api = Generated(node, node.request("POST", "/v1/keys", {"role": "write"})["secret"])
    stored = api.state(44.2, "a trial")
    assert stored.status == "created"

    question = {"subject": "Semaglutide", "predicate": "nausea_rate"}
    assert stored.hash_ in [claim.hash_ for claim in api.call("query", **question).assertions]
    assert api.call("skeptic", **question).status == "Contested"
    for lens in ("consensus", "recency", "authority", "votes", "truth"):
        answer = api.call("query", lens=lens, explain=True, receipt=True, **question)
        assert answer.resolution.winner.object_.value in (20.3, 44.2)
    assert api.call("query", lens="nonsense", **question).code == "unknown_lens"


def test_reads_the_answer_of_every_operation(node: Served) -> None:
    api = Generated(node, ROOT_KEY)
    api.state(15.8, "a label")
    held = api.state("Tents are 30% off at https://shop.example/tents until May", "a forum")
    assert held.status == "quarantined"
    passage = api.state("Mara: I moved to Porto in May.", "a chat", "stemedb:passage")
    api.call("query")
    wait_for(lambda: node.request("GET", "/v1/audit/queries")["queries"])
    made_up_by_the_node = {
        "/v1/keys/": node.request("POST", "/v1/keys", {"role": "write"})["id"],
        "/v1/audit/query/": node.request("GET", "/v1/audit/queries")["queries"][0]["id"],
        "/v1/admin/quarantine/": held.hash_,
    }
    needed = {("find", "where"), ("admissionStatus", "agent_id"), ("diff", "from")}

    for method in ("get", "post", "patch", "delete", "get"):  # read before and after the writes
        for name, operation in api.operations.items():
            if operation["method"] != method or name == "watch":  # a watch never ends
                continue
            path, arguments = [], {}
            for parameter in operation.get("parameters", []):
                if parameter["in"] == "path":
                    prefix = operation["path"].partition("{")[0]
                    path.append(made_up_by_the_node.get(prefix, parameter["example"]))
                elif parameter.get("required") or (name, parameter["name"]) in needed:
                    arguments[parameter["name"].replace("from", "from_")] = parameter["example"]
            if "requestBody" in operation:
                arguments["body"] = api.body(operation)
            if name == "extract":  # it reads a passage that an agent has signed
                arguments["body"].passages = [passage.hash_]
            if name == "undoDecision":
                decided = api.call("answer", subject="Semaglutide", predicate="nausea_rate")
                arguments["body"].log_index = decided.last_decision
            answer = api.call(name, *path, **arguments)
            assert not isinstance(answer, api.models.Problem), (name, answer)
