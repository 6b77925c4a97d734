"""Whether disks get back what was overwritten, deleted or has expired: one region of three nodes.

    benchmarks/collection churn      1,000,000 puts on 1,000 keys, which are then deleted; seven minutes
    benchmarks/collection expiry     500,000 sessions of 60 s, written within ten minutes

churn: five minutes later, after a compaction, no node's SST files may have more than 1 MB. expiry: no
read may show a session later than 60 s after its put was answered, and the number that a node has not
erased must stay level.

Needs the ports of config/topologies/one-region.yaml, and churn Debian's rocksdb-tools. Exit status: 0
within the limits; 1 not; 2 wrong usage.
"""

import argparse
import os
import subprocess
import sys
import time
from pathlib import Path

from tests.harness import ROOT
from tests.harness.checks import exit_on_failure
from tests.harness.layout import sample_topology
from tests.harness.sandbox import temporary_sandbox
from tests.harness.web import fetch_json

PORT = 7601
TTL_S = 60


def batch(op, keys, **more):
    """The status of the operation on each key."""
    operations = [{"op": op, "key": key, **more} for key in keys]
    return [one["status"] for one in fetch_json(PORT, "/ns/packages/batch", {"operations": operations})["results"]]


def write(op, keys, **more):
    while keys:
        keys = [key for key, status in zip(keys, batch(op, keys, **more)) if status != 200]


def sst_bytes(node):
    return sum(file.stat().st_size for file in node.rglob("*.sst"))


def compact(node):
    """Returns the number of rows in each column."""
    rows = {}
    ldb = ["ldb", f"--db={next(node.rglob('CURRENT')).parent}", "--try_load_options=false"]
    listed = subprocess.run([*ldb, "list_column_families"], capture_output=True, text=True, check=True)
    for column in listed.stdout.split("{")[1].split("}")[0].split(", "):
        subprocess.run([*ldb, f"--column_family={column}", "compact"], capture_output=True, check=True)
        rows[column] = subprocess.check_output([*ldb, f"--column_family={column}", "scan", "--hex"]).count(b"\n")
    return rows


def churn(box, nodes):
    keys = [f"key-{i}" for i in range(1000)]
    for _ in range(1000):
        write("put", keys, value=os.urandom(50).hex())
    write("delete", keys)
    time.sleep(300)
    box.run("dev", "down")
    for node in nodes:
        rows = compact(node)
        print(f"{node.name}: {sst_bytes(node):,} bytes of SST files; rows: {rows}")
    return all(sst_bytes(node) <= 1_000_000 for node in nodes)


def expiry(_, nodes):
    begun, answered, reads, shown, kept = time.time(), [], 0, 0, []
    for second in range(1, 601):
        keys = [f"session-{second}-{i}" for i in range(834)]
        write("put", keys, value=os.urandom(50).hex(), expires_in=TTL_S)
        answered.append((time.time(), keys[::20]))
        while answered[0][0] + TTL_S <= time.time():
            statuses = batch("get", answered.pop(0)[1])
            reads, shown = reads + len(statuses), shown + statuses.count(200)
        if second % 60 == 0:
            kept.append(second * len(keys) - fetch_json(PORT, "/status")["deleted"]["collected"])
            print(f"minute {second // 60}: {kept[-1]:,} rows, {sst_bytes(nodes[0]):,} bytes of SST files",
                  flush=True)
        time.sleep(max(0, begun + second - time.time()))
    print(f"{shown} of {reads:,} reads after the end showed a session")
    return shown == 0 and kept[-1] <= 1.25 * max(kept[:4])


def main():
    parser = argparse.ArgumentParser(prog="benchmarks/collection", usage=__doc__)
    parser.add_argument("what", choices=["churn", "expiry"])
    parser.add_argument("--bin", default="build/optimized/bin")
    options = parser.parse_args()
    os.chdir(ROOT)
    if subprocess.run(["benchmarks/prepare", "collection", options.bin]).returncode != 0:
        raise SystemExit(2)
    with temporary_sandbox(Path(options.bin), sample_topology("one-region")) as box:
        nodes = [box.disk(f"us-east-{i}") for i in (1, 2, 3)]
        is_within = {"churn": churn, "expiry": expiry}[options.what](box, nodes)
    print("within the limits" if is_within else "MISSED")
    return 0 if is_within else 1


if __name__ == "__main__":
    with exit_on_failure("benchmarks/collection"):
        sys.exit(main())
