"""Runs the runbooks' commands on real processes, and checks what they claim against the ledger."""

import json
import re
import shutil
import signal
import time
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from tests.harness.checks import PATIENCE_SECONDS, require, wait_until
from tests.harness.failover import RegionClient
from tests.harness.layout import Process, region_names, region_of, topology_text
from tests.harness.system import System

from .traffic import Traffic
from .writes import NAMESPACES, Write, WriteLedger, now_ms, require_held

FIRST_REGIONS = {"us-east": 19100, "eu-west": 19200, "ap-south": 19300}
FORMAT = 6  # A new system takes it by itself.


class Operator:
    def __init__(self, folder: Path, binaries: Path, nodes: int) -> None:
        processes = [process for region, port in FIRST_REGIONS.items()
                     for process in region_of(region, port, nodes)]
        self.system = System(folder, processes)
        self.ledger = WriteLedger()
        self.traffic = Traffic(self.system, self.ledger)
        self.regions = region_names(processes)  # Those that are part of the system.
        self.safe_verdicts = 0
        self.other_verdicts = 0
        self._binaries = binaries
        self._nodes = nodes
        self._readers: dict[str, RegionClient] = {}
        self._file = folder / "topology.yaml"
        self._file.write_text(topology_text("drill", 1, processes, NAMESPACES))

    def note(self, line: str) -> None:
        with (self.system.folder / "commands.log").open("a") as log:
            print(f"{time.strftime('%T')} {now_ms():.0f} {line}", file=log)

    def try_run(self, *arguments: str) -> tuple[int, str, str]:
        self.note(f"$ meridian {' '.join(arguments)}")
        done = self.system.try_meridian(self._binaries, *arguments)
        self.note(f"exit {done.returncode}\n{done.stdout}{done.stderr}")
        self.system.require_alive()
        return done.returncode, done.stdout, done.stderr

    def run(self, *arguments: str) -> str:
        status, output, errors = self.try_run(*arguments)
        require(status == 0,
                f"`meridian {' '.join(arguments)}` exited with {status}: {output}{errors}")
        return output

    def reader(self, region: str) -> RegionClient:
        if region not in self._readers:
            self._readers[region] = self.system.client(region)
        return self._readers[region]

    def others(self, region: str) -> list[str]:
        return [other for other in self.regions if other != region]

    def _names(self, region: str, is_gateway: bool) -> list[str]:
        return [name for name, process in self.system.processes.items()
                if process.region == region and process.is_gateway == is_gateway]

    def nodes(self, region: str) -> list[str]:
        return self._names(region, is_gateway=False)

    def gateways(self, region: str) -> list[str]:
        return self._names(region, is_gateway=True)

    def launch(self, names: Sequence[str]) -> None:
        """Waits only until they answer, because empty nodes may have to wait for a view."""
        self.note(f"start {' '.join(names)}")
        for name in names:
            self.system.launch(self._binaries, name)
        for name in names:
            self.system.status(name)

    def kill(self, names: Sequence[str]) -> None:
        self.note(f"kill -9 {' '.join(names)}")
        self.system.kill(*names)

    def wipe(self, region: str) -> None:
        self.note(f"erase the disks of {region}")
        for name in self.nodes(region):
            shutil.rmtree(self.system.folder / "data" / name)

    def start(self) -> None:
        self.system.create_credentials(self._binaries)
        self.system.start(self._binaries, self.system.processes)
        for name in self.system.processes:
            wait_until(lambda: int(self.system.status(name)["format"]["in_force"]) == FORMAT,
                       f"{name} to take the newest format")
        for region in self.regions:
            self.traffic.start(region)
        self.await_writes(self.regions)
        # No loss can be bounded before a region has sent its first watermark (docs/limits.md).
        for region in self.regions:
            self.await_safe(region)

    def await_writes(self, regions: Sequence[str], since_ms: float = 0) -> float:
        """Returns the time by which each region had acknowledged a write at global_quorum."""
        since_ms = since_ms or now_ms()

        def first_in(region: str) -> Write:
            return wait_until(lambda: self.ledger.select(
                lambda write: write.region == region and write.is_global
                and write.acknowledged_ms > since_ms), f"a write at global_quorum in {region}")[0]

        return max(first_in(region).acknowledged_ms for region in regions)

    def verdict(self, region: str) -> dict[str, Any]:
        status, output, errors = self.try_run("region", "check", region, "--json")
        require(output.startswith("{"), f"`region check {region}` gave no verdict: {errors}")
        verdict: dict[str, Any] = json.loads(output)
        require((status == 0) == (verdict["safe"] is True) == (verdict["verdict"] == "safe"),
                f"`region check {region}` exited with {status}, and said {output}")
        self.safe_verdicts += status == 0
        self.other_verdicts += status != 0
        return verdict

    def is_safe(self, region: str) -> bool:
        """Fails if the region is called safe and lacks a write that it then must hold."""
        due = self.ledger.owed(lambda write: write.region != region)
        if not self.verdict(region)["safe"]:
            return False
        # While its gateways stand still, nothing can arrive that would make a wrong verdict true.
        gateways = [name for name in self.gateways(region) if self.system.is_running(name)]
        for name in gateways:
            self.system.send_signal(name, signal.SIGSTOP)
        try:
            require_held(self.reader(region), due, f'false "safe": {region} was called safe')
        finally:
            for name in gateways:
                self.system.send_signal(name, signal.SIGCONT)
        return True

    def await_safe(self, region: str) -> None:
        wait_until(lambda: self.is_safe(region), f"`region check {region}` to succeed")

    def announced_bounds(self, lost: str) -> dict[str, float]:
        """Returns until when each survivor holds all writes of a dead region, and checks it."""
        def ask() -> dict[str, float] | None:
            verdict = self.verdict(lost)
            require(not verdict["safe"], f'false "safe": {lost} is dead, and was called safe')
            bounds: dict[str, float] = verdict.get("complete_until", {})
            return bounds if all(bounds.get(other) for other in self.others(lost)) else None

        bounds = wait_until(ask, f"`region check {lost}` to bound the loss")
        for other in self.others(lost):
            due = self.ledger.owed(
                lambda write: write.region == lost and write.acknowledged_ms <= bounds[other])
            require_held(self.reader(other), due,
                         f"{other} was said to hold the writes of {lost} until {bounds[other]}")
        return {other: bounds[other] for other in self.others(lost)}

    def deciding_region(self) -> str:
        """Unless the topology names one, it is the first that serves."""
        shown = self.run("topology", "show")
        named = re.findall(r"^(?:# )?decided_by: (\S+)$", shown, re.MULTILINE)
        return str(named[0]) if named and named[0] in self.regions else self.regions[0]

    def drain(self, region: str) -> None:
        """Its clients stop once /ready/region tells them to, as behind a load balancer."""
        with ThreadPoolExecutor(1) as pool:
            command = pool.submit(self.run, "region", "drain", region,
                                  "--timeout", str(int(PATIENCE_SECONDS)))
            wait_until(lambda: command.done()
                       or self.system.page(self.nodes(region)[0], "/ready/region") is None,
                       f"/ready/region to send clients away from {region}")
            self.traffic.stop(region)
            command.result()

    def back_up(self, region: str) -> list[Write]:
        """Returns the writes that the backup promises to hold."""
        due = self.ledger.owed(lambda write: write.region == region)
        self.run("backup", f"backups/{region}", "--region", region)
        return due

    def restore(self, region: str, due: Sequence[Write]) -> None:
        """Its gateways must be down, so that only the backup can have brought the writes."""
        self.run("restore", f"backups/{region}")
        # Without its gateways, it shows what it holds only if it is forced to.
        self.run("region", "undrain", "--force", region)
        require_held(self.reader(region), due, f"the backup of {region} was restored")

    def use_file(self, text: str) -> None:
        self._file.write_text(text)

    def write_next(self, *arguments: str) -> str:
        """Runs a `region` command that writes the next topology, and returns that."""
        self.run("region", *arguments, "--out", "next.yaml")
        return (self.system.folder / "next.yaml").read_text()

    def apply(self, text: str) -> None:
        """Requires the text of write_next."""
        epoch = re.findall(r"^epoch: (\d+)$", text, re.MULTILINE)[0]
        self.run("topology", "apply", "next.yaml", "--version", epoch, "--yes")
        self.use_file(text)

    def enter_region(self, region: str, text: str) -> None:
        """Learns the ports of a new region from its topology."""
        for name, port in re.findall(rf"^ +({region}-\S+): {{.*?http: (\d+)", text, re.MULTILINE):
            self.system.processes[name] = Process(region, int(name.rsplit("-", 1)[1]),
                                                  "-gw-" in name, int(port))
        require(len(self.nodes(region)) == self._nodes, f"{region} is not like the others: {text}")
        self.regions.append(region)

    def forget_region(self, region: str) -> None:
        self.traffic.stop(region)
        self.regions.remove(region)

    def await_state(self, region: str, state: str) -> None:
        def has_state() -> bool:
            table = self.try_run("region", "status")[1]
            return re.search(rf"^{region} +{state}\b", table, re.MULTILINE) is not None

        wait_until(has_state, f"`region status` to show {region} as {state}")

    def require_all_held(self, claim: str, regions: Sequence[str]) -> None:
        due = self.ledger.owed()
        for region in regions:
            require_held(self.reader(region), due, claim, PATIENCE_SECONDS)
