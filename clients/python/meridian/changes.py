"""Reads the change feed. A node's cursor works only in its region, so ours is REGION:CURSOR."""

import threading
import time
from dataclasses import dataclass, replace
from typing import Any, Generic, Literal, TypeVar

from .calls import Attempt, Call, Request
from .errors import BadRequestError
from .names import Name, name_from_json
from .transport import Answer
from .values import Found, Reading

V = TypeVar("V")
LONGEST_WAIT_SECONDS = 50


class Change(Generic[V]):
    """The current state of a value, member, field or counter, or of a `whole` collection.

    Values are decoded on access, so that one which the codec cannot read does not block the feed.
    """

    def __init__(self, line: dict[str, Any], reading: Reading[V]) -> None:
        self._line = line
        self._reading = reading
        self.key = name_from_json(line["key"])
        self.type: Literal["kv", "set", "map", "counter", "zset"] = line["type"]
        self.field: Name | None = name_from_json(line["field"]) if "field" in line else None
        self.member: Name | None = name_from_json(line["member"]) if "member" in line else None
        self.deleted: bool = line.get("deleted", False)
        self.whole: bool = line.get("whole", False)
        self.too_large: bool = line.get("too_large", False)
        self.count: int | None = line.get("value" if self.type == "counter" else "count")
        self.score = float(line["score"]) if "score" in line else None
        self.expires_in: int | None = line.get("expires_in")

    @property
    def values(self) -> list[V]:
        return self._decode().values

    @property
    def value(self) -> V | None:
        return self._decode().value

    def _decode(self) -> Found[V]:
        return Found({} if self.type == "counter" else self._line, self._reading)

    def __repr__(self) -> str:
        return f"Change({self._line!r})"


@dataclass(frozen=True)
class ChangePage(Generic[V]):
    changes: list[Change[V]]
    cursor: str  # Save it after processing the changes.
    more: bool  # Whether to read on at once.


class FeedCall(Call):
    """A page can take seconds, so two attempts get a whole timeout each, after the wait."""

    def __init__(self, request: Request, timeout: float, wait: int) -> None:
        super().__init__(request, timeout)
        self._wait_until = time.monotonic() + wait
        self.deadline = self._wait_until + 2 * timeout

    def next_attempt(self) -> Attempt:
        wait = max(0, round(self._wait_until - time.monotonic()))
        request = replace(self.request, query={**self.request.query, "wait": wait})
        return Attempt(request, min(self.time_left, self.timeout), wait)

    def receive(self, answer: Answer) -> Answer:
        if answer.status > 300:
            return answer
        *lines, last = answer.body.get("lines", [{}])
        if "next" not in last:
            return Answer(502, {"message": "the page of changes ends without a cursor"})
        cursor = f"{self.tried[-1].region.name}:{last['next']}"
        return Answer(200, {"lines": lines, "cursor": cursor, "more": last["more"]})


def changes_request(
    path: str, after: str | None, wait: int, cancel: threading.Event | None
) -> Request:
    if wait not in range(LONGEST_WAIT_SECONDS + 1):
        raise BadRequestError(f"wait must be whole seconds from 0 to {LONGEST_WAIT_SECONDS}")
    region, _, position = (after or "").rpartition(":")
    if after is not None and not position:
        raise BadRequestError('after must be a cursor or "now"')
    resumes = position not in ("", "now")
    return Request(
        "GET",
        f"{path}/changes",
        {"after": position or None},
        region=region or None,
        needs_region=resumes,
        accepts_404=False,
        has_lines=True,
        cancel=cancel,
        # The first page never waits: a retry would mean a later "now", and skip changes.
        new_call=lambda request, timeout: FeedCall(request, timeout, wait if resumes else 0),
    )
