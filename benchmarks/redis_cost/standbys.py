"""Measures what `survives: region` costs a write, beside other homes of the same system."""

import re
import statistics
import time
from pathlib import Path
from typing import Callable, Sequence

from tests.harness.checks import Failure, poll
from tests.harness.programs import raise_file_limit
from tests.harness.resp import encode
from tests.harness.sandbox import Sandbox, all_follow

from ..sandboxes import measured_sandbox
from . import systems
from .load import PATIENCE_S, connected, drive
from .turns import requests_for
from .workloads import Workload, put

SAMPLE = systems.TOPOLOGY.with_name("three-regions-standbys.yaml")
ROUND_TRIP_MS = 80  # It is that of the sandbox's emulated WAN.
SLACK_MS = 10
LEAST_SHARE = 0.5
EVERYWHERE = "replicas: {us-east: 3, eu-west: 3, ap-south: 3}"
# Each home has the database of its place here.
HOMES = {"region": f"{EVERYWHERE}, survives: region", "node": f"{EVERYWHERE}, survives: node",
         "alone": "replicas: {us-east: 3}"}
SET = Workload("SET", put)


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


def select(name: str) -> bytes:
    return encode(b"SELECT", b"%d" % list(HOMES).index(name))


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


def rate(ports: Sequence[int], name: str, clients: int, seconds: float) -> float:
    with connected(ports, clients) as links:
        drive(links, iter([select(name)] * clients), lines=1)
        began = time.monotonic()
        return drive(links, requests_for(SET, seconds), lines=1) / (time.monotonic() - began)


def in_turns(box: Sandbox, names: Sequence[str], turns: int,
             turn: Callable[[str], float]) -> dict[str, list[float]]:
    """The first round only warms up. No turn begins while a standby is catching up."""
    results: dict[str, list[float]] = {name: [] for name in names}
    for number in range(turns + 1):
        for name in names[::-1 if number % 2 else 1]:
            await_standbys(box)
            results[name].append(turn(name))
    return {name: figures[1:] for name, figures in results.items()}


def shown(figures: Sequence[float], form: str) -> str:
    return (f"{statistics.median(figures):{form}} "
            f"({min(figures):{form}} to {max(figures):{form}})")


def measure(bin_dir: Path, nodes: int, clients: int, turns: int, seconds: float) -> bool:
    """Returns whether both goals are met."""
    raise_file_limit()
    topology = topology_with(HOMES, nodes)
    ports = systems.redis_ports(topology)[:nodes]
    print(f"Medians and ranges of {turns} turns of {seconds:g} s, with clients in the home region.")
    with measured_sandbox(bin_dir, topology) as box:
        box.await_newest_format(PATIENCE_S)
        times = in_turns(box, list(HOMES), turns, lambda name: median_ms(ports, name, seconds))
        for name, figures in times.items():
            print(f"one SET, {name}: {shown(figures, '.1f')} ms")
        allowed = ROUND_TRIP_MS + 2 * statistics.median(times["alone"]) + SLACK_MS
        is_quick = statistics.median(times["region"]) <= allowed
        print(f"goal for region: the round trip, twice alone and {SLACK_MS} ms, or "
              f"{allowed:.1f} ms: {'met' if is_quick else 'MISSED'}", flush=True)
        rates = in_turns(box, list(HOMES), turns,
                         lambda name: rate(ports, name, clients, seconds))
    for name, figures in rates.items():
        print(f"{clients:,} clients, {name}: {shown(figures, ',.0f')} SETs a second")
    shares = [a / b for a, b in zip(rates["region"], rates["node"])]
    is_enough = statistics.median(shares) >= LEAST_SHARE
    print(f"region reaches {shown(shares, '.2f')} of node; goal {LEAST_SHARE}: "
          f"{'met' if is_enough else 'MISSED'}")
    return is_quick and is_enough
