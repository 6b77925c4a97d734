"""A namespace: its values, and the way to its counters, sets and maps."""

from collections.abc import Iterator
from typing import Any, Literal, TypeVar, overload

from .calls import Calls
from .codecs import TEXT, Codec, name_from
from .counter import Counter
from .fields import FieldMap
from .members import MemberSet
from .pages import entries_of
from .values import Merge, Reading, Values, encode_name

V = TypeVar("V")
Policy = Literal["siblings", "lww"]


class Namespace(Values[V]):
    def __init__(self, calls: Calls, name: str, reading: Reading[V]) -> None:
        self._path = f"/ns/{encode_name(name)}"
        super().__init__(calls, f"{self._path}/kv/", reading)

    def counter(self, key: str) -> Counter:
        return Counter(self._calls, f"{self._path}/counter/{encode_name(key)}")

    def set(self, key: str) -> MemberSet:
        return MemberSet(self._calls, f"{self._path}/set/{encode_name(key)}")

    def map(self, key: str) -> FieldMap[V]:
        return FieldMap(self._calls, f"{self._path}/map/{encode_name(key)}", self._reading)

    def keys(self, *, prefix: str | None = None) -> Iterator[tuple[str, list[str]]]:
        """Keys and their types, in no order that means anything."""
        for told in entries_of(self._calls, f"{self._path}/keys", "keys", {"prefix": prefix}):
            yield name_from(told["key"]), told["types"]


class Namespaces:
    """What a client and a session have in common."""

    _calls: Calls

    @overload
    def namespace(
        self, name: str = "default", *, merge: Merge[str] | None = None, policy: Policy | None = None
    ) -> Namespace[str]: ...

    @overload
    def namespace(
        self, name: str = "default", *, codec: Codec[V], merge: Merge[V] | None = None, policy: Policy | None = None
    ) -> Namespace[V]: ...

    def namespace(
        self,
        name: str = "default",
        *,
        codec: Codec[Any] = TEXT,
        merge: Merge[Any] | None = None,
        policy: Policy | None = None,
    ) -> Namespace[Any]:
        return Namespace(self._calls, name, Reading(codec, merge, policy == "siblings"))
