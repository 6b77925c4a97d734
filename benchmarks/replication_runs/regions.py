"""Loads, wipes and compares the regions of a running system."""

import contextlib
import json
import shutil
from collections.abc import Callable, Sequence
from typing import Any

from tests.harness.checks import poll, require, wait_until
from tests.harness.layout import Process, topology_text
from tests.harness.resp import Connection
from tests.harness.sandbox import Sandbox
from tests.harness.usage import is_alive
from tests.harness.web import fetch, fetch_json

from ..scale_runs.stores import kept_cold, status
from .meter import Figures, arrivals, total, transfer
from .setting import PATIENCE_S, SOURCE, TARGET, Setting


def topology(setting: Setting, epoch: int, *regions: str) -> str:
    return topology_text("replication", epoch, setting.processes(*regions),
                         {"default": "policy: lww"}, settings=[])


class Regions:
    def __init__(self, box: Sandbox, setting: Setting) -> None:
        self.box = box
        self.setting = setting
        self.names = [SOURCE, TARGET]

    def redis(self) -> Connection:
        return Connection.to_port(self.setting.nodes(SOURCE)[0].redis_port)

    def bench(self, rows: int, *words: object) -> dict[str, Any]:
        words += ("--keys", rows, "--value-bytes", self.setting.store.value_bytes)
        return dict(json.loads(self.box.run("--region", SOURCE, "--namespace", "default", "--json",
                                            *map(str, words), program="meridian-bench")))

    def change_set(self, verb: str, count: int) -> None:
        with self.redis() as node:
            for command in self.setting.on_members(verb, count):
                node(*command)

    def load(self, rows: int) -> None:
        if self.setting.store.is_set:
            self.change_set("SADD", rows)
        else:  # A load of gets writes all its keys first.
            self.bench(rows, "--operation", "get", "--warm-up", 0, "--seconds", 0.2, "--rate", 100)

    def wear(self) -> None:
        """Leaves the logs trimmed. A store whose logs are whole may be copied in another way."""
        worn = self.setting.worn_rows
        self.load(worn)
        if self.setting.store.is_set:
            self.change_set("SREM", worn)
        else:
            self.load(worn)
        self.await_trimmed(worn)

    def await_trimmed(self, rows: int) -> None:
        for node in self.setting.nodes(SOURCE):
            wait_until(lambda: total([node], "node_log_rows_trimmed_total") >= rows,
                       f"{node.name} to collect what was overwritten", 300, 0.2)

    def await_compactions(self) -> None:
        wait_until(lambda: not total(self.setting.nodes(*self.names),
                                     "node_rocksdb_compaction_debt_bytes"),
                   "compactions to end", PATIENCE_S, 0.2)

    def kill(self, processes: Sequence[Process]) -> None:
        for process in processes:
            self.box.run("dev", "kill", process.name)

    def wipe(self, processes: Sequence[Process]) -> None:
        self.kill(processes)
        for process in processes:
            if not process.is_gateway:
                shutil.rmtree(self.box.disk(process.name))

    def start(self) -> None:
        """Starts what does not run, without waiting. Status 1 says that it is not ready yet."""
        self.box.run("dev", "up", "--patience", "0", ok=(0, 1))

    def restart(self, processes: Sequence[Process]) -> None:
        for process in processes:
            self.box.run("dev", "restart", process.name)

    def have_seen_all(self, nodes: Sequence[Process]) -> bool:
        written = max(fetch_json(node.http_port, "/status")["mutations_seen"]
                      for node in self.setting.nodes(SOURCE))
        return all(status(node.http_port).get("mutations_seen", -1) >= written for node in nodes)

    def serve_all(self, nodes: Sequence[Process]) -> bool:
        return self.have_seen_all(nodes) and all(
            not any(map(status(node.http_port).get, ("filling", "refilling", "why_loading")))
            and fetch(node.http_port, "/ready")[0] == 200 for node in nodes)

    def await_all(self) -> None:
        wait_until(lambda: self.serve_all(self.setting.nodes(*self.names)),
                   "all nodes to hold all rows", 60 + self.setting.rows / 1000, 0.2)

    def repair(self, verb: str, region: str = TARGET) -> dict[str, Any]:
        """Status 4 is tried again: gateways that have just started cannot compare yet."""
        done = poll(lambda: self.box.try_run("repair", verb, SOURCE, region, "--json"),
                    until=lambda done: done.returncode != 4)
        require(done.returncode == 0, f"`repair {verb} {SOURCE} {region}` exited with "
                                      f"{done.returncode}: {done.stderr}{done.stdout[:2000]}")
        return dict(json.loads(done.stdout))

    def require_equal(self) -> None:
        for region in self.names[1:]:
            self.repair("diff", region)
        # The regular audit could have mended a faulty copy before that comparison.
        mended = total(map(self.setting.gateway, self.names), "gateway_region_audit_repairs_total")
        require(mended == 0, f"the audit between regions had to repair {mended:.0f} rows")

    def as_cached(self) -> contextlib.AbstractContextManager[None]:
        return kept_cold(self.box.home) if self.setting.store.is_cold else contextlib.nullcontext()

    def measure(self, receivers: Sequence[Process], command: Callable[[], object],
                is_done: Callable[[], object] | None = None, counted: str = "*-[0-9]") -> Figures:
        """`counted` is a pattern for the names of the processes that take part."""
        def pids() -> dict[str, int]:
            return {name: pid for name, pid in self.box.pids(counted).items() if is_alive(pid)}

        self.await_compactions()
        gateways = [self.setting.gateway(region) for region in self.names]
        sent = total(gateways, "link_sent_bytes_total")
        with self.as_cached():
            figures = transfer(pids, command, arrivals(receivers, self.setting.rows),
                               is_done or (lambda: self.serve_all(receivers)))
        return figures | {"wan_bytes": total(gateways, "link_sent_bytes_total") - sent}
