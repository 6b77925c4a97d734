"""Clients that write in every region from a drill's first step to its last.

They go on trying while their region is down, restoring or leaving. Only acknowledgements count.
"""

import itertools
import threading
import time
from collections.abc import Callable, Mapping, Sequence
from typing import Any

from meridian.transport import Answer
from tests.harness.checks import poll, require
from tests.harness.failover import RegionClient
from tests.harness.routine import Routine
from tests.harness.system import System

from .writes import Write, WriteLedger, now_ms

PAUSE_SECONDS = 0.05
HOME_SET = "members"


class Writer(Routine):
    def __init__(self, number: int, client: RegionClient, ledger: WriteLedger,
                 is_global: bool) -> None:
        super().__init__(f"{client.region}-writer{number}", client, PAUSE_SECONDS)
        self._ledger = ledger
        self._is_global = is_global
        self._headers = {"Consistency": "global_quorum"} if is_global else {}

    def operations(self) -> Sequence[Callable[[str], None]]:
        return [self.put, self.put_with_ttl, self.increment, self.add, self.set_field, self.delete]

    def _send(self, method: str, path: str, body: Mapping[str, Any] | None = None,
              headers: Mapping[str, str] | None = None) -> Answer:
        return self.client.http(method, path, body, {**self._headers, **(headers or {})})

    def _record(self, namespace: str, question: dict[str, str], **expected: Any) -> None:
        self._ledger.record(Write(self.client.region, namespace, question,
                                  {"status": 200, **expected}, self._is_global, now_ms()))

    def put(self, name: str) -> None:
        self._send("PUT", f"/ns/default/kv/{name}", {"value": name})
        self._record("default", {"op": "get", "key": name}, value=name)

    def put_with_ttl(self, name: str) -> None:
        self._send("PUT", f"/ns/latest/kv/{name}", {"value": name, "expires_in": 86400})
        self._record("latest", {"op": "get", "key": name}, value=name)

    def increment(self, name: str) -> None:
        self._send("POST", f"/ns/default/counter/{name}",
                   {"by": 7, "id": f"{int(time.time())}.{name}"})
        self._record("default", {"op": "count", "key": name}, value=7)

    def add(self, name: str) -> None:
        self._send("PUT", f"/ns/default/set/visitors/{name}")
        self._record("default", {"op": "contains", "key": "visitors", "member": name})

    def set_field(self, name: str) -> None:
        self._send("PUT", f"/ns/latest/map/profiles/{name}", {"value": name})
        self._record("latest", {"op": "get", "key": "profiles", "field": name}, value=name)

    def delete(self, name: str) -> None:
        path = f"/ns/default/kv/{name}"
        self._send("PUT", path, {"value": name})
        # The first of two attempts may outlive the delete as a sibling (docs/http.md).
        if not self.client.may_have_repeated:
            # A forwarding node may have retried it too. The context of a read covers both attempts.
            context = self._send("GET", path).body["context"]
            self._send("DELETE", path, headers={"X-Meridian-Context": context})
            self._record("default", {"op": "get", "key": name}, status=404)


class HomeWriter(Routine):
    """Adds members to a set in database 0, and notes those that were acknowledged."""

    def __init__(self, number: int, client: RegionClient, members: list[str]) -> None:
        super().__init__(f"{client.region}-home-writer{number}", client, PAUSE_SECONDS)
        self._members = members

    def operations(self) -> Sequence[Callable[[str], None]]:
        return [self.add]

    def add(self, name: str) -> None:
        self.client.redis(f"SADD {HOME_SET} {name}")
        self._members.append(name)


class Traffic:
    """Each region has one writer at local_quorum, one at global_quorum, and one for any home."""

    def __init__(self, system: System, ledger: WriteLedger) -> None:
        self.has_home = False
        self.home_members: list[str] = []
        self._writers: dict[str, list[Routine]] = {}
        self._system = system
        self._ledger = ledger
        self._running: dict[str, tuple[threading.Event, list[threading.Thread]]] = {}
        self._numbers = itertools.count(1)

    def start(self, region: str) -> None:
        stop = threading.Event()
        writers = self._writers[region] = [
            Writer(next(self._numbers), self._system.client(region, is_patient=False),
                   self._ledger, is_global) for is_global in (False, True)]
        if self.has_home:
            writers.append(
                HomeWriter(next(self._numbers), self._system.client(region), self.home_members))
        threads = [threading.Thread(target=writer.run, args=(stop,), daemon=True)
                   for writer in writers]
        self._running[region] = stop, threads
        for thread in threads:
            thread.start()

    def await_streaks(self, regions: Sequence[str], length: int) -> float:
        """Waits until each writer there adds so much to a streak, and returns the latest start."""
        before = {one: one.finished for region in regions for one in self._writers[region]}

        def hindered() -> list[str]:
            self._system.require_alive()
            return [" ".join([one.name, *one.failures[-1:]]) for one, finished in before.items()
                    if min(one.streak, one.finished - finished) < length]

        left = poll(hindered, until=lambda writers: not writers)
        require(not left, f"these clients are not served promptly by every node: {'; '.join(left)}")
        return 1000 * max(one.streak_began for one in before)

    def stop(self, *regions: str) -> None:
        stopped = [self._running.pop(region) for region in regions]
        for stop, _ in stopped:
            stop.set()
        for thread in itertools.chain.from_iterable(threads for _, threads in stopped):
            thread.join()

    def stop_all(self) -> None:
        self.stop(*self._running)
