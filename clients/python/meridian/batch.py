"""Encodes the operations of a batch and decodes their results."""

from dataclasses import dataclass
from typing import Any, Generic, Literal, Required, TypedDict, TypeVar

from .batch_call import BatchCall, OperationState
from .batch_increments import combine_increments
from .calls import Calls, Request
from .codecs import to_body
from .errors import BadRequestError
from .increment_ids import IncrementIds
from .names import Name, encode_name, name_to_json
from .pages import finish_removal
from .values import Consistency, Found, Reading, what_is_given

V = TypeVar("V")
READS = ("get", "contains", "count")


class Operation(TypedDict, Generic[V], total=False):
    op: Required[Literal["get", "put", "delete", "contains", "add", "remove", "count", "increment"]]
    key: Required[Name]
    field: Name
    member: Name
    value: V
    context: str | None
    expires_in: int | None
    by: int
    id: str | None
    exactly_once: bool


@dataclass(frozen=True)
class Outcome:
    """What the single call would have returned or raised."""

    result: Any = None
    error: Exception | None = None

    @property
    def ok(self) -> bool:
        return self.error is None


class Batches(Generic[V]):
    def __init__(self, calls: Calls, path: str, reading: Reading[V]) -> None:
        self._calls = calls
        self._path = path
        self._reading = reading
        self._ids = IncrementIds()

    def run(self, operations: list[Operation[V]], consistency: Consistency | None) -> list[Outcome]:
        states = combine_increments([self._encode(operation) for operation in operations])
        if not states:
            return []
        request = Request(
            "POST",
            f"{self._path}/batch",
            {"Consistency": consistency},
            is_write=any(state.is_write for state in states),
            invalidates=f"{self._path}/",
            accepts_404=False,
            new_call=lambda request, timeout: BatchCall(request, timeout, [*dict.fromkeys(states)]),
        )
        try:
            self._calls.make(request)
        except Exception:  # The caller's token function may raise anything.
            if all(state.is_pending and not state.is_unsure for state in states):
                raise
        outcomes = []
        for operation, state in zip(operations, states):
            try:
                outcomes.append(Outcome(self._result_of(operation, state, request)))
            except Exception as error:  # So may the caller's codec.
                outcomes.append(Outcome(error=error))
        return outcomes

    def _encode(self, operation: Operation[V]) -> OperationState:
        """The node checks that the members suit the operation."""
        body: dict[str, Any] = dict(operation)
        if unknown := body.keys() - Operation.__annotations__.keys():
            raise BadRequestError(f"a batch operation takes no {min(unknown)}")
        op, exactly_once = body.get("op", ""), body.pop("exactly_once", True)
        for name in body.keys() & {"key", "field", "member"}:
            body[name] = name_to_json(body[name])
        if op == "put" and "value" in body:
            body |= to_body(self._reading.codec.encode(body["value"]))
        if op == "increment":
            body["id"] = self._ids.make(body.get("id")) if exactly_once else None
        may_repeat = {
            "put": self._reading.keeps_siblings,
            "delete": bool(body.get("context")),
            "remove": False,
            "increment": bool(exactly_once),
        }
        return OperationState(what_is_given(body), op not in READS, may_repeat.get(op, True))

    def _result_of(self, operation: Operation[V], state: OperationState, request: Request) -> Any:
        op, response = operation["op"], state.response
        self._ids.observe(response)
        if error := state.error:
            raise error
        if op == "get":
            return Found(response, self._reading)
        if op == "put":
            return response["context"]
        if op == "contains":
            return response["status"] != 404
        if op == "count":
            return response.get("value", 0)
        if op == "delete" and "next" in response:
            key, field = encode_name(operation["key"]), encode_name(operation["field"])
            path = f"{self._path}/map/{key}/{field}"
            finish_removal(self._calls, path, request.query, response["next"])
        return response.get("value")
