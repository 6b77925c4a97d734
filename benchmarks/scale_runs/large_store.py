"""One node with more data than memory: cold reads, restarts and expiry."""

import math
import mmap
import os
import random
import signal
import statistics
import time
from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from tests.harness.checks import poll, wait_until
from tests.harness.sandbox import Sandbox
from tests.harness.servers import running

from ..sandboxes import measured_sandbox
from .stores import (FIRST_NODE, PATIENCE_S, REDIS_PORT, ROUNDS, ROUND_S, bench_options, budget,
                     drop_from_cache, figure, fill, kept_cold, measure, metric, shape, status)

RESTARTS = 5
READERS = 32
BLOCK = 4096
WARM_KEYS = 1000

Figures = dict[str, float]
Measurement = Callable[[Sandbox, int], list[Figures]]


def disk_reads_per_second(node: Sandbox) -> float:
    files = [os.open(path, os.O_RDONLY | os.O_DIRECT) for path in node.home.rglob("*.sst")]
    blocks = [max(1, os.fstat(file).st_size // BLOCK) for file in files]
    end = time.monotonic() + ROUND_S

    def read(_: int) -> int:
        buffer = mmap.mmap(-1, BLOCK)
        reads = 0
        while time.monotonic() < end:
            for place in random.choices(range(len(files)), blocks, k=16):
                os.preadv(files[place], [buffer], BLOCK * random.randrange(blocks[place]))
                reads += 1
        return reads

    with ThreadPoolExecutor(READERS) as pool:
        total = sum(pool.map(read, range(READERS)))
    for file in files:
        os.close(file)
    return total / ROUND_S


def warm_p99_us(node: Sandbox, other_keys: int, other_rate: float) -> float:
    with ThreadPoolExecutor(1) as pool:
        rate = str(round(other_rate))
        other = pool.submit(measure, node, other_keys, "-o", "get", "--rate", rate)
        warm = measure(node, WARM_KEYS, "-o", "get", "--rate", "1000")
        other.result()
    return float(warm["get"]["p99_us"])


def measure_with_reads(node: Sandbox, rows: int, operation: str) -> tuple[dict[str, Any], float]:
    """Returns the report, and the bytes that the node read from its disk for each request."""
    before = figure(node, "io", "read_bytes")
    report = measure(node, rows, "-o", operation)
    return report, (figure(node, "io", "read_bytes") - before) / report["ended"]


def cold_round(node: Sandbox, rows: int) -> Figures:
    disk = disk_reads_per_second(node)
    gets, bytes_read = measure_with_reads(node, rows, "get")
    rate = gets["ended"] / gets["seconds"]
    beside_cold = warm_p99_us(node, rows, rate / 4)
    beside_warm = warm_p99_us(node, WARM_KEYS, rate / 4)
    return {
        "disk reads a second": disk,
        "cold gets a second": rate,
        "their ratio": rate / disk,
        "p99 of warm gets beside cold ones, us": beside_cold,
        "beside warm ones, us": beside_warm,
        "the ratio of those": beside_cold / beside_warm,
        "CPU of a cold get, us": gets["cpu_us_per_op_total"],
        "bytes read from disk for a cold get": bytes_read,
    }


def cold_rounds(node: Sandbox, rows: int) -> list[Figures]:
    poll(lambda: not metric("rocksdb_compaction_debt_bytes") > 0, math.inf, pause=1)
    blocking = metric("rocksdb_blocking_read_bytes_total")
    with kept_cold(node.home):
        rounds = [cold_round(node, rows) for _ in range(ROUNDS)]
        for figures in rounds:
            puts, bytes_read = measure_with_reads(node, rows, "put")
            figures["CPU of a cold put, us"] = puts["cpu_us_per_op_total"]
            figures["bytes read from disk for a cold put"] = bytes_read
    blocking = metric("rocksdb_blocking_read_bytes_total") - blocking
    totals = {
        "bytes read by the deciding thread": blocking,
        "peak memory since the first start, MiB": figure(node, "status", "VmHWM") / 1024,
    }
    return [figures | totals for figures in rounds]


def restart_under_load(node: Sandbox, rows: int) -> Figures:
    # A start within a minute of the last one waits for the clock's next second, at any size.
    time.sleep(55)
    load = [str(node.binaries / "meridian-bench"), *bench_options(rows)]
    load += ["-o", "mix", "--no-fill", "--rate", "4000", "--seconds", "60"]
    with running(load, node.folder, node.environment):
        time.sleep(12)  # This is longer than the time between two checkpoints.
        peak_mb = figure(node, "status", "VmHWM") / 1024
        os.kill(node.pid(FIRST_NODE), signal.SIGKILL)
    time.sleep(0.5)
    drop_from_cache(node.home)
    began = time.monotonic()
    with running([node.binaries / "meridian", "dev", "up"], node.folder, node.environment) as up:
        wait_until(lambda: status().get("ready"), "the node to start again", PATIENCE_S, 0.01)
        cost = {
            "seconds until it serves again": time.monotonic() - began,
            "MB read by then": figure(node, "io", "rchar") / 1e6,
            "peak memory before the kill, MiB": peak_mb,
        }
        up.wait()
    return cost


def restarts(node: Sandbox, rows: int) -> list[Figures]:
    return [restart_under_load(node, rows) for _ in range(RESTARTS)]


def compare_sizes(
    measurements: Sequence[Measurement], binaries: Path, memory_mb: int, rows: int
) -> None:
    """Fills a store, and then one ten times as large. The measurements share each filling."""
    smaller: Figures = {}
    for size in (rows, 10 * rows):
        with measured_sandbox(binaries, shape(), settings=budget(memory_mb)) as node:
            fill(node, size)
            print(f"{size:,} rows, with a budget of {memory_mb} MiB (medians and ranges):")
            medians: Figures = {}
            for measurement in measurements:
                medians |= report_medians(measurement(node, size), smaller)
        smaller = medians


def report_medians(rounds: list[Figures], smaller: Figures) -> Figures:
    medians = {name: statistics.median(each[name] for each in rounds) for name in rounds[0]}
    for name, median in medians.items():
        values = [each[name] for each in rounds]
        line = f"  {name}: {median:,.2f} ({min(values):,.2f} to {max(values):,.2f})"
        if smaller.get(name):
            line += f", {median / smaller[name]:.2f} times that of the smaller store"
        print(line, flush=True)
    return medians


def expiry(binaries: Path, memory_mb: int) -> None:
    words = f"redis-benchmark -p {REDIS_PORT} -c 16 -P 32 -n 2000000000 -r 2000000000"
    words += " set k__rand_int__ v"
    settings = budget(memory_mb) | {"MERIDIAN_CUT_SECONDS": "3"}
    with (measured_sandbox(binaries, shape(), settings=settings) as node,
          running([*words.split(), "px", "1000"], node.folder)):
        counts = []
        for seconds in (45, 60):  # Both are several rounds of garbage collection.
            time.sleep(seconds)
            now = status()
            counts.append((now["mutations_seen"], now["deleted"]["collected"]))
    written, erased = (after - before for before, after in zip(*counts, strict=True))
    print(
        f"{written / 60:,.0f} writes and {erased / 60:,.0f} erasures a second: "
        f"{erased / written:.2f} for each write"
    )
