"""Gets a request answered by whatever node can, within its time.

A request that no node can have seen, or that was refused for certain, is sent to another node. One that was
sent and not answered may have been done. It is sent again only if it `may_repeat`; else, and also when the
time is over, a write ends with a MaybeError.

A region that does not hold a namespace names those that do. Its calls then go only there, until none of them
can serve one. A request with a `region` never leaves it.
"""

import math
import random
import threading
import time
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Any, NamedTuple
from urllib.parse import quote

from .cancellation import raise_if_cancelled
from .codecs import to_json, to_utf8
from .errors import (
    BadRequestError,
    MaybeError,
    MeridianError,
    NotYetError,
    OverloadedError,
    TimedOutError,
    UnavailableError,
    error_of,
    is_perhaps_done,
    perhaps_done,
)
from .kept_answers import KeptAnswers
from .regions import Node, Regions
from .survey import Survey
from .transport import Answer, Message, NoAnswer, Transport

LONGEST_FIRST_TRY_SECONDS = 1.0
TRIES_IN_THE_TIME = 5
FIRST_PAUSE_SECONDS = 0.01
LONGEST_PAUSE_SECONDS = 0.5


@dataclass
class Request:
    method: str
    path: str
    query: dict[str, str | int | None] = field(default_factory=dict)
    body: dict[str, Any] | None = None
    is_write: bool = False
    may_repeat: bool = True
    session: str | None = None
    max_age: float = 0
    headers: dict[str, str] = field(default_factory=dict)
    region: str | None = None
    needs_region: bool = False
    accepts_404: bool = True
    invalidates: str | None = None  # The prefix of the cached paths that a write affects, if it is not `path`.
    has_lines: bool = False
    cancel: threading.Event | None = None
    new_call: "Callable[[Request, float], Call] | None" = None

    @property
    def namespace_path(self) -> str:
        """ "/ns/NAME"."""
        return "/".join(self.path.split("/")[:3])


class Attempt(NamedTuple):
    request: Request
    timeout: float
    wait: float = 0  # A long poll's time is added to the timeout.


class Call:
    """One request on its way from node to node."""

    def __init__(self, request: Request, timeout: float) -> None:
        self.request = request
        self.timeout = timeout
        self.deadline = time.monotonic() + timeout
        self.tried: list[Node] = []
        self.silences = 0
        self.is_unsure = False  # a try may have been done
        self.trouble = MeridianError("nothing was tried")

    @property
    def time_left(self) -> float:
        return max(0.001, self.deadline - time.monotonic())

    @property
    def time_of_try(self) -> float:
        """One that is not repeated has all the time there is. Others get more after each two silent nodes."""
        if not self.request.may_repeat:
            return self.time_left
        first = min(LONGEST_FIRST_TRY_SECONDS, self.timeout / TRIES_IN_THE_TIME)
        return min(self.time_left, first * 2.0 ** (self.silences // 2))

    def next_attempt(self) -> Attempt:
        return Attempt(self.request, self.time_of_try)

    def receive(self, answer: Answer) -> Answer:
        """Returns the answer that decides whether the call succeeds, fails or is retried."""
        return answer

    def fail(self, error: MeridianError, is_unsure: bool) -> None:
        self.trouble = error
        self.is_unsure = self.is_unsure or (is_unsure and self.request.is_write)

    @property
    def is_over(self) -> bool:
        return time.monotonic() >= self.deadline or (self.is_unsure and not self.request.may_repeat)

    def end(self) -> MeridianError:
        return perhaps_done(self.trouble) if self.is_unsure else self.trouble

    def pause_before(self, node: Node) -> None:
        """Nodes that are busy, and those that were asked before, get some time.

        A call that has none left ends: a last try that nobody could answer would leave it in doubt.
        """
        if node not in self.tried and not isinstance(self.trouble, OverloadedError):
            return
        longest = min(FIRST_PAUSE_SECONDS * 2 ** min(len(self.tried), 6), LONGEST_PAUSE_SECONDS)
        if longest >= self.time_left:
            raise self.end()
        time.sleep(longest * random.uniform(0.5, 1))


class Calls:
    """Threads may share it."""

    def __init__(
        self,
        regions: Regions,
        transport: Transport,
        token: str | Callable[[], str] | None,
        timeout: float,
        max_in_flight: int,
    ) -> None:
        self.regions = regions
        self.transport = transport
        self._survey = Survey(regions, transport)
        self._token = token
        self._timeout = timeout
        self._max_in_flight = max_in_flight
        self._kept = KeptAnswers()
        self._holders: dict[str, list[str]] = {}  # by the path of a namespace
        self._places = threading.BoundedSemaphore(max_in_flight)

    def make(self, request: Request) -> dict[str, Any]:
        """The body of the answer, which may be that of a 404."""
        return self.ask(request).body

    def ask(self, request: Request) -> Answer:
        """With the session, if the request has one: then it is never given an answer that was kept."""
        if not request.max_age or request.session is not None:
            return self._send(request)
        path = request.path if request.region is None else f"{request.path}?{request.region}"
        if found := self._kept.find(path, request.max_age, time.monotonic()):
            return found
        place = self._kept.reserve(path, time.monotonic())
        place.answer = self._send(request)
        return place.answer

    def _check_region(self, request: Request) -> None:
        known = [region.name for region in self.regions.all]
        if request.region is not None and request.region not in known:
            raise BadRequestError(f"this client has no region {request.region}, only {', '.join(known)}")
        if request.region is None and request.needs_region and len(known) > 1:
            raise BadRequestError("a condition or cursor holds in one region: use namespace(NAME, region=REGION)")

    def _send(self, request: Request) -> Answer:
        raise_if_cancelled(request.cancel)
        self._check_region(request)
        if not self._places.acquire(blocking=False):
            raise OverloadedError(f"{self._max_in_flight} calls of this client are under way: wait for some to end")
        try:
            return self._run((request.new_call or Call)(request, self._timeout))
        finally:
            self._places.release()
            if request.is_write:
                self._kept.forget(request.invalidates or request.path)

    def _run(self, call: Call) -> Answer:
        self._survey.refresh(time.monotonic(), call.time_left / 2)
        try:
            return self._go_from_node_to_node(call)
        except (UnavailableError, TimedOutError, MaybeError):
            self._holders.pop(call.request.namespace_path, None)  # It may have moved.
            raise

    def _go_from_node_to_node(self, call: Call) -> Answer:
        region = call.request.region
        while True:
            holders = [region] if region is not None else self._holders.get(call.request.namespace_path, [])
            node = self.regions.pick(call.tried, time.monotonic(), holders)
            call.pause_before(node)
            raise_if_cancelled(call.request.cancel)
            call.tried.append(node)
            answer = self._try(node, call)
            if answer is not None:
                return answer
            if call.is_over:
                raise call.end()

    def _try(self, node: Node, call: Call) -> Answer | None:
        """None if another node may do better."""
        try:
            answer = self.transport.send(self._message_to(node, call))
        except NoAnswer as error:
            raise_if_cancelled(call.request.cancel)  # A cancelled call says nothing about the node.
            node.fail()
            call.silences += error.was_sent
            kind = TimedOutError if error.was_sent else UnavailableError
            call.fail(kind(str(error)), error.was_sent)
            return None
        except Exception as error:  # the caller's token function may raise anything
            if call.is_unsure:
                raise perhaps_done(error)
            raise
        node.is_suspect = False
        answer = call.receive(answer)
        if answer.status <= 300 or (answer.status == 404 and call.request.accepts_404):
            return answer
        call.fail(error_of(answer.status, answer.body), is_perhaps_done(answer.status, answer.body))
        if answer.status == 400 and self._learn_holders(call.request, node, answer.body.get("regions")):
            return None
        # What is not there yet may be when it is asked for again.
        if answer.status < 500 and not isinstance(call.trouble, NotYetError):
            raise call.end()
        return None

    def _learn_holders(self, request: Request, refuser: Node, named: object) -> bool:
        """Whether the refusal names another region that this client knows."""
        if request.region is not None:
            return False
        others = [region.name for region in self.regions.all if region is not refuser.region]
        holders = [name for name in others if isinstance(named, list) and name in named]
        if holders:
            self._holders[request.namespace_path] = holders
        return bool(holders)

    def _message_to(self, node: Node, call: Call) -> Message:
        """The node gives up a little earlier than this client, so that its own reason arrives."""
        request, timeout, wait = call.next_attempt()
        query = query_of({**request.query, "Timeout-Ms": math.ceil(timeout * 900)})
        body = None if request.body is None else to_json(request.body)
        target = f"{request.path}?{query}"
        headers = request.headers | self._headers(body, request.session)
        return Message(
            request.method, node.address, target, timeout + wait, headers, body, request.has_lines, request.cancel
        )

    def _headers(self, body: bytes | None, session: str | None) -> dict[str, str]:
        token = self._token() if callable(self._token) else self._token
        headers = {} if body is None else {"Content-Type": "application/json"}
        if session is not None:
            headers["X-Meridian-Session"] = session
        return headers if token is None else {**headers, "Authorization": f"Bearer {token.strip()}"}


def query_of(parameters: dict[str, str | int | None]) -> str:
    """Not urlencode: nodes take its '+' for a plus."""
    given = {name: value for name, value in parameters.items() if value is not None}
    return "&".join(f"{name}={quote(to_utf8(str(value)), safe='')}" for name, value in given.items())
