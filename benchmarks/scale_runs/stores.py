"""The shapes of the stores that are measured, their loads, and their figures."""

import contextlib
import json
import math
import os
import random
import threading
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from tests.harness.checks import wait_until
from tests.harness.layout import Process, topology_text
from tests.harness.sandbox import Sandbox
from tests.harness.usage import figure_of
from tests.harness.web import fetch_json, fetch_metrics

PATIENCE_S = 600
ROUNDS = 3
ROUND_S = 4
HTTP_PORT = 7601
REDIS_PORT = 7901
GATEWAY_PORT = 7651
FIRST_NODE = "r1-1"
PORT_STEP = 100  # This leaves room for 30 nodes.
PAUSE_S = 0.5  # A status page costs the node some milliseconds.


def shape(nodes: int = 1, regions: int = 1, partitions: int = 16) -> str:
    """Returns a topology of the regions r1, r2 and so on, whose nodes have consecutive ports."""
    processes = []
    for at in range(regions):
        processes += [Process(f"r{at + 1}", n + 1, False, HTTP_PORT + at * nodes + n, PORT_STEP)
                      for n in range(nodes)]
        if regions > 1:
            processes.append(Process(f"r{at + 1}", 1, True, GATEWAY_PORT + at, PORT_STEP))
    return topology_text("scale", None, processes, {"default": "policy: lww"},
                         settings=[f"partitions: {partitions}"])


def budget(memory_mb: int) -> dict[str, str]:
    return {"MERIDIAN_MEMORY": f"{memory_mb}M"}


def bench_options(rows: int) -> list[str]:
    return ["-n", "default", "--keys", str(rows), "--value-bytes", "1000"]


def measure(box: Sandbox, rows: int, *words: str) -> dict[str, Any]:
    """Returns the report of a load with keys that no load before it has drawn."""
    seed = str(random.randrange(1, 1 << 30))
    report = box.run(*bench_options(rows), *words, "--no-fill", "--json", "--seed", seed,
                     "--seconds", str(ROUND_S), program="meridian-bench")
    return dict(json.loads(report))


def fill(box: Sandbox, rows: int) -> None:
    box.run(*bench_options(rows), "-o", "get", "--in-flight", "128", "--seconds", "1",
            program="meridian-bench")


def figure(box: Sandbox, file: str, name: str) -> int:
    return figure_of(box.pid(FIRST_NODE), file, name)


def status(port: int = HTTP_PORT) -> dict[str, Any]:
    """Returns /status, or nothing while the process does not answer."""
    try:
        return dict(fetch_json(port, "/status", seconds=PATIENCE_S))
    except OSError:
        return {}


def metric(name: str, port: int = HTTP_PORT) -> float:
    """Returns the first series of that name, or NaN if this build has none."""
    return next((value for series, value in fetch_metrics(port, PATIENCE_S).items()
                 if series.startswith(f"meridian_node_{name}")), math.nan)


def await_compactions(nodes: int = 1) -> None:
    ports = range(HTTP_PORT, HTTP_PORT + nodes)
    wait_until(lambda: not any(metric("rocksdb_compaction_debt_bytes", port) for port in ports),
               "compactions to end", PATIENCE_S, PAUSE_S)


def drop_from_cache(directory: Path) -> None:
    for path in filter(Path.is_file, directory.rglob("*")):
        with contextlib.suppress(FileNotFoundError), path.open("rb") as file:
            os.fsync(file.fileno())
            os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)


@contextlib.contextmanager
def kept_cold(directory: Path) -> Iterator[None]:
    """Drops the table files under the directory from the page cache, ten times a second."""
    stop = threading.Event()

    def drop() -> None:
        while not stop.wait(0.1):
            for folder, _, names in os.walk(directory):
                for path in (Path(folder, name) for name in names if name.endswith(".sst")):
                    with contextlib.suppress(FileNotFoundError), path.open("rb") as file:
                        os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)

    os.sync()
    with ThreadPoolExecutor(1) as pool:
        dropping = pool.submit(drop)
        try:
            yield
        finally:
            stop.set()
            dropping.result()
