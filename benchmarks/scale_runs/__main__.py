"""More data than memory, more nodes than three, and many connections.

  cold      fills two stores with rows of 1 KB, the second ten times as large, and keeps dropping
            their table files from the page cache. For each it tells the rate of random gets, beside
            direct reads of 4 KiB from the same files by 32 threads; the p99 of warm gets while
            others read cold keys at a quarter of that rate, beside the same load of warm ones; the
            CPU and the disk reads of a cold get and put; and what the deciding thread has read.
  restart   fills two stores with rows of 1 KB, the second ten times as large, and kills each node
            under load several times: the time until it serves again, and what it has read by then.
            It also tells the most memory that each node has had, beside its budget.
  size      does both on the same two stores, since filling them takes most of the time.
  expiry    writes values with a TTL of a second as fast as the node takes them, and tells how many
            are erased for each one that is written, once garbage collection has got going. To
            get there sooner, its interval is 3 s instead of 30.
  ycsb      runs YCSB's workloads A, B and C over Redis (ycsb_load.cc) on ten times the budget, in
            turns with a Kvrocks that syncs each write. Both stores are kept cold.
  large-values
            writes random values of 8 KB over Redis, as fast as they are taken, and then all of
            them again: the bytes that each node writes and keeps, and the longest wait.
  small-keys
            writes values of 16 bytes to one node and to Kvrocks: the table files for each key.
  backup    backs a cold store of 16 partitions up, twice, and checks and restores it: the rate,
            and the peak memory of the command.
  catchup   fills one of two regions during a cut, keeps it cold, and heals a link of 100 Mbit/s.
  join      adds a fourth node to three idle ones that are kept cold. The cap is 24 MB/s.
  idle      tells the CPU of an idle node among 30, beside one among 3.
  connections
            opens 5,000 for HTTP and 5,000 for Redis, in clear and with TLS, and asks once on each.

The files of a store are dropped from the page cache before each restart. The bytes read from disk
include those of compactions, and up to 8 MiB/s with which a node verifies its files.

  benchmarks/scale cold
  benchmarks/scale size --rows 2000000      2 GB and 20 GB
  benchmarks/scale catchup --rows 2000000

Needs the ports 7396 and 7601 to 7930, redis-benchmark for expiry, and conda-forge's kvrocks for
ycsb and small-keys. A million rows take 1.2 GB in $TMPDIR on each node.
Exit status: 0 measured, 1 a step has failed, 2 wrong usage.
"""

import argparse
import shutil
import subprocess
import sys
from collections.abc import Callable
from functools import partial
from pathlib import Path

from tests.harness import ROOT
from tests.harness.checks import exit_on_failure

from ..sandboxes import default_binaries
from . import bulk, footprint, large_store, many, ycsb

WITH_ROWS: dict[str, Callable[[Path, int, int], None]] = {
    "cold": partial(large_store.compare_sizes, [large_store.cold_rounds]),
    "restart": partial(large_store.compare_sizes, [large_store.restarts]),
    "size": partial(large_store.compare_sizes, [large_store.cold_rounds, large_store.restarts]),
    "backup": bulk.backup,
    "catchup": bulk.catchup,
    "join": bulk.join,
}
WITHOUT_ROWS: dict[str, Callable[[Path, int], None]] = {
    "expiry": large_store.expiry,
    "idle": many.idle,
    "connections": many.connections,
}
BESIDE_KVROCKS = ("ycsb", "small-keys")
OVER_REDIS = (*BESIDE_KVROCKS, "large-values")


def main() -> None:
    parser = argparse.ArgumentParser(
        prog="benchmarks/scale",
        description=__doc__,
        formatter_class=argparse.RawDescriptionHelpFormatter,
    )
    parser.add_argument("what", choices=(*WITH_ROWS, *WITHOUT_ROWS, *OVER_REDIS))
    parser.add_argument("--bin", default=default_binaries(), type=Path)
    parser.add_argument("--rows", type=int, default=1_000_000, help="of the (smaller) store")
    parser.add_argument("--memory-mb", type=int, default=128, help="each node's budget")
    parser.add_argument("--nodes", type=int, choices=(1, 3), default=1, help="of large-values")
    parser.add_argument("--kvrocks", default="kvrocks", help="default: the one on PATH")
    told = parser.parse_args()
    if subprocess.run([ROOT / "benchmarks/prepare", "scale", told.bin]).returncode != 0:
        raise SystemExit(2)
    binaries = told.bin.resolve()
    for program in ("meridian", "ycsb_load" if told.what in OVER_REDIS else "meridian-bench"):
        if not (binaries / program).is_file():
            parser.error(f"there is no {program} in {told.bin}")
    if told.what in BESIDE_KVROCKS and not shutil.which(told.kvrocks):
        parser.error(f"{told.kvrocks} is not found: put it on PATH, or name it with --kvrocks")
    try:
        if told.what == "ycsb":
            ycsb.ycsb(binaries, told.memory_mb, told.kvrocks)
        elif told.what == "small-keys":
            footprint.small_keys(binaries, told.memory_mb, told.rows, told.kvrocks)
        elif told.what == "large-values":
            footprint.large_values(binaries, told.memory_mb, told.rows, told.nodes)
        elif told.what in WITH_ROWS:
            WITH_ROWS[told.what](binaries, told.memory_mb, told.rows)
        else:
            WITHOUT_ROWS[told.what](binaries, told.memory_mb)
    except subprocess.CalledProcessError as failure:
        sys.exit(f"benchmarks/scale: {failure}\n{failure.stdout}{failure.stderr}")


if __name__ == "__main__":
    with exit_on_failure("benchmarks/scale"):
        main()
