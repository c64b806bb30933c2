"""Three agents research at the same time, and a checker looks into what they disagree on.

Each researcher signs with its own key. The documents are made up, and `extract` stands where a
real agent would call its model. Start `stemedb dev`, then run this file.
"""

import asyncio
import re
import uuid

from stemedb import AsyncMemory, Explanation

DOCUMENTS = {
    "type approval": "Kestrel E2. range: 412 km. battery: 64 kWh. weight: 1,840 kg.",
    "road test": "Kestrel E2. range: 355 km. battery: 64 kWh. weight: 1840 kg.",
    "owners' forum": "Kestrel E2. range: 355 km. battery: 64 kWh.",
}
ASSIGNMENTS = {
    "registry reader": ("type approval", "Regulatory"),
    "press reader": ("road test", "Expert"),
    "forum reader": ("owners' forum", "Community"),
}


def extract(source: str, *, careful: bool = False) -> dict[str, float]:
    """Read the figures of a document. A hasty reading trips over thousands separators."""
    text = DOCUMENTS[source].replace(",", "" if careful else ".")
    return {name: float(number) for name, number in re.findall(r"(\w+): ([\d.]+)", text)}


async def research(agent: str, project: str) -> None:
    source, source_class = ASSIGNMENTS[agent]
    async with AsyncMemory(agent=agent, scope=project) as memory:
        for predicate, value in extract(source).items():
            await memory.remember("Kestrel E2", predicate, value, source, source_class=source_class)


async def reread(agent: str, project: str, question: Explanation) -> None:
    """Only the agent that made a claim can correct it."""
    source, source_class = ASSIGNMENTS[agent]
    value = extract(source, careful=True)[question.predicate]
    async with AsyncMemory(agent=agent, scope=project) as memory:
        await memory.correct(
            question.subject,
            question.predicate,
            value,
            source,
            "misread",
            source_class=source_class,
        )


async def check(project: str) -> None:
    """Send misreadings back to their authors. Where the sources themselves differ, say so."""
    readers = {source: agent for agent, (source, _) in ASSIGNMENTS.items()}
    async with AsyncMemory(agent="checker", scope=project) as checker:
        for fact in await checker.recall("Kestrel"):
            if not fact.against and len(fact.shown) == 1:
                continue
            question = await checker.explain(fact.subject, fact.predicate)
            for claim in question.evidence:
                faithful = extract(claim.source, careful=True)[fact.predicate] == claim.value
                await checker.client.vote(claim.hash, float(faithful), checker.key)
                if not faithful:
                    print(f"misread {fact.predicate}: {claim}")
                    await reread(readers[claim.source], project, question)
        for fact in await checker.recall("Kestrel"):
            print(fact)


async def main() -> None:
    project = f"research-{uuid.uuid4().hex[:8]}"
    await asyncio.gather(*(research(agent, project) for agent in ASSIGNMENTS))
    await check(project)


if __name__ == "__main__":
    asyncio.run(main())
