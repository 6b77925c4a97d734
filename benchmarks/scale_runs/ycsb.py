"""YCSB's workloads A, B and C on one node, in turns with one Kvrocks."""

import json
import statistics
from pathlib import Path

from tests.harness.sandbox import Sandbox
from tests.harness.usage import figure_of

from ..sandboxes import measured_sandbox
from ..redis_cost.systems import KVROCKS_PORTS, kvrocks_server
from .stores import (FIRST_NODE, REDIS_PORT, ROUNDS, ROUND_S, await_compactions, budget, kept_cold,
                     shape)

READ_PERCENT = {"A": 50, "B": 95, "C": 100}


def compare(box: Sandbox, rows: int, workload: str) -> None:
    turns: dict[int, list[dict[str, float]]] = {REDIS_PORT: [], KVROCKS_PORTS[0]: []}
    for _ in range(ROUNDS):
        for port, reports in turns.items():
            words = (port, rows, READ_PERCENT[workload], ROUND_S)
            reports.append(json.loads(box.run(*map(str, words), program="ycsb_load")))
    rates, p99s = (
        [statistics.median(report[name] for report in reports) for reports in turns.values()]
        for name in ("rate", "p99_ms")
    )
    print(
        f"{workload}: {rates[0]:,.0f} a second beside {rates[1]:,.0f}, which is "
        f"{rates[0] / rates[1]:.2f}; p99 {p99s[0]:.1f} ms beside {p99s[1]:.1f}",
        flush=True,
    )


def ycsb(binaries: Path, memory_mb: int, kvrocks: str) -> None:
    rows = 10 * (memory_mb << 20) // 1000
    # Its caches and memtables get all of the budget, which also has to hold Meridian's program.
    settings = (
        f"rocksdb.block_cache_size {memory_mb * 3 // 4}\n"
        f"rocksdb.write_buffer_size {memory_mb // 16}\n"
        "rocksdb.max_write_buffer_number 4\n"
        "rocksdb.cache_index_and_filter_blocks yes"
    )
    with (
        measured_sandbox(binaries, shape(), settings=budget(memory_mb)) as box,
        kvrocks_server(kvrocks, KVROCKS_PORTS[0], settings) as theirs,
    ):
        for port in (KVROCKS_PORTS[0], REDIS_PORT):
            box.run(str(port), str(rows), "load", program="ycsb_load")
        await_compactions()
        their_home = Path(Path(f"/proc/{theirs}/cmdline").read_text().split("\0")[2]).parent
        with kept_cold(box.home), kept_cold(their_home):
            for workload in READ_PERCENT:
                compare(box, rows, workload)
        peaks = [figure_of(pid, "status", "VmHWM") >> 10 for pid in (box.pid(FIRST_NODE), theirs)]
    print(f"{rows:,} records; peak memory {peaks[0]} MiB beside {peaks[1]}")
