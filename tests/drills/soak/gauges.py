"""Reads what the processes of a sandbox use, and says how much of a rise in each is noise."""

import contextlib
import os
from pathlib import Path

from tests.harness.checks import require
from tests.harness.layout import Process
from tests.harness.usage import figure_of
from tests.harness.web import fetch_metrics

from .trend import Tolerance

MIB = 1 << 20
MEMORY, DISK, WAL = "memory, MiB", "disk, MiB", "write-ahead log, MiB"
FILES, CPU = "open files", "CPU for a command, us"
TOLERANCES = {
    MEMORY: Tolerance(share=0.05, amount=1, quantile=0.1),
    DISK: Tolerance(share=0.05, amount=2, quantile=0.1),
    # It grows until a memtable is full, which at a low rate takes longer than a quarter.
    WAL: Tolerance(share=0.05, amount=16, quantile=0.1),
    FILES: Tolerance(share=0.05, amount=10, quantile=0.1),
    CPU: Tolerance(share=0.1, amount=0, quantile=0.5),
}
CACHES = ("meridian_node_rocksdb_cache_bytes", "meridian_node_rocksdb_memtable_bytes")


def cpu_seconds(pid: int) -> float:
    user, system = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[11:13]
    return (int(user) + int(system)) / os.sysconf("SC_CLK_TCK")


def memory_of(process: Process, pid: int) -> dict[str, float]:
    """RocksDB's caches are left out: they fill slowly, and they shrink to make room for a leak."""
    used = sum(figure_of(pid, "status", name) * 1024.0 for name in ("RssAnon", "VmSwap"))
    if not process.is_gateway:
        metrics = fetch_metrics(process.http_port, 60)
        for name in CACHES:
            require(name in metrics, f"/metrics has no {name}")
            used -= metrics[name]
    return {MEMORY: used / MIB, FILES: len(os.listdir(f"/proc/{pid}/fd"))}


def disk_of(folder: Path) -> dict[str, float]:
    sizes = {DISK: 0.0, WAL: 0.0}
    for file in folder.rglob("*"):
        with contextlib.suppress(FileNotFoundError):  # A compaction has just removed it.
            sizes[WAL if file.suffix == ".log" else DISK] += file.stat().st_size / MIB
    return sizes
