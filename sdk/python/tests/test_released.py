"""The public names of the previous release still exist. Run as a program, this lists them."""

import importlib
import inspect
import pkgutil
from collections.abc import Iterator
from pathlib import Path

import stemedb

RELEASED = Path(__file__).parents[3] / "api" / "httpapi" / "testdata" / "released"


def described(name: str, value: object) -> Iterator[str]:
    """Yield a name, and its parameters or public members."""
    yield name
    if inspect.isfunction(value) or inspect.ismethod(value):
        yield from (f"{name}({parameter})" for parameter in inspect.signature(value).parameters)
    elif inspect.isclass(value):
        for owner in value.__mro__:
            if not owner.__module__.startswith("stemedb"):
                continue
            for member in {*vars(owner), *inspect.get_annotations(owner)}:
                if member == "__init__" or not member.startswith("_"):
                    yield from described(f"{name}.{member}", getattr(value, member, None))


def public_names() -> set[str]:
    names: set[str] = set()
    for name in stemedb.__all__:
        names.update(described(f"stemedb.{name}", getattr(stemedb, name)))
    for found in pkgutil.iter_modules(stemedb.__path__, "stemedb."):
        if "._" in found.name:
            continue
        module = importlib.import_module(found.name)
        for name, value in vars(module).items():
            own = not name.startswith("_") and getattr(value, "__module__", None) == found.name
            if own or name in getattr(module, "__all__", ()):
                names.update(described(f"{found.name}.{name}", value))
    return names


def test_released_names_exist() -> None:
    [released] = RELEASED.glob("*/python.txt")
    intended = set((RELEASED / "breaks.txt").read_text().splitlines())
    assert set(released.read_text().split()) - public_names() - intended == set()


if __name__ == "__main__":
    print(*sorted(public_names()), sep="\n")
