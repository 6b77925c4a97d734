"""A sandbox of `meridian dev` with an emulated WAN, whose database 0 is a home with standbys."""

import json
import os
import shutil
import signal
import subprocess
import time
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from tests.harness.checks import require, wait_until
from tests.harness.layout import HOST, nodes_of, region_of, topology_text

from ..runbooks import FIRST_REGIONS
from ..writes import now_ms

HOME = "queues"
WAN_DELAY_MS = 40
COMMAND_SECONDS = 180


def is_alive(pid: int) -> bool:
    """The sandbox's processes are not ours to reap, so a dead one may linger as a zombie."""
    try:
        status = Path(f"/proc/{pid}/status").read_text()
    except OSError:
        return False
    return "\nState:\tZ" not in status or "\nThreads:\t1\n" not in status


class Sandbox:
    def __init__(self, folder: Path, binaries: Path, regions: int, nodes: int,
                 survives: str, namespaces: Mapping[str, str] | None = None,
                 environment: Mapping[str, str] | None = None) -> None:
        """`namespaces` are further ones without a home. `environment` is for all processes."""
        self.folder = folder
        self.regions = list(FIRST_REGIONS)[:regions]
        self._binaries = binaries
        self._environment = {"MERIDIAN_HOME": str(folder), **(environment or {})}
        self.processes = [process for region in self.regions
                          for process in region_of(region, FIRST_REGIONS[region], nodes)]
        self.pids: dict[str, int] = {}
        self._cuts: list[tuple[str, str]] = []
        replicas = ", ".join(f"{region}: {min(3, nodes)}" for region in self.regions)
        home = (f"  {HOME}: {{id: 2, replicas: {{{replicas}}}, home: {self.regions[0]}, "
                f"survives: {survives}}}\n")
        jobs = f"  jobs: {{id: 10, placement: {HOME}, database: 0}}\n"
        text = topology_text("drill", 1, self.processes,
                             {"default": "policy: siblings", **(namespaces or {})})
        folder.mkdir(parents=True)
        (folder / "first.yaml").write_text(
            text.replace("namespaces:\n", f"{home}namespaces:\n{jobs}"))

    def note(self, line: str) -> None:
        with (self.folder / "commands.log").open("a") as log:
            print(f"{time.strftime('%T')} {now_ms():.0f} {line}", file=log)

    def try_run(self, *arguments: str) -> subprocess.CompletedProcess[str]:
        self.note(f"$ meridian {' '.join(arguments)}")
        environment = {name: value for name, value in os.environ.items()
                       if not name.startswith("MERIDIAN_")}
        done = subprocess.run([self._binaries / "meridian", *arguments], cwd=self.folder,
                              env=environment | self._environment, text=True,
                              stdin=subprocess.DEVNULL, capture_output=True,
                              timeout=COMMAND_SECONDS)
        self.note(f"exit {done.returncode}\n{done.stdout}{done.stderr}")
        return done

    def run(self, *arguments: str) -> str:
        done = self.try_run(*arguments)
        require(done.returncode == 0, f"`meridian {' '.join(arguments)}` exited with "
                                      f"{done.returncode}: {done.stdout}{done.stderr}")
        return done.stdout

    def addresses(self, region: str) -> list[tuple[str, int]]:
        return [(HOST, node.redis_port) for node in nodes_of(self.processes, region)]

    def others(self, region: str) -> list[str]:
        return [other for other in self.regions if other != region]

    def _launch(self, *options: str) -> None:
        self.require_alive()
        self.run("dev", "up", *options)
        files = {one.name: self.folder / f"run/{one.name}.pid" for one in self.processes}
        self.pids = {name: int(file.read_text().split()[0]) for name, file in files.items()}

    def start(self) -> None:
        self._launch("--topology", "first.yaml", "--wan-delay-ms", str(WAN_DELAY_MS))
        wait_until(lambda: '"finalized"' in self.try_run("upgrade", "status", "--json").stdout,
                   "the system to take the newest format")
        self.await_standbys()

    def stop(self) -> None:
        self.try_run("dev", "down")

    def require_alive(self) -> None:
        dead = [name for name, pid in self.pids.items() if not is_alive(pid)]
        require(not dead, f"{', '.join(dead)} ended by itself")

    def status(self) -> dict[str, Any]:
        self.require_alive()
        done = self.try_run("home", "status", HOME, "--json")
        require(done.stdout.startswith("{"), f"`home status` failed: {done.stderr}")
        home: dict[str, Any] = json.loads(done.stdout)[HOME]
        return home

    def await_standbys(self) -> str:
        """Waits until any region could be lost, and returns the home's."""
        def whole_home() -> str | None:
            home = self.status()
            is_whole = home["serves"] and all(
                one["voter"] and one["heard"] and one["copy"] == "complete"
                and (one["behind_ms"] or 0) < 1000 for one in home["regions"].values())
            return str(home["home"]) if is_whole else None

        return wait_until(whole_home, "every region to follow the home and vote")

    def kill(self, region: str) -> None:
        self.end([one.name for one in self.processes if one.region == region], signal.SIGKILL)

    def end(self, names: Sequence[str], how: signal.Signals) -> None:
        self.require_alive()
        self.note(f"{how.name} to {', '.join(names)}")
        pids = [self.pids.pop(name) for name in names]
        for pid in pids:
            os.kill(pid, how)
        wait_until(lambda: not any(map(is_alive, pids)), f"{', '.join(names)} to end")

    def wipe(self, region: str) -> None:
        self.note(f"erase the disks of {region}")
        for node in nodes_of(self.processes, region):
            shutil.rmtree(self.folder / "data" / node.name)

    def cut(self, directions: Sequence[tuple[str, str]]) -> None:
        for direction in directions:
            self.run("dev", "cut", "--one-way", *direction)
            self._cuts.append(direction)

    def mend(self) -> None:
        """Heals all cuts, and starts what was killed."""
        while self._cuts:
            self.run("dev", "heal", "--one-way", *self._cuts.pop())
        if len(self.pids) < len(self.processes):
            self._launch()
