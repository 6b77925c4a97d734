"""A client that repeats its operations until it is stopped, and keeps their failures."""

import itertools
import threading
import time
from collections.abc import Callable, Sequence

from .checks import Failure
from .failover import RegionClient

PROMPT_SECONDS = 2.0


class Routine:
    """Runs its operations in turn. Each gets a name that no other operation has."""

    def __init__(self, name: str, client: RegionClient, pause_seconds: float) -> None:
        self.name = name
        self.client = client
        self.finished = 0
        self.slowest = 0.0
        # The latest operations succeeded promptly at the first node: so many, since that time.
        self.streak = 0
        self.streak_began = time.time()
        self.failures: list[str] = []
        self._pause_seconds = pause_seconds

    def operations(self) -> Sequence[Callable[[str], None]]:
        raise NotImplementedError

    def _setbacks(self) -> int:
        return len(self.failures) + self.client.failovers

    def run(self, stop: threading.Event) -> None:
        for operation in itertools.cycle(self.operations()):
            began, setbacks = time.monotonic(), self._setbacks()
            try:
                operation(f"{self.name}-{self.finished}")
            except Exception as error:
                reason = str(error) if isinstance(error, Failure) else repr(error)
                self.failures.append(f"{time.strftime('%T')} {self.name}: {reason}")
            self.slowest = max(self.slowest, time.monotonic() - began)
            self.streak += 1
            if self._setbacks() != setbacks or time.monotonic() - began > PROMPT_SECONDS:
                self.streak, self.streak_began = 0, time.time()
            self.finished += 1
            if stop.wait(self._pause_seconds):
                return
