"""What large values make a node write, and what small keys take on its disk."""

import json
import subprocess
import time
from pathlib import Path

from tests.harness.checks import wait_until
from tests.harness.resp import Connection
from tests.harness.usage import figure_of

from ..sandboxes import measured_sandbox
from ..redis_cost.systems import KVROCKS_PORTS, kvrocks_server
from .stores import PATIENCE_S, PAUSE_S, REDIS_PORT, await_compactions, budget, shape

LARGE_BYTES = 8000
SMALL_BYTES = 16


def bytes_in(directory: Path, *suffixes: str) -> int:
    return sum(path.stat().st_size for path in directory.rglob("*") if path.suffix in suffixes)


def large_values(binaries: Path, memory_mb: int, rows: int, nodes: int) -> None:
    payload = rows * LARGE_BYTES
    with measured_sandbox(binaries, shape(nodes), settings=budget(memory_mb)) as box:
        pids = box.pids("r1-*").values()
        written = 0
        for name in ("loaded", "overwritten"):
            began = time.monotonic()
            report = box.run(str(REDIS_PORT), str(rows), "load", str(LARGE_BYTES),
                             program="ycsb_load")
            seconds = time.monotonic() - began
            await_compactions(nodes)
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
        with Connection.to_port(KVROCKS_PORTS[0], seconds=PATIENCE_S) as server:
            server("COMPACT")
            wait_until(lambda: b"is_compacting:no" in server("INFO"), "Kvrocks to compact",
                       PATIENCE_S, PAUSE_S)
        home = Path(Path(f"/proc/{pid}/cmdline").read_text().split("\0")[2]).parent
        theirs = bytes_in(home, ".sst") / rows
    with measured_sandbox(binaries, shape(), settings=budget(memory_mb)) as box:
        box.run(str(REDIS_PORT), *words, program="ycsb_load")
        await_compactions()
        ours = bytes_in(box.home, ".sst") / rows
    print(
        f"a key takes {ours:.0f} bytes of table files, beside {theirs:.0f} in a compacted Kvrocks, "
        f"which is {ours / theirs:.2f}"
    )
