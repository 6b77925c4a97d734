"""The regions of a sandbox whose database 0 is a home with standbys, and their faults."""

import os
import shutil
import signal
from collections.abc import Mapping, Sequence
from pathlib import Path

from tests.harness.checks import require, wait_until
from tests.harness.layout import HOST, nodes_of, region_of, topology_text
from tests.harness.sandbox import Sandbox, all_follow
from tests.harness.usage import is_alive

from ..runbooks import FIRST_REGIONS

HOME = "queues"
WAN_DELAY_MS = 40
COMMAND_SECONDS = 180


class HomeRegions(Sandbox):
    def __init__(self, folder: Path, binaries: Path, regions: int, nodes: int,
                 survives: str, namespaces: Mapping[str, str] | None = None,
                 environment: Mapping[str, str] | None = None) -> None:
        """`namespaces` are further ones without a home. `environment` is for all processes."""
        super().__init__(folder, binaries, environment, COMMAND_SECONDS)
        self.regions = list(FIRST_REGIONS)[:regions]
        self.processes = [process for region in self.regions
                          for process in region_of(region, FIRST_REGIONS[region], nodes,
                                                   has_sentinels=True)]
        self.living: dict[str, int] = {}
        self._cuts: list[tuple[str, str]] = []
        replicas = ", ".join(f"{region}: {min(3, nodes)}" for region in self.regions)
        home = (f"{HOME}: {{id: 2, replicas: {{{replicas}}}, home: {self.regions[0]}, "
                f"survives: {survives}}}")
        self._first_topology = topology_text(
            "drill", 1, self.processes, {"default": "policy: siblings", **(namespaces or {})},
            [home], [f"jobs: {{id: 10, placement: {HOME}, database: 0}}"])

    def addresses(self, region: str) -> list[tuple[str, int]]:
        return [(HOST, node.redis_port) for node in nodes_of(self.processes, region)]

    def sentinels(self, region: str) -> list[tuple[str, int]]:
        return [(HOST, node.sentinel_port) for node in nodes_of(self.processes, region)]

    def others(self, region: str) -> list[str]:
        return [other for other in self.regions if other != region]

    def _note_pids(self) -> None:
        self.living = {one.name: self.pid(one.name) for one in self.processes}

    def start(self) -> None:
        self.up(self._first_topology, "--wan-delay-ms", str(WAN_DELAY_MS))
        self._note_pids()
        self.await_newest_format()
        self.await_standbys()

    def stop(self) -> None:
        self.try_run("dev", "down")

    def require_alive(self) -> None:
        dead = [name for name, pid in self.living.items() if not is_alive(pid)]
        require(not dead, f"{', '.join(dead)} ended by itself")

    def await_standbys(self) -> str:
        """Waits until any region could be lost, and returns the home's."""
        def whole_home() -> str | None:
            self.require_alive()
            home = self.home_status(HOME)
            return str(home["home"]) if all_follow(home) else None

        return wait_until(whole_home, "every region to follow the home and vote")

    def kill(self, region: str) -> None:
        self.end([one.name for one in self.processes if one.region == region], signal.SIGKILL)

    def end(self, names: Sequence[str], how: signal.Signals) -> None:
        self.require_alive()
        self.note(f"{how.name} to {', '.join(names)}")
        pids = [self.living.pop(name) for name in names]
        for pid in pids:
            os.kill(pid, how)
        wait_until(lambda: not any(map(is_alive, pids)), f"{', '.join(names)} to end")

    def wipe(self, region: str) -> None:
        self.note(f"erase the disks of {region}")
        for node in nodes_of(self.processes, region):
            shutil.rmtree(self.disk(node.name))

    def cut(self, directions: Sequence[tuple[str, str]]) -> None:
        for direction in directions:
            self.run("dev", "cut", "--one-way", *direction)
            self._cuts.append(direction)

    def mend(self) -> None:
        """Heals all cuts, and starts what was killed."""
        while self._cuts:
            self.run("dev", "heal", "--one-way", *self._cuts.pop())
        if len(self.living) < len(self.processes):
            self.require_alive()
            self.run("dev", "up")
            self._note_pids()
