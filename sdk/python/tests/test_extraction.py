import json
import threading
import time
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest

from stemedb import APIError, Client, Key, Memory, RememberedText, Supersession, _models

CASES = json.loads(
    (Path(__file__).parents[2] / "conformance/client/model_replies.json").read_text()
)


def check(case: dict[str, Any], url: str, scope: str, model: Any) -> None:
    with Memory(url, key=Key.generate(), scope=scope) as memory:
        text = memory.remember_text("The mill runs on water.", model=model)
    assert [each.value for each in text.claims] == case["values"]
    assert text.complete == ("note" not in case)
    assert case.get("note", "") in str(text)


@pytest.mark.parametrize("case", [c for c in CASES if "returns" in c], ids=lambda c: c["name"])
def test_what_a_function_returns(case: dict[str, Any], url: str, name: str) -> None:
    check(case, url, name, lambda _: case["returns"])
    objects = json.loads(json.dumps(case["returns"]), object_hook=lambda d: SimpleNamespace(**d))
    check(case, url, name + "2", lambda _: objects)


@pytest.mark.parametrize("case", [c for c in CASES if "answers" in c], ids=lambda c: c["name"])
def test_what_a_service_answers(
    case: dict[str, Any], url: str, name: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    formats: list[dict[str, Any]] = []
    pauses: list[float] = []
    monkeypatch.setattr(_models, "time", SimpleNamespace(sleep=pauses.append, time=time.time))

    class Handler(BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            answer = case["answers"][len(formats)]
            body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
            formats.append(body.get("response_format", {}))
            self.send_response(answer.get("status", 200))
            for header in answer.get("headers", {}).items():
                self.send_header(*header)
            self.end_headers()
            self.wfile.write(json.dumps(answer.get("body", {})).encode())

    with HTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        try:
            check(case, url, name, f"http://127.0.0.1:{server.server_port}/v1")
        finally:
            server.shutdown()
    assert [each.get("type") for each in formats] == case["formats"]
    assert formats[0]["json_schema"]["schema"]["required"] == ["claims"]
    assert pauses == case.get("pauses", [])


def move(memory: Memory, city: str) -> RememberedText:
    claim = {"action": "update", "subject": "Noor", "predicate": "city", "value": city}
    return memory.remember_text(f"Now in {city}.", model=lambda _: [{**claim, "quote": city}])


def test_erasing_updates_brings_back_what_they_replaced(
    secured: tuple[str, str], name: str
) -> None:
    url, root = secured
    with Client(url, api_key=root) as db:
        writer = db.request("POST", "/v1/keys", {"role": "write"})["secret"]
    with (
        Memory(url, key=Key.generate(), scope=name, api_key=writer) as agent,
        Memory(url, key=Key.generate(), scope=name, api_key=root) as admin,
    ):
        first = agent.remember("Noor", "city", "Malmo", "form")["hash"]
        turku, bergen, ghent = (move(agent, city) for city in ("Turku", "Bergen", "Ghent"))
        with pytest.raises(APIError, match="forbidden"):
            agent.forget_text(ghent, erase=True)
        assert admin.forget_text(turku, erase=True).restored == []
        assert agent.explain("Noor", "city").text == "Ghent"
        assert admin.forget_text(ghent, erase=True).restored == [bergen.claims[0].hash]
        assert agent.explain("Noor", "city").text == "Bergen"
        assert agent.forget_text(bergen).restored == [first]
        assert agent.explain("Noor", "city").text == "Malmo"


def test_a_forgotten_question_stays_unknown_when_its_last_text_is_erased(
    secured: tuple[str, str], name: str
) -> None:
    url, root = secured
    with Memory(url, key=Key.generate(), scope=name, api_key=root) as memory:
        memory.remember("Noor", "city", "Malmo", "form")
        turku, bergen, ghent = (move(memory, city) for city in ("Turku", "Bergen", "Ghent"))
        memory.forget_text(turku, erase=True)
        assert memory.forget("Noor", "city").texts == sorted([bergen.id, ghent.id])
        for text in (ghent, bergen):
            assert memory.forget_text(text, erase=True).restored == []
        assert memory.explain("Noor", "city").status == "Unknown"


def test_what_an_administrator_has_replaced_does_not_stop_forgetting(
    secured: tuple[str, str], name: str
) -> None:
    url, root = secured
    with Memory(url, key=Key.generate(), scope=name, api_key=root) as admin:
        writer = admin.client.request("POST", "/v1/keys", {"role": "write"})["secret"]
        turku, bergen = move(admin, "Turku"), move(admin, "Bergen")
        ruling = Supersession(turku.claims[0].hash, "Replaces", bergen.claims[0].hash, "wrong")
        admin.client.submit(ruling.sign(Key.generate()))
        with Memory(url, key=admin.key, scope=name, api_key=writer) as agent:
            gone = agent.forget_text(bergen)
    assert (gone, gone.restored) == (2, [])


def test_keeping_a_note_up_to_date_is_no_flood(secured: tuple[str, str], name: str) -> None:
    url, root = secured
    with Client(url, api_key=root) as db:
        db.describe_predicate(f"{name}_notes", values="many")
        guest = db.request("POST", "/v1/keys", {"role": "write"})["secret"]  # keeps all guards
    note = "The weekly count of the stock in the northern depot has reached shelf {} without errors"
    with Memory(url, api_key=guest, key=Key.generate(), scope=name) as memory:
        for n in range(14):
            assert memory.correct("count", "a", note.format(n), f"log {n}")["status"] == "created"
            assert memory.remember("count", "b", note.format(n), "log")["status"] == "created"
        same = note.format(0)
        stored = [memory.remember("x", f"{name}_notes", same + "!" * n, "log") for n in range(12)]
    assert stored[-1]["status"] == "quarantined"


def test_a_value_is_not_followed_to_a_similar_id(url: str, name: str) -> None:
    with Memory(url, key=Key.generate()) as memory:
        for wrote, subject, found in (
            ("box-1047", "box_1047", False),
            ("red box", "Red Box", True),
        ):
            memory.remember(f"{name} {found}", "has", f"{name} {wrote}", "list")
            memory.remember(f"{name} {subject}", "holds", "salt", "label")
            assert ("salt" in str(memory.follow(f"{name} {found}", "has", "holds"))) == found
