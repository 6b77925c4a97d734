"""A client that repeats its operations until it is stopped, and keeps their failures."""

import itertools
import threading
import time
from collections.abc import Callable, Sequence

from .checks import Failure
from .failover import RegionClient


class Routine:
    """Runs its operations in turn. Each gets a name that no other operation has."""

    def __init__(self, name: str, client: RegionClient, pause_seconds: float) -> None:
        self.name = name
        self.client = client
        self.finished = 0
        self.slowest = 0.0
        self.failures: list[str] = []
        self._pause_seconds = pause_seconds

    def operations(self) -> Sequence[Callable[[str], None]]:
        raise NotImplementedError

    def run(self, stop: threading.Event) -> None:
        for operation in itertools.cycle(self.operations()):
            began = time.monotonic()
            try:
                operation(f"{self.name}-{self.finished}")
            except Exception as error:
                reason = str(error) if isinstance(error, Failure) else repr(error)
                self.failures.append(f"{time.strftime('%T')} {self.name}: {reason}")
            self.slowest = max(self.slowest, time.monotonic() - began)
            self.finished += 1
            if stop.wait(self._pause_seconds):
                return
