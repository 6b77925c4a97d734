"""Lists, which come in pages."""

from collections.abc import Iterator
from typing import Any

from .calls import Calls, Request
from .errors import perhaps_done


def entries_of(calls: Calls, path: str, name: str, query: dict[str, str | int | None]) -> Iterator[Any]:
    """What is in the list `name` of each page, one after the other."""
    after = None
    while True:
        page = calls.make(Request("GET", path, {**query, "after": after}))
        yield from page[name]
        after = page.get("next")
        if after is None:
            return


def range_query(first: str | None, end: str | None, reverse: bool) -> dict[str, str | int | None]:
    return {"from": first, "to": end, "reverse": "true" if reverse else None}


def remove_all(calls: Calls, path: str) -> int:
    """How many were removed.

    The first page removes whatever is there, so it is not repeated; later ones spare what was added since.
    """
    removed, after = 0, None
    while True:
        request = Request("DELETE", path, {"after": after}, is_write=True, may_repeat=after is not None)
        try:
            page = calls.make(request)
        except Exception as error:
            if removed:
                raise perhaps_done(error)
            raise
        removed += page["removed"]
        after = page.get("next")
        if after is None:
            return removed


def finish_removal(calls: Calls, path: str, query: dict[str, str | int | None], after: str | None) -> None:
    """Deleting a field takes several pages if its counter has many rows. `after` is the first page's `next`."""
    try:
        while after is not None:
            after = calls.make(Request("DELETE", path, {**query, "after": after}, is_write=True)).get("next")
    except Exception as error:
        raise perhaps_done(error)
