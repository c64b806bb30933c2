"""Cutting the lines that a node has chosen for a prompt to a budget of tokens."""

import re
from collections.abc import Callable

from . import types
from .errors import InvalidError

_TOKEN = re.compile(r" [A-Za-z]{1,3}|[A-Za-z]{1,4}|[0-9]{1,3}| ?[^0-9]")

_Position = tuple[int, int]  # of a section, and of a line in it


def estimate_tokens(text: str) -> int:
    """Guess high: four characters of a word make a token at most, and other scripts cost more."""
    return len(_TOKEN.findall(text)) + (len(text.encode(errors="replace")) - len(text) + 3) // 4


def cut_to_budget(context: types.Context, budget: int, count: Callable[[str], int]) -> str:
    """Return the block with the lines that fit. A line is whole or left out."""
    sections = context["sections"]
    every = [(s, i) for s, section in enumerate(sections) for i in range(len(section["lines"]))]
    if count(block := _block(context, every)) <= budget:
        return block
    least = count(_block(context, []))
    if least > budget:
        detail = f"{budget} tokens cannot even say what is left out; allow {least} or more"
        raise InvalidError("invalid_parameter", "budget", detail)
    taken = _fitting(sections, budget - least, count)
    while count(block := _block(context, taken)) > budget:  # lines may cost more together
        taken.pop()
    return block


def _fitting(
    sections: list[types.ContextSection], left: int, count: Callable[[str], int]
) -> list[_Position]:
    """Give each section its share, and then what is left. The lines are in the order of taking."""
    taken: dict[_Position, None] = {}
    headings = [count(section["heading"] + "\n") for section in sections]
    for within_share in (True, False):
        for s, section in enumerate(sections):
            kept_back = left * (1 - section["share"]) if within_share else 0
            for i, line in enumerate(section["lines"]):
                cost = headings[s] + count(line["text"] + "\n")
                is_best = i == 0 and section["share"] > 0  # it may exceed the share
                if (s, i) not in taken and left - cost >= (0 if is_best else kept_back):
                    taken[s, i], headings[s] = None, 0
                    left -= cost
    return list(taken)


def _block(context: types.Context, taken: list[_Position]) -> str:
    printed, left_out, wanted = list(context["notes"]), [], set(taken)
    for s, section in enumerate(context["sections"]):
        lines = [line["text"] for i, line in enumerate(section["lines"]) if (s, i) in wanted]
        if lines and section["heading"]:
            printed.append(section["heading"])
        printed += lines
        if section["total"] > len(lines):
            missing = section["total"] - len(lines)
            left_out.append(f"{missing} of {section['total']} {section['name']}")
    if left_out:
        printed.append(f"Left out: {', '.join(left_out)}.")
    return "\n".join(printed)
