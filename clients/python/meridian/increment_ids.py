"""The ids that make increments idempotent, dated by the nodes' clock once that is known."""

import time
import uuid
from typing import Any


class IncrementIds:
    def __init__(self) -> None:
        self._seconds_behind = 0

    def make(self, id: str | None) -> str:
        """The caller's own id gets generation 0, which never expires."""
        return f"0.{id}" if id else f"{int(time.time()) + self._seconds_behind}.{uuid.uuid4().hex}"

    def observe(self, body: dict[str, Any]) -> None:
        if body.get("generation"):
            self._seconds_behind = body["generation"] - int(time.time())
