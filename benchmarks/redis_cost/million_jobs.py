"""Measures the cost of a job in a home, and the size of its disks, over a million jobs."""

import statistics
from typing import NamedTuple, Sequence

from tests.harness.checks import Failure
from tests.harness.resp import encode
from tests.harness.usage import cpu_us
from tests.harness.web import fetch_metrics

from .load import connected, drive
from .queues import push
from .systems import System

STAGES = 10
BACKLOG = 1000  # So many jobs always wait, so pages are made and erased all the time.
CONNECTIONS = 12
JOBS_OF_A_PIPELINE = 25
POP, LINES_OF_A_JOB = encode(b"RPOP", b"jobs"), 3
HTTP_BELOW_REDIS = 30  # The samples place a node's two ports so far apart.
GROWTH_MAX = 1.25


class Stage(NamedTuple):
    """The first three are for a job. All are sums over the nodes."""
    rows: float
    lookups: float
    cpu_us: float
    table_mib: float


def metrics_of(system: System) -> dict[str, float]:
    sums: dict[str, float] = {}
    for port in system.ports:
        for full_name, number in fetch_metrics(port - HTTP_BELOW_REDIS).items():
            name = full_name.removeprefix("meridian_node_")
            sums[name] = sums.get(name, 0) + number
    return sums


def run_stage(system: System, jobs: int) -> Stage:
    before, cpu_before = metrics_of(system), cpu_us(system.pids)
    pipelines = (b"".join(push() + POP for _ in range(JOBS_OF_A_PIPELINE))
                 for _ in range(jobs // JOBS_OF_A_PIPELINE))
    with connected(system.ports, CONNECTIONS) as links:
        drive(links, pipelines, lines=JOBS_OF_A_PIPELINE * LINES_OF_A_JOB)
    cpu, after = cpu_us(system.pids) - cpu_before, metrics_of(system)

    def for_a_job(*names: str) -> float:
        return sum(after[name] - before[name] for name in names) / jobs

    return Stage(for_a_job("rows_applied_total"),
                 for_a_job("rocksdb_cache_hits_total", "rocksdb_cache_misses_total"),
                 cpu / jobs, after["rocksdb_table_bytes"] / 2**20)


def check_level(stages: Sequence[Stage]) -> None:
    """The files rise and fall with RocksDB's compactions, so tests/cost counts their entries."""
    early, late = stages[:STAGES // 2], stages[STAGES // 2:]
    if statistics.mean(s.rows for s in late) > GROWTH_MAX * statistics.mean(s.rows for s in early):
        raise Failure("later jobs write more rows")


def measure(system: System) -> None:
    jobs = 1_000_000 // STAGES
    with connected(system.ports, 1) as links:
        drive(links, (push() for _ in range(BACKLOG)), lines=1)
    print(f"{'jobs':>10}{'rows written':>14}{'block lookups':>15}{'CPU, us':>10}"
          f"{'tables, MiB':>13}")
    stages = []
    for number in range(1, STAGES + 1):
        stages.append(stage := run_stage(system, jobs))
        print(f"{number * jobs:10,}{stage.rows:14.3f}{stage.lookups:15.3f}{stage.cpu_us:10.1f}"
              f"{stage.table_mib:13.1f}", flush=True)
    check_level(stages)
