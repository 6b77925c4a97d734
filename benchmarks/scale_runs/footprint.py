"""What large values make a node write, and what small keys take on its disk."""

import json
import re
import subprocess
import time
from pathlib import Path

from redis_cost.systems import KVROCKS_PORTS, kvrocks_server

from .sandbox import HTTP_PORT, REDIS_PORT, figure_of, metric, sandbox, topology_text
from .sandbox import wait_until

LARGE_BYTES = 8000
SMALL_BYTES = 16


def bytes_in(directory: Path, *suffixes: str) -> int:
    return sum(path.stat().st_size for path in directory.rglob("*") if path.suffix in suffixes)


def large_values(binaries: Path, memory_mb: int, rows: int, nodes: int) -> None:
    payload = rows * LARGE_BYTES
    with sandbox(binaries, memory_mb, topology_text(nodes)) as box:
        pids = [box.pid(f"n{number + 1}") for number in range(nodes)]
        ports = range(HTTP_PORT, HTTP_PORT + nodes)
        written = 0
        for name in ("loaded", "overwritten"):
            began = time.monotonic()
            report = box.run("ycsb_load", str(REDIS_PORT), str(rows), "load", str(LARGE_BYTES))
            seconds = time.monotonic() - began
            wait_until(
                lambda: not any(metric("rocksdb_compaction_debt_bytes", port) for port in ports),
                "compactions have ended",
            )
            before, written = written, sum(figure_of(pid, "io", "write_bytes") for pid in pids)
            print(
                f"{payload / 1e9:.1f} GB {name} at {payload / seconds / 1e6:.0f} MB/s; each node "
                f"wrote each byte {(written - before) / nodes / payload:.1f} times, and holds it "
                f"{bytes_in(box.home, '.sst', '.blob') / nodes / payload:.2f} times; the longest "
                f"pipeline took {json.loads(report)['longest_ms']} ms",
                flush=True,
            )


def small_keys(binaries: Path, memory_mb: int, rows: int, kvrocks: str) -> None:
    words = (str(rows), "load", str(SMALL_BYTES))
    with kvrocks_server(kvrocks, KVROCKS_PORTS[0], "rocksdb.write_options.sync no") as pid:
        subprocess.run([binaries / "ycsb_load", str(KVROCKS_PORTS[0]), *words], check=True,
                       capture_output=True)

        def say(*command: str) -> str:
            line = ["redis-cli", "-p", str(KVROCKS_PORTS[0]), *command]
            return subprocess.run(line, check=True, capture_output=True, text=True).stdout

        say("compact")
        wait_until(lambda: re.search("is_compacting:no", say("info")), "Kvrocks has compacted")
        home = Path(Path(f"/proc/{pid}/cmdline").read_text().split("\0")[2]).parent
        theirs = bytes_in(home, ".sst") / rows
    with sandbox(binaries, memory_mb) as box:
        box.run("ycsb_load", str(REDIS_PORT), *words)
        wait_until(lambda: metric("rocksdb_compaction_debt_bytes") == 0, "compactions have ended")
        ours = bytes_in(box.home, ".sst") / rows
    print(
        f"a key takes {ours:.0f} bytes of table files, beside {theirs:.0f} in a compacted Kvrocks, "
        f"which is {ours / theirs:.2f}"
    )
