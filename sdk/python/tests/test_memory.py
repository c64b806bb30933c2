"""Memory against real nodes."""

import pytest

from stemedb import APIError, Client, InvalidError, Keyring, Memory, Reference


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
        "s p = false (Unanimous)",
        '  "review" (Anecdotal) says false',
    ]


def test_units_and_unknown_values(url: str, name: str) -> None:
    memory = Memory(url, scope=name)
    memory.client.describe_predicate(name, type="number", unit="mg")
    memory.remember("tablet", name, 120, "label")
    memory.remember("tablet", name, Reference("stemedb:unknown"), "leaflet")
    for fact in (memory.recall("tablet")[0], memory.explain("tablet", name)):
        assert "= 120 mg (Unanimous" in str(fact)


def test_scopes_are_separate(url: str, name: str) -> None:
    mine = Memory(url, scope=name)
    mine.remember("user", "employer", Reference("Acme"), "chat")
    assert mine.explain("User", "employer").did_you_mean == [("user", "employer")]
    for scope in (name[:-1], name + "2", name.upper()):
        theirs = Memory(url, scope=scope)
        assert theirs.recall("employer") == []
        assert str(theirs.explain("user", "employer")) == "user employer is unknown"
        assert not theirs.remember("user", "employer", "Globex", "chat").get("warnings")
    (fact,) = mine.recall("employer")
    assert (fact.subject, fact.value, fact.status) == ("user", Reference("Acme"), "Unanimous")


@pytest.mark.parametrize("scope", ["", " ", "a/b", "a*"])
def test_bad_scopes(url: str, scope: str) -> None:
    with pytest.raises(InvalidError, match="scope"):
        Memory(url, scope=scope)


@pytest.mark.parametrize("subject", ["*", " "])
def test_forget_takes_no_wildcard(url: str, name: str, subject: str) -> None:
    with pytest.raises(InvalidError, match="subject"):
        Memory(url, scope=name).forget(subject, "p")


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
