"""A set of names."""

from collections.abc import Iterator

from .calls import Calls, Request
from .codecs import name_from
from .names import Name, encode_name
from .pages import entries_of, range_query, remove_all


class MemberSet:
    def __init__(self, calls: Calls, path: str) -> None:
        self._calls = calls
        self._path = path

    def add(self, member: Name, *, expires_in: int | None = None) -> None:
        """May be repeated: an add beside a removal wins."""
        body = None if expires_in is None else {"expires_in": expires_in}
        self._calls.make(Request("PUT", self._path_of(member), body=body, is_write=True))

    def remove(self, member: Name) -> None:
        """Removes what is there when it is done, so a second one could remove what was added in between."""
        self._calls.make(Request("DELETE", self._path_of(member), is_write=True, may_repeat=False))

    def __contains__(self, member: Name) -> bool:
        return "error" not in self._calls.make(Request("GET", self._path_of(member)))

    def __iter__(self) -> Iterator[str]:
        return self.members()

    def members(self, *, first: str | None = None, end: str | None = None, reverse: bool = False) -> Iterator[str]:
        """In the order of their bytes, from `first` to before `end`."""
        query = range_query(first, end, reverse)
        return map(name_from, entries_of(self._calls, self._path, "members", query))

    def clear(self) -> int:
        return remove_all(self._calls, self._path)

    def _path_of(self, member: Name) -> str:
        return f"{self._path}/{encode_name(member)}"
