"""Regions and nodes that have lost their disks are filled by those of the other release."""

import random
import shutil
from collections.abc import Sequence
from pathlib import Path

from tests.harness.checks import poll, require, wait_until
from tests.harness.layout import Process, nodes_of, region_of, topology_text
from tests.harness.resp import Connection, Line, Reply
from tests.harness.system import System
from tests.harness.web import fetch_metrics

from .releases import SETTINGS
from .rollout import report

OLD_REGION = region_of("us-east", 18100, nodes=3)
NEW_REGION = region_of("eu-west", 18200, nodes=3)
PROCESSES = [*OLD_REGION, *NEW_REGION]
ROWS = 8000  # Each partition then takes several pages.
ROWS_AT_ONCE = 200
FILL_SECONDS = 300
ABSENT = Line(b"$-1")


def _counted(processes: Sequence[Process], metric: str) -> float:
    return sum(value for process in processes
               for series, value in fetch_metrics(process.http_port).items()
               if series.startswith(f"meridian_{metric}"))


class Fills:
    def __init__(self, folder: Path, old: Path, new: Path) -> None:
        self._system = System(folder, PROCESSES)
        self._old = old
        self._new = new
        self._values: dict[str, Reply] = {}

    def run(self) -> None:
        """Raises Failure unless everything held."""
        try:
            self._start()
            self._write()
            self._fill(OLD_REGION, self._old, "an old region from a new one")
            self._fill(NEW_REGION, self._new, "a new region from an old one")
            self._fill(OLD_REGION[:1], self._new, "a new node from old ones")
            self._fill(NEW_REGION[:1], self._old, "an old node from new ones")
        finally:
            self._system.kill_all()

    def _start(self) -> None:
        system = self._system
        (system.folder / "topology.yaml").write_text(
            topology_text("fills", 1, PROCESSES, {"default": "policy: lww"}, settings=SETTINGS,
                          merge=None))
        system.create_secret()
        system.start(self._old, system.processes)
        self._await_whole(PROCESSES)
        for process in NEW_REGION:
            system.stop(process.name)
            system.start(self._new, [process.name])

    def _write(self) -> None:
        """Leaves the logs trimmed, so that only pages can fill a region."""
        chance = random.Random(1)
        with Connection.to_port(OLD_REGION[0].redis_port) as client:
            for first in range(0, ROWS, ROWS_AT_ONCE):
                keys = [f"row:{number}" for number in range(first, first + ROWS_AT_ONCE)]
                self._values |= {key: chance.randbytes(1000) for key in keys}
                client.many(("SET", key, self._values[key]) for key in keys)
                client.many(("DEL", key) for key in keys[::10])
                self._values |= dict.fromkeys(keys[::10], ABSENT)
        for node in (one for one in PROCESSES if not one.is_gateway):
            wait_until(lambda: _counted([node], "node_log_rows_trimmed_total") >= ROWS // 10,
                       f"{node.name} to collect what was deleted", FILL_SECONDS)
        self._await_whole(PROCESSES)

    def _await_whole(self, processes: Sequence[Process]) -> None:
        nodes = [one for one in PROCESSES if not one.is_gateway]

        def is_whole(name: str) -> bool:
            written = max(self._system.status(node.name).get("mutations_seen", 0) for node in nodes)
            status = self._system.status(name)
            return (status.get("mutations_seen") == written
                    and not any(map(status.get, ("filling", "refilling", "why_loading")))
                    and self._system.page(name, "/ready/region") is not None)

        for node in (one for one in processes if one in nodes):
            wait_until(lambda: is_whole(node.name), f"{node.name} to be whole", FILL_SECONDS)

    def _fill(self, lost: Sequence[Process], binaries: Path, what: str) -> None:
        system = self._system
        system.kill(*(process.name for process in lost))
        others = [one for one in PROCESSES if one not in lost]
        sent = _counted(others, "node_fill_rows_sent_total")
        for process in lost:
            if not process.is_gateway:
                shutil.rmtree(system.folder / "data" / process.name)
            system.launch(binaries, process.name)
        self._await_whole(lost)
        sent = _counted(others, "node_fill_rows_sent_total") - sent
        require(sent > 0, f"no page was sent to fill {what}")
        self._check(nodes_of(lost, lost[0].region)[0])
        report(f"filled {what}, with {sent:.0f} rows in pages")

    def _check(self, node: Process) -> None:
        keys = list(self._values)
        with Connection.to_port(node.redis_port) as client:
            for first in range(0, ROWS, ROWS_AT_ONCE):
                some = keys[first:first + ROWS_AT_ONCE]
                for key, value in zip(some, client.many(("GET", key) for key in some), strict=True):
                    require(value == self._values[key], f"{node.name} has another value for {key}")
        # Status 4 says that gateways which have just started cannot compare yet.
        done = poll(lambda: self._system.try_meridian(self._new, "repair", "diff", "us-east",
                                                      "eu-west"),
                    until=lambda done: done.returncode != 4)
        require(done.returncode == 0, f"`repair diff` says: {done.stdout}{done.stderr}")
        require(_counted(PROCESSES, "gateway_region_audit_repairs_total") == 0,
                "the audit between regions had to repair rows")
