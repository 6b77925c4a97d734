"""Answers to gets that named a `max_age`. Pure: whoever uses it says what time it is, in seconds."""

import threading
from dataclasses import dataclass
from math import inf

from .transport import Answer

KEPT_MOST = 1000


@dataclass
class Kept:
    asked_at: float
    answer: Answer | None = None


class KeptAnswers:
    """Threads may share it."""

    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._by_path: dict[str, Kept] = {}  # in the order of their age

    def find(self, path: str, max_age: float, now: float) -> Answer | None:
        kept = self._by_path.get(path)
        if kept is None or kept.answer is None:
            return None
        left = kept.answer.body.get("expires_in", inf) - 1  # it is rounded up
        return kept.answer if now - kept.asked_at < min(max_age, left) else None

    def reserve(self, path: str, now: float) -> Kept:
        """Before the request is sent; its answer goes into what this returns."""
        with self._lock:
            self._by_path.pop(path, None)
            if len(self._by_path) >= KEPT_MOST:
                del self._by_path[next(iter(self._by_path))]
            return self._by_path.setdefault(path, Kept(now))

    def forget(self, path: str) -> None:
        """After a write: also the fields of a map, and answers that are still on their way."""
        with self._lock:
            self._by_path = {name: kept for name, kept in self._by_path.items() if not name.startswith(path)}
