"""A counter, under a key or in a field of a map."""

from contextlib import suppress
from typing import Any

from .calls import Calls, Request
from .errors import MeridianError
from .increment_ids import IncrementIds
from .pages import remove_all


class Counter:
    def __init__(self, calls: Calls, path: str) -> None:
        self._calls = calls
        self._path = path
        self._ids = IncrementIds()

    def add(self, by: int = 1, *, id: str | None = None, exactly_once: bool = True) -> int | None:
        """With an id it counts once, however often it is sent. The new value, if it could be read."""
        body: dict[str, Any] = {"by": by}
        if exactly_once:
            body["id"] = self._ids.make(id)
        request = Request("POST", self._path, body=body, is_write=True, may_repeat=exactly_once)
        try:
            return self._read(self._calls.make(request)).get("value")
        except MeridianError as error:
            if "generation" in str(error):  # this clock may be wrong: the next id goes by the node's
                with suppress(MeridianError):
                    self.value()
            raise

    def value(self) -> int:
        """0 if nobody has added anything."""
        told = self._read(self._calls.make(Request("GET", self._path)))
        if isinstance(told.get("value"), str):
            # A field that was set to a number has its sum as its value, and a text hides its count.
            for parse in (int, float):
                with suppress(ValueError):
                    told["count"] = told.get("count", parse(told["value"]))
            del told["value"]
        value: int = told.get("value", told.get("count", 0))
        return value

    def clear(self) -> int:
        return remove_all(self._calls, self._path)

    def _read(self, told: dict[str, Any]) -> dict[str, Any]:
        self._ids.observe(told)
        return told
