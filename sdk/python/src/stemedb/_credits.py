"""The limit on retries after `overloaded`, with the same figures as in the Go SDK."""

import random
import threading
import time

from .errors import APIError, UnreachableError

_FOR_RETRY, _FOR_FIRST_ATTEMPT, _MAX_CREDITS = 2, 0.1, 64
_FREE_RETRY_INTERVAL = 5  # seconds; such a retry shows whether the overload has ended


class RetryCredits:
    """A retry after `overloaded` costs one credit, and earns two if it is served.

    So the retries of a client multiply while most of them get through, as after a burst, and die
    out while most do not. A window cannot do that for many small clients.
    """

    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._balance = 0.0
        self._next_free_one = float("-inf")

    def spend(self) -> bool:
        """Return whether a retry may be sent now, and pay for it if so."""
        with self._lock:
            if self._balance >= 1:
                self._balance -= 1
                return True

            now = time.monotonic()
            if now < self._next_free_one:
                return False
            self._next_free_one = now + _FREE_RETRY_INTERVAL
            return True

    def earn(self, retried: bool, error: APIError | UnreachableError | None = None) -> None:
        """Reward a call that has ended, if a node had time for it.

        An answer such as "not found" shows that as well as a success does.
        """
        answered = isinstance(error, APIError) and error.status < 500 and error.status != 429
        if error is not None and not answered:
            return

        earned = _FOR_RETRY if retried else _FOR_FIRST_ATTEMPT
        with self._lock:
            self._balance = min(self._balance + earned, _MAX_CREDITS)


def credit_pause(asked: float) -> float:
    """How long a call without a credit waits before it looks again.

    On average, that is as long as another refusal and its Retry-After would have taken. It varies
    widely, so that the calls of a burst do not come back together.
    """
    return max(asked, 1) + random.uniform(0, 2)
