"""A soak's rounds, each a fault and then a calm time in which it measures, and its report."""

import collections
import csv
import itertools
import random
import signal
import time
from pathlib import Path

from tests.harness.checks import require, wait_until
from tests.harness.layout import nodes_of

from ..homes.regions import HomeRegions
from . import gauges, trend
from .load import NAMESPACES, Load

FAULTS = ("kill a node", "pause a node", "cut off the home", "restart a gateway", "cut a link",
          "kill a region")
FAULT_SECONDS = 8  # This is longer than the home's lease.
SAMPLE_SECONDS = 5
SAMPLES_OF_A_ROUND = 8
# With the least budget, memtables and caches are full soonest.
ENVIRONMENT = {"MERIDIAN_MEMORY": "128M"}


class Soak:
    def __init__(self, folder: Path, binaries: Path, rate: int, seed: int) -> None:
        sandbox = HomeRegions(folder, binaries, 3, 3, "region", NAMESPACES, ENVIRONMENT)
        self._sandbox = sandbox
        self._load = Load([nodes_of(sandbox.processes, region) for region in sandbox.regions],
                          rate, seed, folder / "clients.log")
        self._random = random.Random(seed)
        # A restart would hide a leak, so only the processes of this region are ever ended.
        self._mortal = sandbox.regions[-1]
        self._series: dict[tuple[str, str], list[float]] = collections.defaultdict(list)

    def _suffer(self, fault: str) -> None:
        sandbox, choice = self._sandbox, self._random.choice
        paused = None
        if fault == "kill a node":
            sandbox.end([choice(nodes_of(sandbox.processes, self._mortal)).name], signal.SIGKILL)
        elif fault == "pause a node":
            paused = choice(nodes_of(sandbox.processes, choice(sandbox.regions))).name
            sandbox.run("dev", "pause", paused)
        elif fault == "cut off the home":
            home = sandbox.await_standbys()
            sandbox.cut([way for other in sandbox.others(home)
                         for way in ((home, other), (other, home))])
        elif fault == "restart a gateway":
            sandbox.end([f"{self._mortal}-gw-1"], signal.SIGTERM)
        elif fault == "cut a link":
            source, target = self._random.sample(sandbox.regions, 2)
            sandbox.cut([(source, target)])
        else:
            sandbox.kill(self._mortal)
        time.sleep(FAULT_SECONDS)
        if paused:
            sandbox.run("dev", "resume", paused)
        sandbox.mend()

    def _await_whole(self) -> None:
        self._sandbox.await_standbys()
        before = self._load.commands()
        wait_until(lambda: all(now > then for now, then in zip(self._load.commands(), before)),
                   "every client to be served again")

    def _work(self) -> tuple[float, int]:
        self._sandbox.require_alive()
        cpu = sum(map(gauges.cpu_seconds, self._sandbox.living.values()))
        return cpu, sum(self._load.commands())

    def _sample(self) -> None:
        cpu_before, commands_before = self._work()
        time.sleep(SAMPLE_SECONDS)
        cpu, commands = self._work()
        self._series[gauges.CPU, "all"].append(
            (cpu - cpu_before) * 1e6 / max(1, commands - commands_before))
        for process in self._sandbox.processes:
            readings: dict[str, float] = {}
            if process.region != self._mortal:
                readings |= gauges.memory_of(process, self._sandbox.living[process.name])
            if not process.is_gateway:
                readings |= gauges.disk_of(self._sandbox.disk(process.name))
            for gauge, value in readings.items():
                self._series[gauge, process.name].append(value)

    def _write_samples(self) -> None:
        with (self._sandbox.folder / "samples.csv").open("w", newline="") as file:
            table = csv.writer(file)
            table.writerow(f"{name}: {gauge}" for gauge, name in self._series)
            table.writerows(zip(*self._series.values()))

    def _judge(self) -> None:
        print(f"\n{'levels of the quarters':38}{'2nd':>9}{'3rd':>9}{'4th':>9}")
        rising = []
        for (gauge, name), series in sorted(self._series.items()):
            tolerance = gauges.TOLERANCES[gauge]
            levels = "".join(f"{level:9.1f}" for level in trend.levels(series, tolerance))
            is_rising = trend.keeps_rising(series, tolerance)
            print(f"{gauge:24}{name:14}{levels}{'  RISING' if is_rising else ''}")
            if is_rising:
                rising.append(f"{name} ({gauge})")
        require(not rising, f"these keep rising: {'; '.join(rising)}")

    def run(self, minutes: int) -> None:
        try:
            self._sandbox.start()
            self._load.start()
            self._await_whole()
            began, faults = time.monotonic(), itertools.cycle(FAULTS)
            while time.monotonic() - began < minutes * 60:
                fault = next(faults)
                self._suffer(fault)
                self._await_whole()
                for _ in range(SAMPLES_OF_A_ROUND):
                    self._sample()
                self._write_samples()
                print(f"{(time.monotonic() - began) / 60:6.1f} min  {fault:18} so far "
                      f"{sum(self._load.commands())} commands and {self._load.errors()} errors",
                      flush=True)
        finally:
            self._load.stop()
            self._sandbox.stop()
        self._load.require_every_step()
        self._judge()
