"""Values, whether they are under a key or in a field of a map."""

from collections.abc import Callable
from dataclasses import dataclass
from typing import Any, Generic, Literal, TypeVar

from .calls import Calls, Request
from .codecs import Codec, from_body, to_body
from .conditions import IfMatch, with_condition
from .errors import SiblingsError
from .names import Name, encode_name
from .pages import finish_removal

V = TypeVar("V")
Merge = Callable[[list[V]], V]
Consistency = Literal["one", "local_quorum", "all", "each_quorum", "global_quorum"]


@dataclass
class Reading(Generic[V]):
    """How the values of a namespace are read and written."""

    codec: Codec[V]
    merge: Merge[V] | None = None
    keeps_siblings: bool = False


def what_is_given(members: dict[str, Any]) -> dict[str, Any]:
    return {name: value for name, value in members.items() if value is not None}


class Found(Generic[V]):
    """What a read has found."""

    def __init__(self, body: dict[str, Any], reading: Reading[V]) -> None:
        versions = body.get("versions", [body] if "value" in body else [])
        self._merge = reading.merge
        self.values = [reading.codec.decode(from_body(version)) for version in versions]
        self.count: int | None = body.get("count")
        self.context: str | None = body.get("context")
        self.expires_in: int | None = body.get("expires_in")

    @property
    def value(self) -> V | None:
        """None if nothing is there."""
        if len(self.values) < 2:
            return self.values[0] if self.values else None
        if self._merge:
            return self._merge(self.values)
        raise SiblingsError(f'{len(self.values)} values were written concurrently: look at "values", or give a merge')


class Values(Generic[V]):
    def __init__(self, calls: Calls, root: str, reading: Reading[V]) -> None:
        self._calls = calls
        self._root = root
        self._reading = reading

    def get(self, name: Name, *, consistency: Consistency | None = None, max_age: float = 0) -> Found[V]:
        """With `max_age` an answer that this client got less than so many seconds ago will do, but not in a session."""
        request = Request("GET", self._root + encode_name(name), {"Consistency": consistency}, max_age=max_age)
        return Found(self._calls.make(request), self._reading)

    def put(
        self,
        name: Name,
        value: V,
        *,
        context: str | None = None,
        expires_in: int | None = None,
        consistency: Consistency | None = None,
        if_absent: bool = False,
        if_present: bool = False,
        if_match: IfMatch = ...,
    ) -> str:
        """The context of what was written.

        It is repeated only where nothing can be overwritten by it: values that are there stay beside it.
        A false condition raises PreconditionFailedError. `if_match` takes a context; None means absent.
        """
        content = to_body(self._reading.codec.encode(value))
        request = Request(
            "PUT",
            self._root + encode_name(name),
            {"Consistency": consistency},
            what_is_given(content | {"context": context, "expires_in": expires_in}),
            is_write=True,
            may_repeat=self._reading.keeps_siblings,
        )
        written: str = self._calls.make(with_condition(request, if_absent, if_present, if_match))["context"]
        return written

    def delete(
        self,
        name: Name,
        *,
        context: str | None = None,
        consistency: Consistency | None = None,
        if_present: bool = False,
        if_match: IfMatch = ...,
    ) -> None:
        """With a context it removes what that covers, however often. Without one whatever is there by then."""
        request = Request(
            "DELETE",
            self._root + encode_name(name),
            {"Consistency": consistency},
            None if context is None else {"context": context},
            is_write=True,
            may_repeat=bool(context),
        )
        page = self._calls.make(with_condition(request, False, if_present, if_match))
        finish_removal(self._calls, request.path, request.query, page.get("next"))

    def update(self, name: Name, change: Callable[[V | None], V], *, expires_in: int | None = None) -> V:
        """Writes what `change` makes of the present value, in place of what was read."""
        found = self.get(name)
        value = change(found.value)
        self.put(name, value, context=found.context, expires_in=expires_in)
        return value
