"""A map, whose fields are values or counters."""

from collections.abc import Iterator
from typing import TypeVar

from .calls import Calls
from .codecs import name_from
from .counter import Counter
from .names import Name, encode_name
from .pages import entries_of, range_query, remove_all
from .values import Found, Reading, Values

V = TypeVar("V")


class FieldMap(Values[V]):
    def __init__(self, calls: Calls, path: str, reading: Reading[V]) -> None:
        super().__init__(calls, path + "/", reading)
        self._path = path

    def counter(self, field: Name) -> Counter:
        return Counter(self._calls, self._root + encode_name(field))

    def fields(
        self, *, first: str | None = None, end: str | None = None, reverse: bool = False
    ) -> Iterator[tuple[str, Found[V]]]:
        """Names and what is there, in the order of their bytes, from `first` to before `end`."""
        for told in entries_of(self._calls, self._path, "fields", range_query(first, end, reverse)):
            yield name_from(told["field"]), Found(told, self._reading)

    def clear(self) -> int:
        return remove_all(self._calls, self._path)
