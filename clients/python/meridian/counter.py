"""A counter, under a key or in a field of a map."""

import uuid
from typing import Any

from .calls import Calls, Request
from .pages import remove_all


class Counter:
    def __init__(self, calls: Calls, path: str) -> None:
        self._calls = calls
        self._path = path
        self._generation = 0  # of its ids, as the last answer had it

    def add(self, by: int = 1, *, id: str | None = None, exactly_once: bool = True) -> int | None:
        """With an id it counts once, however often it is sent. The new value, if it could be read."""
        body: dict[str, Any] = {"by": by}
        if exactly_once:
            body["id"] = f"{self._generation}.{id or uuid.uuid4().hex}"
        request = Request("POST", self._path, body=body, is_write=True, may_repeat=exactly_once)
        return self._read(self._calls.make(request)).get("value")

    def value(self) -> int:
        """0 if nobody has added anything."""
        told = self._read(self._calls.make(Request("GET", self._path)))
        value: int = told.get("value", told.get("count", 0))
        return value

    def clear(self) -> int:
        return remove_all(self._calls, self._path)

    def _read(self, told: dict[str, Any]) -> dict[str, Any]:
        self._generation = told.get("generation", self._generation)
        return told
