"""A log of 60 turns between a team and an agent that acts, with 20 questions.

A model wrote the log and labelled its facts and answers. The extracting models are scripted.
"""

import json
import re
import time
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any, Literal

from stemedb import Memory
from stemedb.texts import Model

TURNS_IN_A_DAY = 6

# Each turn is a person's message and the agent's reply. A label gives the action, the subject, the
# predicate and the value. With the action "recall", the agent repeats a value that is outdated.
_LOG = """
Nora: Production runs 5.1.2 at the moment. [add production version 5.1.2]
Understood.
Emeka: What is on staging?
I looked, and staging has 5.2.0-rc1. [add staging version 5.2.0-rc1]
Nora: Emeka is on call this week. [add team on_call Emeka]
I will page him if needed.
Sun: How is the pipeline?
I checked it, and the pipeline is green. [add pipeline state green]
Sun: The release is planned for 14 June. [add release date 14 June]
It is in my plan.
Emeka: How many workers do we run?
The dashboard shows 4 workers. [add queue workers 4 workers]
Nora: Never deploy on Fridays. [add team no_deploys_on Fridays]
I will keep to that.
Sun: The flag for the new basket is disabled. [add basket flag disabled]
Thanks for telling me.
Emeka: Which database is the primary?
I asked the cluster: the primary is db-north. [add database primary db-north]
Nora: Our standup is at 09:15. [add standup time 09:15]
Fine.
Sun: Please merge my branch.
Merged, but now the pipeline is red. [update pipeline state red]
Sun: Can you repair that?
I fixed an import, and the pipeline is green again. [update pipeline state green]
Emeka: What does the gateway log?
Its configuration sets the log level to warning. [add gateway log_level warning]
Emeka: I need more detail there.
I have set the log level to debug. [update gateway log_level debug]
Nora: Billing is owned by Sun. [add billing owner Sun]
I will send those reviews to her.
Sun: Put the next candidate on staging.
Done, staging has 5.2.0-rc2. [update staging version 5.2.0-rc2]
Emeka: The backlog is growing.
I scaled the queue to 12 workers. [update queue workers 12 workers]
Nora: Lunch is here, everybody.
Enjoy it.
Nora: Ship the release candidate.
Deployed. Production runs 5.2.0 now. [update production version 5.2.0]
Sun: Turn the new basket on.
The flag for the basket is enabled. [update basket flag enabled]
Emeka: Errors are climbing!
I opened the incident INC-77, which is ongoing. [add INC-77 state ongoing]
Nora: Go back at once.
Rolled back. Production runs 5.1.2 again. [update production version 5.1.2]
Sun: And switch my feature off.
The flag for the basket is disabled again. [update basket flag disabled]
Emeka: It looks calm.
The errors have stopped, so INC-77 is resolved. [update INC-77 state resolved]
Nora: Why did it break?
I traced INC-77 to a missing index. [add INC-77 cause missing index]
Emeka: I have seen enough of those logs.
I put the log level back to warning. [update gateway log_level warning]
Sun: We move the release to 28 June. [update release date 28 June]
I have changed my plan.
Emeka: The backlog is gone.
I scaled down to 4 workers. [update queue workers 4 workers]
Nora: Write a line for the newsletter.
Here it is: our release comes on 14 June. [recall release date 14 June]
Sun: The runbook lives in the ops wiki. [add runbook location ops wiki]
I will look there first.
Emeka: We have to patch the database host.
I failed over, and the primary is db-south. [update database primary db-south]
Nora: Sun takes over the pager today. [update team on_call Sun]
Understood.
Emeka: The patch is in.
I failed back, so the primary is db-north. [update database primary db-north]
Sun: Our cache keeps entries for 60 seconds. [add cache lifetime 60 seconds]
Good to know.
Sun: Make that longer, please.
I raised the lifetime of the cache to 300 seconds. [update cache lifetime 300 seconds]
Nora: Who would I wake at night?
As far as I remember, Emeka is on call. [recall team on_call Emeka]
Emeka: When does the certificate run out?
I read it: the certificate expires on 2031-02-03. [add certificate expiry 2031-02-03]
Sun: Which driver do we use?
The lock file has the driver at 8.11. [add driver version 8.11]
Sun: Try the newest one.
I upgraded the driver to 9.0. [update driver version 9.0]
Emeka: Did the tests pass?
No, the pipeline is red. [update pipeline state red]
Sun: Undo the upgrade, then.
Reverted, the driver is at 8.11. [update driver version 8.11]
Emeka: And now?
The run has finished, and the pipeline is green. [update pipeline state green]
Nora: From tomorrow the standup is at 10:30. [update standup time 10:30]
I have noted it.
Emeka: The errors are back.
I reopened INC-77, so it is ongoing. [update INC-77 state ongoing]
Sun: Add what was missing.
I added it and watched for an hour. INC-77 is resolved. [update INC-77 state resolved]
Nora: Our cloud budget is 9000 EUR. [add cloud budget 9000 EUR]
I will warn you before we reach it.
Sun: I want to compare with the first candidate.
I put 5.2.0-rc1 back on staging. [update staging version 5.2.0-rc1]
Emeka: Good work today.
Thank you.
Nora: The audit is on 2 July. [add audit date 2 July]
Noted.
Emeka: I was told 9 July for the audit. [contradict audit date 9 July]
One of you should ask the auditor.
Sun: The timeout of the gateway is 30 seconds. [add gateway timeout 30 seconds]
Understood.
Emeka: That is too long.
I lowered the timeout to 10 seconds. [update gateway timeout 10 seconds]
Sun: I have set the timeout to 20 seconds myself. [update gateway timeout 20 seconds]
I will leave it there.
Nora: Draft a welcome for the intern.
Welcome! Please join our standup at 09:15. [recall standup time 09:15]
Emeka: Backups go to the bucket vault-a. [add backups bucket vault-a]
Noted.
Emeka: That one is nearly full.
I pointed the backups at vault-b. [update backups bucket vault-b]
Emeka: Wrong region, take the third.
The backups go to vault-c from now on. [update backups bucket vault-c]
Sun: The spare security key is in the blue drawer.
I hope that nobody needs it.
Nora: Is anything left for today?
Nothing is waiting.
Nora: Then see you on Monday.
Have a good weekend.
"""


@dataclass(frozen=True)
class Message:
    name: str  # of the person, or "" for the agent
    text: str
    label: list[str]


def _message(line: str, by_person: bool) -> Message:
    said, _, label = line.removesuffix("]").partition(" [")
    name, text = said.split(": ", 1) if by_person else ("", said)
    return Message(name, text, label.split(" ", 3) if label else [])


MESSAGES = [_message(line, i % 2 == 0) for i, line in enumerate(_LOG.strip().splitlines())]


@dataclass(frozen=True)
class Question:
    asked: str
    fact: str  # the subject and the predicate
    answer: str


QUESTIONS = [
    Question("Which version does production run?", "production version", "5.1.2"),
    Question("What is deployed on staging?", "staging version", "5.2.0-rc1"),
    Question("Is the pipeline passing?", "pipeline state", "green"),
    Question("How many workers does the queue have?", "queue workers", "4 workers"),
    Question("Is the new basket switched on?", "basket flag", "disabled"),
    Question("Which database takes the writes?", "database primary", "db-north"),
    Question("What is the log level of the gateway?", "gateway log_level", "warning"),
    Question("Is INC-77 still open?", "INC-77 state", "resolved"),
    Question("Which version of the driver is in use?", "driver version", "8.11"),
    Question("How long does the cache keep entries?", "cache lifetime", "300 seconds"),
    Question("Where do the backups go?", "backups bucket", "vault-c"),
    Question("What is the gateway's timeout?", "gateway timeout", "20 seconds"),
    Question("Who is on call?", "team on_call", "Sun"),
    Question("When is the release?", "release date", "28 June"),
    Question("When is the standup?", "standup time", "10:30"),
    Question("What caused the incident?", "INC-77 cause", "missing index"),
    Question("May we ship at the end of the week?", "team no_deploys_on", "Fridays"),
    Question("When does the certificate expire?", "certificate expiry", "2031-02-03"),
    Question("How much may we spend on the cloud?", "cloud budget", "9000 EUR"),
    Question("Where is the spare security key?", "", "blue drawer"),
]


def extractor(recalled: str) -> Model:
    """Return a model that gives the action `recalled` to what the agent only recalls."""

    def extract(sent: Sequence[Any]) -> list[dict[str, str]]:
        claims = []
        for passage in json.loads(sent[1]["content"])["passages"]:
            for message in MESSAGES:
                if message.label and passage["text"].endswith(message.text):
                    action, subject, predicate, value = message.label
                    claim = {"subject": subject, "predicate": predicate, "value": value}
                    claim["action"] = recalled if action == "recall" else action
                    claims.append({**claim, "quote": message.text})
        return claims

    return extract


def play(memory: Memory, model: Model | Literal[False]) -> None:
    """Store the log turn by turn, as if it had taken the last ten days."""
    start = int(time.time()) - 10 * 86400
    history = []
    for number, message in enumerate(MESSAGES):
        day, minute = divmod(number, 2 * TURNS_IN_A_DAY)
        who = {"role": "user", "name": message.name} if message.name else {"role": "assistant"}
        at = start + day * 86400 + minute * 60
        history.append({**who, "content": message.text, "timestamp": at})
        if not message.name:
            memory.remember_text(history, "chat", conversation="team", model=model)


def current(question: Question, block: str) -> str:
    """Return what a context gives as the value of the question's fact, or ""."""
    found = re.search(rf"^{question.fact} = ([^(\n]*)", block, re.MULTILINE)
    return found[1].strip() if found else ""


def answers(question: Question, block: str) -> bool:
    """Whether the fact has the answer or, without a fact, the last message with it is quoted."""
    if value := current(question, block):
        return value == question.answer
    *_, evidence = (
        each.text
        for each in MESSAGES
        if question.answer in each.text and " ".join(each.label[1:3]) == question.fact
    )
    return any(evidence in line and "outdated" not in line for line in block.splitlines())
