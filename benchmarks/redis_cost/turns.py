"""Measures two systems in turns, and prints the ratios of their costs."""

import statistics
import time
from typing import Iterator, NamedTuple, Sequence

from tests.harness.usage import cpu_us

from .systems import System
from .workloads import Workload


class Turn(NamedTuple):
    """What one command cost on average: CPU of all servers, and time on the clock."""
    cpu_us: float
    wall_us: float


def requests_for(workload: Workload, seconds: float) -> Iterator[bytes]:
    until = time.monotonic() + seconds
    yield workload.request()
    while time.monotonic() < until:
        yield workload.request()


def turn(system: System, workload: Workload, seconds: float) -> Turn:
    with system.driver(system.ports, workload.connections) as drive:
        cpu_before, began = cpu_us(system.pids), time.monotonic()
        commands = workload.commands * drive(requests_for(workload, seconds), workload.lines)
        wall_us = (time.monotonic() - began) * 1e6
        # Kvrocks answers before its replicas have a write, and their work counts too.
        system.catch_up()
        return Turn((cpu_us(system.pids) - cpu_before) / commands, wall_us / commands)


def measured(systems: Sequence[System], workload: Workload, turns: int,
             seconds: float) -> list[list[Turn]]:
    """Returns each system's turns, after one that warms it up. They alternate in going first."""
    for system in systems:
        with system.driver(system.ports, workload.connections) as drive:
            drive(workload.fill(), 1)
        turn(system, workload, seconds / 2)
    results: list[list[Turn]] = [[] for _ in systems]
    for number in range(turns):
        for system, result in list(zip(systems, results))[::-1 if number % 2 else 1]:
            result.append(turn(system, workload, seconds))
    return results


def median(turns: Sequence[Turn]) -> Turn:
    return Turn(statistics.median(each.cpu_us for each in turns),
                statistics.median(each.wall_us for each in turns))


def compare(ours: System, theirs: System, workloads: dict[str, Workload], turns: int,
            seconds: float) -> None:
    print(f"Medians of {turns} turns of {seconds:g} s. CPU is that of all servers for a command.")
    print(f"{'':26}{'CPU, us':>20}{'ratio of CPU':>22}{'commands a second':>22}")
    print(f"{'':26}{ours.name:>10}{theirs.name:>10}{'median':>8}{'range':>14}"
          f"{ours.name:>12}{theirs.name:>10}", flush=True)
    medians = {}
    for name, workload in workloads.items():
        results = measured((ours, theirs), workload, turns, seconds)
        ratios = [a.cpu_us / b.cpu_us for a, b in zip(*results)]
        a, b = medians[name] = [median(result) for result in results]
        spread = f"{min(ratios):.2f}-{max(ratios):.2f}"
        print(f"{workload.title:26}{a.cpu_us:10.1f}{b.cpu_us:10.1f}{statistics.median(ratios):8.2f}"
              f"{spread:>14}{1e6 / a.wall_us:12,.0f}{1e6 / b.wall_us:10,.0f}", flush=True)
    if "multi" in medians and "pipeline" in medians:
        for system, multi, pipeline in zip((ours, theirs), medians["multi"], medians["pipeline"]):
            print(f"{system.name}: the MULTI takes {multi.wall_us / pipeline.wall_us:.2f} times",
                  "as long as the pipeline, and",
                  f"{multi.cpu_us / pipeline.cpu_us:.2f} times the CPU")
