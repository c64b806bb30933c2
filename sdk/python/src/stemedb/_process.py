"""State that a forked process must not share with its parent."""

import os
from collections.abc import Callable
from typing import Any


class PerProcess[T]:
    """A value that each process makes for itself, such as a lock or a pool of connections.

    A child neither uses nor closes what it has inherited: another thread may have held its locks
    at the time of the fork, and its sockets are still the parent's. Comparing process ids also
    catches forks that bypass Python's hooks, as uWSGI's do. A pickled copy starts afresh too.
    """

    def __init__(self, make: Callable[[], T]) -> None:
        self._make = make
        self._values = {os.getpid(): make()}

    def __reduce__(self) -> tuple[Any, ...]:
        return PerProcess, (self._make,)

    def get(self) -> T:
        """Return the value of the calling process."""
        process = os.getpid()
        if process not in self._values:
            self._values.setdefault(process, self._make())  # another thread may be faster
        return self._values[process]
