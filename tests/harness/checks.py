"""Fails a check, at once or when a condition does not come true."""

import time
from collections.abc import Callable
from typing import TypeVar

PATIENCE_SECONDS = 90.0
Value = TypeVar("Value")


class Failure(AssertionError):
    """A check did not hold, or a step could not be carried out."""


def require(condition: object, complaint: str) -> None:
    if not condition:
        raise Failure(complaint)


def wait_until(condition: Callable[[], Value | None], goal: str,
               seconds: float = PATIENCE_SECONDS) -> Value:
    """Returns the first true result. `goal` completes the sentence "waited for ..."."""
    deadline = time.monotonic() + seconds
    while not (value := condition()):
        require(time.monotonic() < deadline, f"waited {seconds:.0f} s in vain for {goal}")
        time.sleep(0.1)
    return value
