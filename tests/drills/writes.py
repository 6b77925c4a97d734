"""Records outside the system each write that it has acknowledged, and finds those a region lacks.

No two writes touch the same value, member or field, so each can be looked for alone.
"""

import json
import threading
import time
from collections.abc import Callable, Sequence
from dataclasses import asdict, dataclass
from pathlib import Path
from typing import Any

from tests.harness.checks import poll, require
from tests.harness.failover import RegionClient, RequestFailed

NAMESPACES = {"default": "policy: siblings", "latest": "policy: lww"}
BATCH_SIZE = 250
SERVED = (200, 300, 404)


def now_ms() -> float:
    return time.time() * 1000


@dataclass(eq=False)
class Write:
    region: str
    namespace: str
    question: dict[str, str]  # The operation of a batch that reads it back.
    expected: dict[str, Any]  # Part of that operation's result.
    is_global: bool
    # This is when the client had the answer, which is never before the system gave it.
    acknowledged_ms: float
    # The incident in which the system announced that it might be lost.
    excused_by: str = ""

    def is_shown_in(self, result: dict[str, Any]) -> bool:
        return all(result.get(field) == value for field, value in self.expected.items())

    def __str__(self) -> str:
        level = "global_quorum" if self.is_global else "local_quorum"
        return (f"{self.namespace} {json.dumps(self.question)}, acknowledged by {self.region} at "
                f"{level} at {self.acknowledged_ms:.0f}")


class WriteLedger:
    """Threads may share it."""

    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._writes: list[Write] = []

    def record(self, write: Write) -> None:
        with self._lock:
            self._writes.append(write)

    def select(self, wanted: Callable[[Write], object] = bool) -> list[Write]:
        with self._lock:
            return [write for write in self._writes if wanted(write)]

    def owed(self, wanted: Callable[[Write], object] = bool) -> list[Write]:
        """Leaves out the writes whose loss was announced."""
        return self.select(lambda write: not write.excused_by and wanted(write))

    def save(self, file: Path) -> None:
        file.write_text("".join(json.dumps(asdict(write)) + "\n" for write in self.select()))


def _results(client: RegionClient, namespace: str, writes: Sequence[Write]) -> list[dict[str, Any]]:
    """Repeats a batch until every read in it is served, for a refusal shows nothing."""
    def attempt() -> tuple[str, list[dict[str, Any]]]:
        try:
            results = client.http(
                "POST", f"/ns/{namespace}/batch",
                {"operations": [write.question for write in writes]}).body["results"]
        except RequestFailed as error:
            return str(error), []
        return next((str(one) for one in results if one["status"] not in SERVED), ""), results

    refusal, results = poll(attempt, pause=0.5, until=lambda outcome: not outcome[0])
    require(not refusal, f"{client.region} serves no reads: {refusal}")
    return results


def missing_from(client: RegionClient, writes: Sequence[Write]) -> list[Write]:
    """Reads the newest first, because those are the likeliest to arrive while it reads."""
    newest_first = sorted(writes, key=lambda write: -write.acknowledged_ms)
    missing = []
    for start in range(0, len(newest_first), BATCH_SIZE):
        for namespace in NAMESPACES:
            some = [write for write in newest_first[start:start + BATCH_SIZE]
                    if write.namespace == namespace]
            results = _results(client, namespace, some) if some else []
            missing += [write for write, result in zip(some, results, strict=True)
                        if not write.is_shown_in(result)]
    return missing


def require_held(client: RegionClient, writes: Sequence[Write], claim: str,
                 seconds: float = 0) -> None:
    """`claim` says why the region must hold them, at once or within so many seconds."""
    missing = list(writes)

    def holds_all() -> bool:
        missing[:] = missing_from(client, missing)
        return not missing

    poll(holds_all, seconds, pause=0.5)
    require(not missing, f"{claim}, but {client.region} lacks {len(missing)} of {len(writes)} "
                         "writes:" + "".join(f"\n    {write}" for write in missing[:5]))
