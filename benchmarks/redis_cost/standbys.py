"""Measures what standbys cost a write, beside other homes and merged data of the same system."""

import json
import re
import statistics
import time
from pathlib import Path
from typing import Callable, Sequence, TypeVar

from tests.harness.checks import Failure, poll, wait_until
from tests.harness.programs import raise_file_limit
from tests.harness.resp import encode
from tests.harness.sandbox import Sandbox, all_follow
from tests.harness.usage import cpu_us

from ..sandboxes import measured_sandbox
from . import systems
from .load import PATIENCE_S, connected, drive
from .turns import Turn, requests_for
from .workloads import Workload, put

SAMPLE = systems.TOPOLOGY.with_name("three-regions-standbys.yaml")
ROUND_TRIP_MS = 80  # It is that of the sandbox's emulated WAN.
SLACK_MS = 10
LEAST_SHARE = 0.5
MOST_CPU_OF_MERGED = 1.2
REGIONS = ("us-east", "eu-west", "ap-south")
EVERYWHERE = "replicas: {us-east: 3, eu-west: 3, ap-south: 3}"
# Each home has the database of its place here.
HOMES = {"region": f"{EVERYWHERE}, survives: region", "node": f"{EVERYWHERE}, survives: node",
         "alone": "replicas: {us-east: 3}"}
DATABASES = [*HOMES, "merged"]  # The last is the sample's namespace `packages`.
SET = Workload("SET", put)
Figure = TypeVar("Figure")


def topology_with(homes: dict[str, str], nodes: int) -> str:
    placements = "".join(f"  {name}: {{id: {2 + at}, home: us-east, {settings}}}\n"
                         for at, (name, settings) in enumerate(homes.items()))
    namespaces = "".join(f"  {name}: {{id: {100 + at}, placement: {name}, database: {at}}}\n"
                         for at, name in enumerate(homes))
    text = re.sub(r"  queues: .*\n", placements, SAMPLE.read_text())
    return systems.with_nodes(re.sub(r"  db: .*\n", namespaces, text), nodes)


def await_standbys(box: Sandbox) -> None:
    if not poll(lambda: all(all_follow(box.home_status(name)) for name in ("region", "node")),
                PATIENCE_S):
        raise Failure(f"not all standbys follow:\n{box.try_run('home', 'status').stdout}")


def await_copies(box: Sandbox) -> None:
    def has_no_lag() -> bool:
        pairs = json.loads(box.run("lag", "--json", ok=(0, 1)))["lag"]
        return not any(pair["unknown"] or pair["mutations"] for pair in pairs)

    await_standbys(box)
    wait_until(has_no_lag, "the regions to have no lag", PATIENCE_S)


def select(name: str) -> bytes:
    return encode(b"SELECT", b"%d" % DATABASES.index(name))


def median_ms(ports: Sequence[int], name: str, seconds: float) -> float:
    """One write is under way at a time. They go to the nodes in turn."""
    times: list[float] = []
    with connected(ports, len(ports)) as links:
        drive(links, iter([select(name)] * len(links)), lines=1)
        for request in requests_for(SET, seconds):
            began = time.monotonic()
            drive([links[len(times) % len(links)]], iter([request]), lines=1)
            times.append((time.monotonic() - began) * 1e3)
    return statistics.median(times)


def loaded(box: Sandbox, ports: Sequence[int], name: str, clients: int, seconds: float) -> Turn:
    """The CPU is that of all nodes and gateways, until every region has the writes."""
    pids = [pid for region in REGIONS for pid in box.pids(f"{region}-*").values()]
    with connected(ports, clients) as links:
        drive(links, iter([select(name)] * clients), lines=1)
        cpu_before, began = cpu_us(pids), time.monotonic()
        writes = drive(links, requests_for(SET, seconds), lines=1)
        wall_us = (time.monotonic() - began) * 1e6
        await_copies(box)
        return Turn((cpu_us(pids) - cpu_before) / writes, wall_us / writes)


def in_turns(box: Sandbox, names: Sequence[str], turns: int,
             turn: Callable[[str], Figure]) -> dict[str, list[Figure]]:
    """The first round only warms up. No turn begins while a standby is catching up."""
    results: dict[str, list[Figure]] = {name: [] for name in names}
    for number in range(turns + 1):
        for name in names[::-1 if number % 2 else 1]:
            await_standbys(box)
            results[name].append(turn(name))
    return {name: figures[1:] for name, figures in results.items()}


def shown(figures: Sequence[float], form: str) -> str:
    return (f"{statistics.median(figures):{form}} "
            f"({min(figures):{form}} to {max(figures):{form}})")


def measure(bin_dir: Path, nodes: int, clients: int, turns: int, seconds: float) -> bool:
    """Returns whether all goals are met."""
    raise_file_limit()
    topology = topology_with(HOMES, nodes)
    ports = systems.redis_ports(topology)[:nodes]
    print(f"Medians and ranges of {turns} turns of {seconds:g} s, with clients in the home region.")
    with measured_sandbox(bin_dir, topology) as box:
        box.await_newest_format(PATIENCE_S)
        times = in_turns(box, DATABASES, turns, lambda name: median_ms(ports, name, seconds))
        for name, figures in times.items():
            print(f"one SET, {name}: {shown(figures, '.1f')} ms")
        allowed = ROUND_TRIP_MS + 2 * statistics.median(times["alone"]) + SLACK_MS
        is_quick = statistics.median(times["region"]) <= allowed
        print(f"goal for region: the round trip, twice alone and {SLACK_MS} ms, or "
              f"{allowed:.1f} ms: {'met' if is_quick else 'MISSED'}", flush=True)
        loads = in_turns(box, DATABASES, turns,
                         lambda name: loaded(box, ports, name, clients, seconds))
    rates = {name: [1e6 / turn.wall_us for turn in own] for name, own in loads.items()}
    for name, figures in rates.items():
        print(f"{clients:,} clients, {name}: {shown(figures, ',.0f')} SETs a second, "
              f"{shown([turn.cpu_us for turn in loads[name]], '.0f')} us of CPU each")
    is_cheap = True
    for name in ("region", "node"):
        ratios = [a.cpu_us / b.cpu_us for a, b in zip(loads[name], loads["merged"])]
        is_met = statistics.median(ratios) <= MOST_CPU_OF_MERGED
        is_cheap = is_cheap and is_met
        print(f"{name} takes {shown(ratios, '.2f')} of the CPU of merged; "
              f"goal {MOST_CPU_OF_MERGED}: {'met' if is_met else 'MISSED'}")
    shares = [a / b for a, b in zip(rates["region"], rates["node"])]
    is_enough = statistics.median(shares) >= LEAST_SHARE
    print(f"region reaches {shown(shares, '.2f')} of node; goal {LEAST_SHARE}: "
          f"{'met' if is_enough else 'MISSED'}")
    return is_quick and is_cheap and is_enough
