"""A namespace: its values, and the way to its counters, sets and maps."""

import threading
from collections.abc import Iterable, Iterator
from dataclasses import replace
from typing import Any, Literal, TypeVar, overload

from .batch import Batches, Operation, Outcome
from .calls import Calls, Request
from .changes import Change, ChangePage, changes_request
from .codecs import TEXT, Codec, name_from
from .counter import Counter
from .errors import BadRequestError
from .fields import FieldMap
from .members import MemberSet
from .names import Name, encode_name
from .pages import entries_of
from .transport import Answer
from .values import Consistency, Merge, Reading, Values

V = TypeVar("V")
Policy = Literal["siblings", "lww"]
FOLLOW_WAIT_SECONDS = 20


class PinnedCalls(Calls):
    """Sends every request to one region."""

    def __init__(self, calls: Calls, region: str) -> None:
        self._calls = calls
        self._region = region

    def ask(self, request: Request) -> Answer:
        if request.region in (None, self._region):
            return self._calls.ask(replace(request, region=self._region))
        raise BadRequestError(f"the cursor belongs to {request.region}, but the namespace is pinned to {self._region}")


class Namespace(Values[V]):
    def __init__(self, calls: Calls, name: str, reading: Reading[V]) -> None:
        self._path = f"/ns/{encode_name(name)}"
        super().__init__(calls, f"{self._path}/kv/", reading)
        self._batches = Batches(calls, self._path, reading)

    def batch(self, operations: Iterable[Operation[V]], *, consistency: Consistency | None = None) -> list[Outcome]:
        """Runs up to 1,000 operations concurrently, each with its own outcome. Raises only if none took effect."""
        return self._batches.run(list(operations), consistency)

    def changes(
        self, *, after: str | None = None, wait: int = 0, cancel: threading.Event | None = None
    ) -> ChangePage[V]:
        """Reads one page of the change feed: after a cursor, after "now", or starting with all existing data.

        After a cursor, it waits up to `wait` seconds for a change. Setting `cancel` raises CancelledError.
        """
        page = self._calls.make(changes_request(self._path, after, wait, cancel))
        return ChangePage([Change(line, self._reading) for line in page["lines"]], page["cursor"], page["more"])

    def follow(
        self, *, after: str | None = None, wait: int = FOLLOW_WAIT_SECONDS, cancel: threading.Event | None = None
    ) -> Iterator[ChangePage[V]]:
        """Yields page after page, empty ones included, until it is cancelled or fails."""
        if wait == 0:
            raise BadRequestError("follow must wait at least one second")
        while True:
            page = self.changes(after=after, wait=wait, cancel=cancel)
            after = page.cursor
            yield page

    def counter(self, key: Name) -> Counter:
        return Counter(self._calls, f"{self._path}/counter/{encode_name(key)}")

    def set(self, key: Name) -> MemberSet:
        return MemberSet(self._calls, f"{self._path}/set/{encode_name(key)}")

    def map(self, key: Name) -> FieldMap[V]:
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
        self,
        name: str = "default",
        *,
        merge: Merge[str] | None = None,
        policy: Policy | None = None,
        region: str | None = None,
    ) -> Namespace[str]: ...

    @overload
    def namespace(
        self,
        name: str = "default",
        *,
        codec: Codec[V],
        merge: Merge[V] | None = None,
        policy: Policy | None = None,
        region: str | None = None,
    ) -> Namespace[V]: ...

    def namespace(
        self,
        name: str = "default",
        *,
        codec: Codec[Any] = TEXT,
        merge: Merge[Any] | None = None,
        policy: Policy | None = None,
        region: str | None = None,
    ) -> Namespace[Any]:
        """`region` sends every call there, without failover. Conditions need it if the client has several regions."""
        calls = self._calls if region is None else PinnedCalls(self._calls, region)
        return Namespace(calls, name, Reading(codec, merge, policy == "siblings"))
