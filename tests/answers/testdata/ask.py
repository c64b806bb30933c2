"""Asks through the Python SDK: see sdk in sdks_test.go."""

import json
import sys
from datetime import date, datetime

from stemedb import Client, Memory

with Client(sys.argv[1]) as client, Memory(sys.argv[1]) as memory:
    for line in sys.stdin:
        question, facts = json.loads(line), []
        if "value" in question:
            value = question.pop("value")
            memory.remember(question["subject"], question["predicate"], value, "python")
        if as_of := question.get("as_of"):
            question["as_of"] = (datetime if "T" in as_of else date).fromisoformat(as_of)
        else:
            facts = memory.recall(f"{question['subject']} {question['predicate']}")
        recalled = [
            {
                "subject": fact.subject,
                "text": fact.text,
                "verdict": fact.verdict,
                "shown": [each.text for each in fact.shown],
                "against": [each.text for each in fact.against],
            }
            for fact in facts
        ]
        print(json.dumps({"answer": client.answer(**question), "recalled": recalled}), flush=True)
