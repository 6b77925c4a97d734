"""Fails a check, at once or when a condition does not come true."""

import contextlib
import time
from collections.abc import Callable, Iterator
from typing import Any, TypeVar

PATIENCE_SECONDS = 90.0
PAUSE_SECONDS = 0.1
Value = TypeVar("Value")


class Failure(AssertionError):
    """A check did not hold, or a step could not be carried out."""


def require(condition: object, complaint: str) -> None:
    if not condition:
        raise Failure(complaint)


def poll(observe: Callable[[], Value], seconds: float = PATIENCE_SECONDS,
         pause: float = PAUSE_SECONDS, until: Callable[[Any], object] = bool) -> Value:
    """Returns the first result that satisfies `until`, or the last one when the time is over."""
    deadline = time.monotonic() + seconds
    while not until(value := observe()) and time.monotonic() < deadline:
        time.sleep(pause)
    return value


def wait_until(condition: Callable[[], Value | None], goal: str,
               seconds: float = PATIENCE_SECONDS, pause: float = PAUSE_SECONDS) -> Value:
    """Returns the first true result. `goal` completes the sentence "waited for ..."."""
    if value := poll(condition, seconds, pause):
        return value
    raise Failure(f"waited {seconds:.0f} s in vain for {goal}")


def eventually(condition: Callable[[], Value | None], seconds: float = PATIENCE_SECONDS,
               pause: float = PAUSE_SECONDS, despite: type[Exception] = OSError) -> Value:
    """Returns the first true result, and takes an error such as a refusal for a false one."""
    last_error: Exception | None = None

    def attempt() -> Value | None:
        nonlocal last_error
        try:
            return condition()
        except despite as error:
            last_error = error
            return None

    if value := poll(attempt, seconds, pause):
        return value
    raise Failure(f"the condition did not hold within {seconds:.0f} s") from last_error


@contextlib.contextmanager
def exit_on_failure(program: str) -> Iterator[None]:
    """Ends a command with status 1 and the complaint, instead of a traceback."""
    try:
        yield
    except Failure as failure:
        raise SystemExit(f"{program}: {failure}") from None
