"""Which question or value stands for each result of a recall."""

from collections.abc import Iterable

from ._scope import Scope
from .errors import InvalidError
from .facts import Fact
from .values import object_of


def selections(scope: Scope, recalled: Fact | Iterable[Fact]) -> list[dict[str, object]]:
    """Return a request for each result. The node takes a passage for its whole message."""
    facts = [recalled] if isinstance(recalled, Fact) else list(recalled)
    for fact in facts:
        if not isinstance(fact, Fact):
            raise TypeError("give a subject and a predicate, or results of recall")
        if fact.scope != scope.prefix:
            problem = "it was recalled in another scope; forget it with the memory that recalled it"
            raise InvalidError("subject_invalid", "subject", problem)
    # Messages go first, so that no fact is reported as still being in one that goes too.
    facts.sort(key=lambda fact: not fact.passage)
    return [_selection(scope, fact) for fact in facts]


def _selection(scope: Scope, fact: Fact) -> dict[str, object]:
    what: dict[str, object] = {"subject": scope.prefix + fact.subject, "predicate": fact.predicate}
    if fact.alone and fact.matched and not fact.passage:
        what["value"] = object_of(scope.stored_value(fact.matched.value))
    return what
