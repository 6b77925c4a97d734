"""One node with more data than memory: cold reads, restarts and expiry."""

import mmap
import os
import random
import signal
import statistics
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from .sandbox import PATIENCE_S, REDIS_PORT, ROUND_S, ROUNDS
from .sandbox import Sandbox, kept_cold, metric, running, sandbox, status

RESTARTS = 5
READERS = 32
BLOCK = 4096
WARM_KEYS = 1000


def disk_reads_per_second(node: Sandbox) -> float:
    files = [os.open(path, os.O_RDONLY | os.O_DIRECT) for path in node.tables()]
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
        other = pool.submit(node.measure, other_keys, "-o", "get", "--rate", str(round(other_rate)))
        warm = node.measure(WARM_KEYS, "-o", "get", "--rate", "1000")
        other.result()
    return float(warm["get"]["p99_us"])


def cold_round(node: Sandbox, rows: int) -> dict[str, float]:
    disk = disk_reads_per_second(node)
    gets = node.measure(rows, "-o", "get")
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
    }


def cold(binaries: Path, memory_mb: int, rows: int) -> None:
    for size in (rows, 10 * rows):
        with sandbox(binaries, memory_mb) as node:
            node.fill(size)
            while metric("rocksdb_compaction_debt_bytes") > 0:
                time.sleep(1)
            blocking = metric("rocksdb_blocking_read_bytes_total")
            with kept_cold(node.home):
                rounds = [cold_round(node, size) for _ in range(ROUNDS)]
                for figures in rounds:
                    puts = node.measure(size, "-o", "put")
                    figures["CPU of a cold put, us"] = puts["cpu_us_per_op_total"]
            blocking = metric("rocksdb_blocking_read_bytes_total") - blocking
            peak = node.figure("status", "VmHWM") / (memory_mb << 10)
        print(f"{size:,} rows, medians of {ROUNDS}:")
        for name in rounds[0]:
            values = sorted(figures[name] for figures in rounds)
            middle = statistics.median(values)
            print(f"  {name}: {middle:,.2f} ({values[0]:,.2f} to {values[-1]:,.2f})")
        print(f"  read by the deciding thread: {blocking:,.0f} bytes")
        print(f"  peak memory: {peak:.2f} times the budget", flush=True)


def restart_under_load(node: Sandbox, rows: int) -> tuple[float, int, int]:
    """Returns the seconds and the bytes that a start took, and the peak memory before the kill."""
    load = [str(node.binaries / "meridian-bench"), *node.bench(rows)]
    with running([*load, "-o", "mix", "--no-fill", "--rate", "4000", "--seconds", "60"], node):
        time.sleep(12)  # This is longer than the time between two checkpoints.
        peak_bytes = node.figure("status", "VmHWM") * 1024
        os.kill(node.pid(), signal.SIGKILL)
    time.sleep(0.5)
    node.drop_files_from_cache()
    began = time.monotonic()
    with running([str(node.binaries / "meridian"), "dev", "up"], node) as up:
        while not status().get("ready"):
            if time.monotonic() - began > PATIENCE_S:
                sys.exit("benchmarks/scale: the node did not start again")
            time.sleep(0.01)
        cost = time.monotonic() - began, node.figure("io", "rchar"), peak_bytes
        up.wait()
    return cost


def restart(binaries: Path, memory_mb: int, rows: int) -> None:
    medians = []
    for size in (rows, 10 * rows):
        with sandbox(binaries, memory_mb) as node:
            node.fill(size)
            costs = [restart_under_load(node, size) for _ in range(RESTARTS)]
        seconds, read, peaks = zip(*costs, strict=True)
        medians.append(statistics.median(seconds))
        print(
            f"{size:,} rows: a start takes {medians[-1]:.2f} s ({min(seconds):.2f} to "
            f"{max(seconds):.2f}) and reads {statistics.median(read) / 1e6:.0f} MB; "
            f"peak memory {max(peaks) / (memory_mb << 20):.2f} times the budget",
            flush=True,
        )
    print(f"ten times the rows take {medians[1] / medians[0]:.2f} times as long")


def expiry(binaries: Path, memory_mb: int) -> None:
    words = f"redis-benchmark -p {REDIS_PORT} -c 16 -P 32 -n 2000000000 -r 2000000000"
    words += " set k__rand_int__ v"
    os.environ["MERIDIAN_CUT_SECONDS"] = "3"
    with sandbox(binaries, memory_mb) as node, running([*words.split(), "px", "1000"], node):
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
