"""A client of one region that tries the next node when one fails."""

from collections.abc import Callable, Mapping, Sequence
from typing import Any, TypeVar

from meridian.transport import Answer, NoAnswer

from .checks import Failure
from .endpoint import Endpoint
from .resp import RedisError

Reply = TypeVar("Reply")
LONG_TIMEOUT = {"Timeout-Ms": "10000"}


class RequestFailed(Failure):
    """No node of the region served the request."""


class NodeFailed(Exception):
    """The node answered that it could not serve the request."""

    def __init__(self, answer: Answer) -> None:
        super().__init__(f"{answer.status} {answer.body}")
        self.may_be_done = bool(answer.body.get("maybe"))


class RegionClient:
    """Asks each node at most once, and never waits in between. Requests begin at nodes in turn."""

    def __init__(self, nodes: Sequence[Endpoint], is_patient: bool = True) -> None:
        """Unless it `is_patient`, HTTP requests have the nodes' default timeout."""
        self._headers = LONG_TIMEOUT if is_patient else {}
        self.region = nodes[0].process.region
        self.failovers = 0
        # An attempt at the last request failed and may have taken effect all the same.
        self.may_have_repeated = False
        self._nodes = list(nodes)

    def http(self, method: str, target: str, body: Mapping[str, Any] | None = None,
             headers: Mapping[str, str] | None = None,
             accept: Sequence[int] = (200,)) -> Answer:
        def attempt(node: Endpoint) -> Answer:
            answer = node.http(method, target, body, {**self._headers, **(headers or {})})
            if answer.status >= 500 or answer.body.get("error") == "not_yet":
                raise NodeFailed(answer)
            if answer.status not in accept:
                raise RequestFailed(f"{method} {target}: {node.process.name} answered "
                                    f"{answer.status} {answer.body}")
            return answer

        return self._try_nodes(f"{method} {target}", attempt)

    def redis(self, *commands: str) -> Any:
        def attempt(node: Endpoint) -> Any:
            return node.redis(*commands)

        return self._try_nodes("; ".join(commands), attempt)

    def disconnect(self) -> None:
        """The next requests open new connections."""
        for node in self._nodes:
            node.close()

    def _try_nodes(self, request: str, attempt: Callable[[Endpoint], Reply]) -> Reply:
        self.may_have_repeated = False
        self._nodes.append(self._nodes.pop(0))
        errors = []
        for node in self._nodes:
            try:
                return attempt(node)
            except NoAnswer as error:
                self.may_have_repeated |= error.was_sent
                errors.append(f"{node.process.name}: {error}")
            except NodeFailed as error:
                self.may_have_repeated |= error.may_be_done
                errors.append(f"{node.process.name}: {error}")
            except RedisError as error:
                self.may_have_repeated = True
                errors.append(f"{node.process.name}: {error}")
            self.failovers += 1
        raise RequestFailed(f"{request} failed at every node: {'; '.join(errors)}")
