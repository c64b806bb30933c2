"""Memory against real nodes."""

import pickle
import time
from datetime import UTC, date, datetime

import pytest

from fake_node import Answer, FakeNodes
from stemedb import (
    APIError,
    Client,
    InvalidError,
    Keyring,
    Memory,
    NodeTooOldError,
    Reference,
    StemeDBError,
    verify_receipt,
)

DAY = 86400


def test_the_key_is_made_at_first_use_and_kept(url: str, name: str) -> None:
    memory = Memory(url, agent=name)
    assert memory.explain(name, "p").status == "Unknown"
    assert not Keyring().path(name).exists()
    memory.remember(f" {name} ", "p ", 1, "a")
    assert Memory(url, agent=name).forget(name, "p") == 1
    assert memory.explain(name, "p").value is None


def test_an_agent_changes_only_its_own_claims(url: str, name: str) -> None:
    ada, bob = (Memory(url, agent=agent, scope=name) for agent in ("ada", "bob"))
    for memory in (ada, bob):
        memory.remember("Acme", "staff", 50, "website", timestamp=1_700_000_000)
    bob.correct("Acme", "staff", 60, "annual report")
    evidence = [(each.value, each.agent_id) for each in ada.explain("Acme", "staff").evidence]
    assert evidence == [(60, bob.key.agent_id), (50, ada.key.agent_id)]
    assert ada.recall("acme")[0].contested
    ada.client.settle(f"{name}/Acme", "staff", 55, "counted")
    for fact in (ada.recall("acme")[0], ada.explain("Acme", "staff")):
        assert (fact.status, fact.value) == ("Settled", 55)
        assert str(fact).startswith("Acme staff = 55 (settled; against: ")


@pytest.mark.parametrize("method", ["remember", "correct"])
def test_the_last_word_counts_even_within_a_second(url: str, name: str, method: str) -> None:
    memory = Memory(url, scope=name)
    for value in (1, 2, 1, 1, 3, 2, 1):
        getattr(memory, method)("door", "code", value, "chat")
        assert [each.value for each in memory.explain("door", "code").candidates] == [value]
    memory.forget("door", "code")
    assert memory.recall("door") == []
    memory.remember("door", "code", 1, "chat")
    assert memory.recall("door")[0].value == 1


def test_correcting_more_than_one_request_holds(url: str, name: str) -> None:
    memory = Memory(url, scope=name)
    for n in range(18):
        memory.remember("s", "p", n, f"source {n}")
    memory.correct("s", "p", False, "review")
    assert str(memory.explain("s", "p")).splitlines() == [
        's p = false (single_source; from "review")',
        "  " + memory.client.answer(f"{name}/s", "p")["reason"],
        '  "review" (Anecdotal) says false',
    ]


def test_a_replaced_claim_is_explained_as_past(url: str, name: str) -> None:
    memory = Memory(url, scope=name)
    for keeper in ("Ines", "Omar"):
        memory.remember("lighthouse", "keeper", keeper, "roster")
    assert [str(each) for each in memory.explain("lighthouse", "keeper").evidence] == [
        '"roster" (Anecdotal) says "Omar"',
        '"roster" (Anecdotal) previously said "Ines"',
    ]


def test_units_and_unknown_values(url: str, name: str) -> None:
    memory = Memory(url, scope=name)
    memory.client.describe_predicate(name, type="number", unit="mg")
    memory.remember("tablet", name, 120, "label")
    memory.remember("tablet", name, Reference("stemedb:unknown"), "leaflet")
    for fact in (memory.recall("tablet")[0], memory.explain("tablet", name)):
        assert "= 120 mg (single_source" in str(fact)


def test_scopes_are_separate(url: str, name: str) -> None:
    mine = Memory(url, scope=name)
    mine.remember("user", "employer", Reference("Acme"), "chat")
    assert mine.explain("User", "employer").verdict == "single_source"
    assert mine.explain("USER", "employer").did_you_mean == [("user", "employer")]
    for scope in (name[:-1], name + "2", name.upper()):
        theirs = Memory(url, scope=scope)
        assert theirs.recall("employer") == []
        assert str(theirs.explain("user", "employer")) == "user employer is unknown"
        assert not theirs.remember("user", "employer", "Globex", "chat").get("warnings")
    (fact,) = mine.recall("employer")
    assert (fact.subject, fact.value, fact.status) == ("user", Reference("Acme"), "Unanimous")
    assert name not in str(mine.explain("user", "employer"))


def test_a_path_is_followed_within_the_scope(url: str, name: str) -> None:
    memory = Memory(url, scope=name)
    memory.remember("Ines", "sails_on", "Tern", "register", source_class="Expert")
    memory.remember("Ines", "sails_on", Reference("Gull"), "diary")
    memory.remember("Tern", "port", "Oban", "register")
    memory.remember("Gull", "port", "Wick", "register")
    Memory(url, scope=name + "2").remember("Omar", "sails_on", "Tern", "register")
    assert str(memory.follow("Ines", "sails_on", "port")).split("\n  ") == [
        '"Oban" (disputed)',
        '"Ines" > "Tern" > "Oban" (disputed)',
        'if the rival is right: "Ines" > "Gull" > "Wick" (disputed)',
    ]
    back = memory.follow("Oban", "^port", "^Sails On")
    assert (back.text, back.chains[0].hops[1].value) == ("Ines", Reference("Ines"))
    assert memory.follow("Ines", "sails_on", as_of=1_000_000).verdict == "none"


def test_a_list_counts_as_a_whole_until_it_is_replaced(url: str, name: str) -> None:
    memory = Memory(url, scope=name)
    for stops in (["Alta", "Bodo", "Alta"], ["Bodo", "Cork"], ["Bodo", "Alta"]):
        stored = memory.remember("ferry", "stops", stops, "timetable")
        for fact in (memory.recall("ferry")[0], memory.explain("ferry", "stops")):
            assert {each.value for each in fact.shown} == set(stops)
            assert (fact.verdict, fact.sources) == ("single_source", ["timetable"])
    assert stored["notes"] == ['this replaces "Cork", which the same source gave before']
    assert len(memory.remember("ferry", "stops", "Cork", "timetable")["replaced"]) == 2
    assert memory.explain("ferry", "stops").text == "Cork"

    memory.remember("ferry", "decks", [1, 2], "plan", timestamp=1_700_000_000)
    again = memory.remember("ferry", "decks", (2.0, 1), "plan", timestamp=1_700_000_000)
    assert again["status"] == "exists"
    with pytest.raises(InvalidError, match="empty"):
        memory.remember("ferry", "decks", [], "plan")


def test_a_denial_is_an_answer(url: str, name: str) -> None:
    memory = Memory(url, scope=name)
    memory.remember("rash", "cause", "measles", "lab", denies=True)
    for fact in (memory.recall("rash")[0], memory.explain("rash", "cause")):
        assert fact.value is None
        assert str(fact).startswith('rash cause = "not measles" (single_source; from "lab")')


def test_newer_evidence_and_facts_that_change(url: str, name: str) -> None:
    memory, now = Memory(url, scope=name), int(time.time())
    for age, rent in ((20, 900), (10, 900), (0, 950)):
        memory.remember("flat", name, rent, f"letter {age}", timestamp=now - age * DAY)
    assert str(memory.recall("flat")[0]).endswith(
        'against: 950 from "letter 0"; the newest evidence says 950)'
    )
    memory.client.describe_predicate(name, changes=True)
    (fact,) = memory.recall("flat")
    assert (fact.text, fact.verdict, fact.newer) == ("950", "leading", None)
    assert "previously: 900 from" in str(fact)
    then: date = datetime.fromtimestamp(now - 20 * DAY, UTC).date()
    past = memory.client.answer(f"{name}/flat", name, as_of=then, receipt=True)
    assert verify_receipt(past, memory.client.node_keys()).statement["answer"]["text"] == "900"


def test_the_spelling_in_use_is_written_and_read(url: str, name: str) -> None:
    ada, bob = (Memory(url, agent=agent, scope=name) for agent in ("ada", "bob"))
    ada.remember("North Pier", "max_depth", 7, f"Chart {name}")
    notes = bob.remember("north-pier", "Max Depth", 9, f"chart {name}")["notes"]
    assert len(notes) == 4
    assert (
        "another signing key says 7 for the same source; write to a source of your own" in notes[3]
    )
    assert notes[0] == 'using the subject "North Pier", which is another spelling of "north-pier"'
    fact = ada.explain("NORTH PIER", "max-depth")
    assert (fact.subject, len(fact.notes)) == ("North Pier", 2)
    assert [each.source for each in fact.evidence] == [f"Chart {name}"] * 2
    assert bob.forget("north_pier", "MAX_DEPTH") == 1
    with pytest.raises(APIError, match="subjects: contains null"):
        bob.client.request("POST", "/v1/spellings", {"subjects": [None]})

    exact = Memory(url, scope=name, exact_names=True)
    exact.remember("north pier", "max_depth", 8, f"10.1000/{name}")
    exact.remember("north pier", "max_depth", 8, f"https://doi.org/10.1000/{name}")
    fact = exact.explain("north pier", "max_depth")
    assert (fact.value, fact.verdict) == (8, "single_source")
    assert fact.notes == ['claims on "North Pier" "max_depth" are not part of this answer']


def test_a_memory_is_as_sure_as_any_other_tool(url: str, name: str) -> None:
    memory = Memory(url, exact_names=True)
    memory.remember(name, "price", 12, "shop")
    assert [each["confidence"] for each in memory.client.claims(name, "price")] == [1]


@pytest.mark.parametrize(
    ("code", "version", "too_old"),
    [
        ("unknown_field", "0.10.0", True),
        ("method_not_allowed", "0.4.0", True),
        ("not_found", "0.10.0", False),
        ("unknown_lens", "0.10.0", False),
        ("unknown_field", "0.11.0", False),
        ("unknown_field", "nightly", False),
        ("forbidden", "0.4.0", False),
    ],
)
def test_an_error_names_the_version_of_an_older_node(
    fake: FakeNodes, code: str, version: str, too_old: bool
) -> None:
    refusal = Answer({"code": code}, 400, {"X-Stemedb-Node": "b"})
    members = [{"node": "a", "version": "0.1.0"}, {"node": "b", "version": version}]
    with pytest.raises(APIError) as raised:
        Memory(fake.play(refusal, Answer({"members": members}))).forget_text("ab" * 8)
    error = pickle.loads(pickle.dumps(raised.value))
    assert (error.code, isinstance(error, NodeTooOldError)) == (code, too_old)
    assert (f"has version {version}; upgrade it" in str(error)) == too_old


def test_a_node_that_cannot_check_the_signer_gets_no_fact(fake: FakeNodes) -> None:
    refusal = Answer({"code": "route_not_found"}, 404, {"X-Stemedb-Node": "b"})
    status = Answer({"members": [{"node": "b", "version": "0.10.0"}]})
    names = Answer({kind: [{"use": "x"}] for kind in ("subjects", "predicates", "sources")})
    with pytest.raises(NodeTooOldError):
        Memory(fake.play(names, refusal, status)).remember("x", "x", 1, "x")

    paths = [each.path.split("?")[0] for each in fake.requests]
    assert paths == ["/v1/spellings", "/v1/signers/check", "/v1/cluster"]


def test_a_refusal_stands_if_the_node_does_not_tell_its_version(fake: FakeNodes) -> None:
    refusal = Answer({"code": "route_not_found"}, 404, {"X-Stemedb-Node": "b"})
    with pytest.raises(APIError, match=r"^route_not_found"):
        Memory(fake.play(refusal, refusal)).recall("s")
    assert len(fake.requests) == 2


def test_a_refused_value_of_a_list_is_an_error(url: str, name: str) -> None:
    with pytest.raises(StemeDBError, match="value 1 of the list was refused: timestamp"):
        Memory(url, scope=name).remember("s", "p", [1, 2], "chat", timestamp=int(time.time()) + DAY)


@pytest.mark.parametrize("scope", ["", " ", "a/b", "a*"])
def test_bad_scopes(url: str, scope: str) -> None:
    with pytest.raises(InvalidError, match="scope"):
        Memory(url, scope=scope)


@pytest.mark.parametrize("subject", ["*", " "])
def test_forget_takes_no_wildcard(url: str, name: str, subject: str) -> None:
    with pytest.raises(InvalidError, match="subject"):
        Memory(url, scope=name).forget(subject, "p")


def test_a_final_star_is_part_of_a_name(url: str, name: str) -> None:
    memory = Memory(url, scope=name)
    memory.remember("Tarn*", "depth", 41, source="atlas")
    memory.remember("Tarn East", "depth", 17, source="atlas")
    assert len(memory.explain("Tarn*", "depth").evidence) == 1

    memory.forget("Tarn*", "depth")
    assert not memory.explain("Tarn*", "depth").evidence
    assert memory.explain("Tarn East", "depth").evidence


def test_a_title_hides_neither_what_was_cited_nor_the_signer(url: str, name: str) -> None:
    memory = Memory(url, scope=name, agent=name)
    memory.remember("pill", "dose", "100 mg", f"blog of {name}")
    Client(url).register_source(f"blog of {name}", title="EMA label")
    for fact in (memory.explain("pill", "dose"), memory.recall("pill dose")[0]):
        [citation] = fact.shown[0].citations
        assert fact.sources == [citation["name"]] == ["EMA label"]
        assert citation["cited"] == f"blog of {name}"
        assert citation["signers"] == [memory.key.agent_id]


def test_a_key_with_a_class_is_enough(secured: tuple[str, str], name: str) -> None:
    url, root = secured
    request = {"role": "write", "max_class": "Community"}
    secret = Client(url, api_key=root).request("POST", "/v1/keys", request)["secret"]
    memory = Memory(url, scope=name, agent=name, api_key=secret)
    memory.remember("user", "city", "Bergen", "form")
    memory.correct("user", "city", "Oslo", "chat")
    memory.remember_text("The ferry leaves at noon.", source="chat")
    assert memory.explain("user", "city").value == "Oslo"
    assert memory.forget("user", "city") == 1
    with pytest.raises(APIError, match="no class above Community"):
        memory.remember("user", "city", "Rome", "form", source_class="Regulatory")


def test_an_api_key_enforces_a_scope(secured: tuple[str, str], name: str) -> None:
    url, root = secured
    request = {"role": "write", "subject_prefix": name + "/"}
    secret = Client(url, api_key=root).request("POST", "/v1/keys", request)["secret"]
    memory = Memory(url, scope=name, api_key=secret)
    memory.remember("user", "city", "Bergen", "form")
    memory.correct("user", "city", "Oslo", "chat")
    assert memory.recall("city")[0].value == memory.explain("user", "city").value == "Oslo"
    assert memory.forget("user", "city") == 1
    with pytest.raises(APIError, match="out_of_scope"):
        Memory(url, scope="other", api_key=secret).explain("user", "city")


@pytest.mark.parametrize("method", ["remember", "correct"])
def test_the_last_word_counts_after_a_faster_clock(url: str, name: str, method: str) -> None:
    memory = Memory(url, scope=name)
    memory.remember("door", "code", 1, "chat", timestamp=int(time.time()) + 120)
    assert "why_not" not in getattr(memory, method)("door", "code", 2, "chat")
    assert memory.explain("door", "code").value == 2
