"""A chat of 150 turns with 40 questions, and the scripted models that play it.

A model wrote the chat and labelled its facts and answers. The scripted models know the labels, but
use one only if their prompt shows what a reader would need for it.
"""

import json
import re
import time
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any

from stemedb import Memory

TURNS_IN_A_SESSION = 10
DAYS_BETWEEN_SESSIONS = 7


@dataclass(frozen=True)
class Turn:
    """What the user says. It may state a value of a question, or ask for the question's answer."""

    said: str
    question: str = ""  # the subject and the predicate
    value: str = ""
    action: str = "add"
    needs: str = ""  # words of an earlier message, without which this one is not understood
    reply: str = "Noted."


@dataclass(frozen=True)
class Question:
    """What is asked after the chat. `evidence` is in the message that gave the answer."""

    asked: str
    answers: tuple[str, ...]
    evidence: str = ""


_FIRST_FACTS = [
    Turn("Hello, my name is Marit.", "user name", "Marit"),
    Turn("I live in Tartu.", "user lives_in", "Tartu"),
    Turn("I work as a surveyor.", "user job", "surveyor"),
    Turn("My employer is Geodeet.", "user employer", "Geodeet"),
    Turn("I am allergic to penicillin.", "user allergy", "penicillin"),
    Turn("My wifi network is called Kestrel.", "user wifi_name", "Kestrel"),
    Turn("I drive a Skoda.", "user car", "Skoda"),
    Turn("My brother is called Joonas.", "user brother", "Joonas"),
    Turn("Joonas lives in Malmo.", "Joonas lives_in", "Malmo"),
    Turn("Joonas works as a baker.", "Joonas job", "baker"),
    Turn("I have been vegan for years.", "user diet", "vegan"),
    Turn("My dentist is Dr Saar.", "user dentist", "Saar"),
    Turn("I bank with Swedbank.", "user bank", "Swedbank"),
    Turn("Our beagle is called Pontu.", "user dog", "Pontu"),
    Turn("Pontu weighs 14 kg.", "Pontu weight", "14 kg"),
    Turn("My daughter is called Liisa.", "user daughter", "Liisa"),
    Turn("Liisa plays the oboe.", "Liisa instrument", "oboe"),
    Turn("Liisa was born on 9 March.", "Liisa birthday", "9 March"),
    Turn("Liisa goes to Treffner school.", "Liisa school", "Treffner"),
    Turn("My phone is a Fairphone.", "user phone", "Fairphone"),
    Turn("I train at the Arena gym.", "user gym", "Arena"),
    Turn("I take warfarin every morning.", "user medication", "warfarin"),
    Turn("My manager is Priit.", "user manager", "Priit"),
    Turn("The rent is 640 euros.", "flat rent", "640 euros"),
    Turn("The landlord is Mr Kask.", "flat landlord", "Kask"),
    Turn("The flat was built in 1962.", "flat built", "1962"),
    Turn("I am terrified of heights.", "user fear", "heights"),
    Turn("I speak Finnish fluently.", "user language", "Finnish"),
    Turn("My favourite author is Tove Jansson.", "user author", "Jansson"),
    Turn("I wear size 39 in shoes.", "user shoe_size", "size 39"),
    Turn("My mother is called Helgi.", "user mother", "Helgi"),
    Turn("Helgi uses a wheelchair.", "Helgi mobility", "wheelchair"),
    Turn("Helgi was born in 1951.", "Helgi born", "1951"),
    Turn("I drink only rooibos.", "user drink", "rooibos"),
    Turn("My laptop runs Debian.", "user system", "Debian"),
    Turn("Choir practice is on Tuesday.", "choir day", "Tuesday"),
    Turn("I sing alto.", "user voice", "alto"),
    Turn("My husband is called Rasmus.", "user husband", "Rasmus"),
    Turn("Rasmus collects stamps.", "Rasmus hobby", "stamps"),
    Turn("Rasmus cannot digest lactose.", "Rasmus intolerance", "lactose"),
    Turn("We married in Haapsalu.", "wedding place", "Haapsalu"),
    Turn("Our cottage is on Hiiumaa.", "cottage island", "Hiiumaa"),
    Turn("The cottage well is 18 m deep.", "cottage well", "18 m"),
    Turn("I always book an aisle seat.", "user seat", "aisle"),
    Turn("My passport expires in 2031.", "passport expires", "2031"),
    Turn("I am left-handed.", "user hand", "left-handed"),
    Turn("My blood group is AB negative.", "user blood", "AB negative"),
    Turn("I studied in Riga.", "user studied_in", "Riga"),
    Turn("My bicycle is a Brompton.", "user bicycle", "Brompton"),
    Turn("I am saving for a kayak.", "user saving_for", "kayak"),
    Turn("Our insurer is Salva.", "user insurer", "Salva"),
    Turn("I support Flora in football.", "user team", "Flora"),
]

# Each comes with what the user asks about that fact, three times before it and once after it.
_CHANGES = [
    (Turn("We have moved to Viljandi.", "user lives_in", "Viljandi", "update"), "Where do I live?"),
    (Turn("I joined Maamet today.", "user employer", "Maamet", "update"), "Who is my employer?"),
    (Turn("I renamed it to Plover.", "user wifi_name", "Plover", "update"), "What is my wifi?"),
    (Turn("I traded up to a Volvo.", "user car", "Volvo", "update"), "Which car do I drive?"),
    (Turn("I switched to Dr Ilves.", "user dentist", "Ilves", "update"), "Who is my dentist?"),
    (Turn("Now I report to Kadri.", "user manager", "Kadri", "update"), "Who is my manager?"),
    (Turn("We now pay 710 euros.", "flat rent", "710 euros", "update"), "How much is the rent?"),
    (Turn("We sing on Thursday now.", "choir day", "Thursday", "update"), "When is choir?"),
    (
        Turn("He has moved to Bergen.", "Joonas lives_in", "Bergen", "update", "Joonas rang"),
        "Where does Joonas live?",
    ),
    (Turn("The deed says 1958.", "flat built", "1958", "contradict"), "When was the flat built?"),
    (Turn("Rasmus says 23 m.", "cottage well", "23 m", "contradict"), "How deep is the well?"),
    (Turn("Her papers say 1949.", "Helgi born", "1949", "contradict"), "When was Helgi born?"),
]

# The extracting model finds nothing in these.
_REMARKS = [
    Turn("The spare key is under the blue flowerpot."),
    Turn("I lent my ladder to Toomas."),
    Turn("The soup was better with smoked paprika."),
    Turn("Find out when the ferry leaves.", reply="The first ferry leaves Rohukula at 06:30."),
    Turn("Look up a glue for the canoe.", reply="Epoxy is the best glue for a cracked canoe."),
    Turn("Autumn in Tartu is lovely where I live."),
]
_TOPICS = ["rain", "chess", "sleep", "bread", "maps", "jazz", "moss", "owls", "tides", "wool"]
_SMALL_TALK = ["Tell me something about {}.", "I read a bit on {} today.", "Enough of {} for now."]


def _turns() -> list[Turn]:
    asks = [Turn(asked, change.question) for change, asked in _CHANGES]
    talk = [
        Turn(form.format(topic), reply=f"There is much to say about {topic}. Anything else?")
        for form in _SMALL_TALK
        for topic in _TOPICS
    ]
    changes = [change for change, _ in _CHANGES]
    changes.insert(8, Turn("Joonas rang last night."))
    tips = Turn("Any tips for the weekend?", "user lives_in")
    return [
        *_FIRST_FACTS,
        *(*asks, *_REMARKS, *talk[:10], *asks, tips, *talk[10:20], *asks),
        *(*changes, *talk[20:], *asks),
    ]


TURNS = _turns()
OUTDATED = {"Tartu": "Viljandi", "Geodeet": "Maamet", "Kestrel": "Plover", "Skoda": "Volvo"}
OUTDATED |= {"Saar": "Ilves", "Priit": "Kadri", "640": "710", "Tuesday": "Thursday"}
OUTDATED |= {"Malmo": "Bergen"}
DISPUTED = ["1962", "1958", "18 m", "23 m", "1951", "1949"]

QUESTIONS = [
    *(Question(asked, (change.value,)) for change, asked in _CHANGES[:9]),
    Question("When was the flat built?", ("1962", "1958")),
    Question("How deep is the well?", ("18 m", "23 m")),
    Question("When was Helgi born?", ("1951", "1949")),
    Question("Where is the spare key?", ("flowerpot",)),
    Question("Who has my ladder?", ("Toomas",)),
    Question("What improved the soup?", ("paprika",)),
    Question("When does the ferry leave?", ("06:30",)),
    Question("Which glue did you recommend?", ("Epoxy",)),
    Question("Any tips for the weekend?", ("Viljandi",)),
    Question("What does Liisa play?", ("oboe",)),
    Question("Which bank do I use?", ("Swedbank",)),
    Question("Who is the landlord?", ("Kask",)),
    Question("When does my passport expire?", ("2031",)),
    Question("What is my blood group?", ("AB negative",)),
    Question("What am I saving for?", ("kayak",)),
    Question("How much does Pontu weigh?", ("14 kg",)),
    Question("Where did I study?", ("Riga",)),
    # These share no word with their evidence.
    Question("Which antibiotics are unsafe?", ("penicillin",), "allergic"),
    Question("Would steak suit for dinner?", ("vegan",), "vegan"),
    Question("Could aspirin be risky?", ("warfarin",), "warfarin"),
    Question("Shall we climb that tower?", ("heights",), "terrified"),
    Question("Will Helsinki require an interpreter?", ("Finnish",), "fluently"),
    Question("Suggest some novels.", ("Jansson",), "author"),
    Question("Order new boots.", ("size 39",), "shoes"),
    Question("Can mum manage stairs?", ("wheelchair",), "wheelchair"),
    Question("Coffee or tea?", ("rooibos",), "rooibos"),
    Question("Which installer should be downloaded?", ("Debian",), "laptop"),
    Question("Does cheesecake suit everyone?", ("lactose",), "digest"),
    Question("Check in for tomorrow's flight.", ("aisle",), "aisle"),
    Question("Which scissors would fit?", ("left-handed",), "handed"),
    Question("Where should our anniversary be?", ("Haapsalu",), "married"),
]


def extract(sent: Sequence[Any]) -> str:
    """The extracting model. It sees that a value has changed only if it is shown the old one."""
    prompt = sent[1]["content"]
    material = json.loads(prompt)
    known = {line.partition(" = ")[0] for line in material["known"]}
    claims = []
    for passage in material["passages"]:
        for turn in TURNS:
            if turn.value and passage["text"].endswith(turn.said) and turn.needs in prompt:
                subject, predicate = turn.question.split()
                action = turn.action if turn.question in known else "add"
                claim = {"subject": subject, "predicate": predicate, "value": turn.value}
                claims.append({**claim, "action": action, "quote": turn.said})
                known.add(turn.question)
    return json.dumps({"claims": claims})


def answer(turn: Turn, recalled: str) -> str:
    """The assistant. It repeats the first value of the question that it finds in its prompt."""
    if turn.value or not turn.question:
        return turn.reply
    values = [each.value for each in TURNS if each.value and each.question == turn.question]
    found = re.search("|".join(values), recalled)
    if not found:
        return "I do not know."
    if turn.said.startswith("Any tips"):
        return f"Since you are in {found[0]}, try the market this weekend."
    return f"You asked: {turn.said[:-1].lower()}. It is {found[0]}."


def play(by_turn: Memory, by_session: Memory) -> None:
    """Have the chat with one memory. The other one gets each session when it has ended."""
    sessions = range(0, len(TURNS), TURNS_IN_A_SESSION)
    for number, first in enumerate(sessions):
        start = int(time.time()) - (len(sessions) - number) * DAYS_BETWEEN_SESSIONS * 86400
        history: list[dict[str, Any]] = []
        name = f"session {number}"
        for minute, turn in enumerate(TURNS[first : first + TURNS_IN_A_SESSION]):
            reply, at = answer(turn, by_turn.context(turn.said)), start + 60 * minute
            history.append({"role": "user", "content": turn.said, "timestamp": at})
            history.append({"role": "assistant", "content": reply, "timestamp": at + 5})
            by_turn.remember_text(history, "chat", conversation=name, model=extract)
        by_session.remember_text(history, "chat", conversation=name, model=extract)


def unmarked(block: str) -> list[str]:
    """Return the lines that have an outdated or disputed value, and do not say so."""

    def lacks_mark(line: str) -> bool:
        stale = any(old in line and new not in line for old, new in OUTDATED.items())
        open_to_doubt = any(value in line for value in DISPUTED)
        return (stale and "outdated" not in line) or (open_to_doubt and "disputed" not in line)

    return [line for line in block.splitlines() if lacks_mark(line)]


def facts(memory: Memory) -> dict[str, tuple[list[str], list[str]]]:
    """Return the shown values and their rivals, for each question that the chat speaks of."""
    questions = sorted({turn.question for turn in TURNS if turn.value})
    answers = {each: memory.explain(each.split()[0], each.split()[1]) for each in questions}
    return {
        question: (sorted(v.text for v in fact.shown), sorted(v.text for v in fact.against))
        for question, fact in answers.items()
    }
