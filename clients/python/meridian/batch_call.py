"""Retries a batch operation by operation.

Each attempt carries only the operations that a single call would also send again, so nothing that
succeeded is repeated, and each operation remembers its own unknown outcome.
"""

from dataclasses import replace
from typing import Any

from .calls import Attempt, Call, Request
from .errors import MeridianError, error_of, is_perhaps_done, perhaps_done
from .transport import Answer


class OperationState:
    def __init__(self, body: dict[str, Any], is_write: bool, may_repeat: bool) -> None:
        self.body = body
        self.is_write = is_write
        self.may_repeat = may_repeat
        self.is_pending = True
        self.is_unsure = False
        self.response: dict[str, Any] = {}  # The node's latest result.
        self._failure: MeridianError | None = None

    def fail(self, error: MeridianError, is_unsure: bool) -> None:
        self._failure = error
        self.is_unsure = self.is_unsure or (is_unsure and self.is_write)
        if self.is_unsure and not self.may_repeat:
            self.is_pending = False

    def receive(self, response: dict[str, Any]) -> None:
        status = response["status"]
        self.response = response
        self._failure = None
        self.is_pending = status >= 500 or "regions" in response
        if status > 300 and status != 404:
            self.fail(error_of(status, response), is_perhaps_done(status, response))

    @property
    def error(self) -> MeridianError | None:
        return perhaps_done(self._failure) if self._failure and self.is_unsure else self._failure


class BatchCall(Call):
    def __init__(self, request: Request, timeout: float, operations: list[OperationState]) -> None:
        super().__init__(request, timeout)
        self._pending = operations
        self._has_results = False  # Whether the current attempt got a result for each operation.

    def next_attempt(self) -> Attempt:
        self._has_results = False
        may_repeat = all(operation.may_repeat for operation in self._pending)
        body = {"operations": [operation.body for operation in self._pending]}
        timeout = min(self.time_left, self.timeout / 2) if may_repeat else self.time_left
        return Attempt(replace(self.request, body=body), timeout)

    def receive(self, answer: Answer) -> Answer:
        """While operations are pending, the first one's failure stands for the attempt."""
        if answer.status > 300:
            return answer
        results = answer.body.get("results", [])
        if len(results) != len(self._pending):
            return Answer(502, {"message": "the response lacks a result for each operation"})
        self._has_results = True
        for operation, result in zip(self._pending, results):
            operation.receive(result)
        failed = next((one.response for one in self._pending if one.is_pending), None)
        return Answer(failed["status"], failed) if failed else answer

    def fail(self, error: MeridianError, is_unsure: bool) -> None:
        super().fail(error, False)
        if not self._has_results:
            for operation in self._pending:
                operation.fail(error, is_unsure)
        self._pending = [operation for operation in self._pending if operation.is_pending]

    @property
    def is_over(self) -> bool:
        return super().is_over or not self._pending
