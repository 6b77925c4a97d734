"""What the Merkle audit costs and finds, in one run: a ring of three nodes (N = 3) is filled, equal
replicas are compared, then rows of one node are altered behind RocksDB's back while it is down.

  benchmarks/audit                              1,000,000 rows of 200 bytes, 100 altered
  benchmarks/audit --rows 100000 --altered 10 --harm erase
  benchmarks/audit --bin build/x/bin            other binaries (alter_rows is needed, too)
  benchmarks/audit --against DIR                what upkeep costs: puts with these binaries and, in
                                                turns, with those of DIR, built without trees

Starts a sandbox of its own in a temporary directory, on ports 78xx, and stops it at the end. Exit
status: 0 within the limits that it is judged by: all altered rows found and healed, in under 10 s and
with less than 1 MB exchanged; equal replicas compared with less than 64 KB; with --against 95 % of the
throughput. 1 otherwise.
"""
import argparse
import json
import os
import re
import statistics
import subprocess
import sys
import time
from pathlib import Path

from tests.harness import ROOT
from tests.harness.checks import exit_on_failure
from tests.harness.layout import sample_topology
from tests.harness.sandbox import temporary_sandbox
from tests.harness.web import fetch_json

from .rows import alter_rows, fill

os.chdir(ROOT)
parser = argparse.ArgumentParser(prog="benchmarks/audit", description=__doc__,
                                 formatter_class=argparse.RawDescriptionHelpFormatter)
parser.add_argument("--bin", default="build/optimized/bin")
parser.add_argument("--rows", type=int, default=1_000_000)
parser.add_argument("--altered", type=int, default=100)
parser.add_argument("--harm", choices=["value", "garbage", "erase"], default="value")
parser.add_argument("--against", metavar="DIR")
parser.add_argument("--rounds", type=int, default=5)
options = parser.parse_args()
if subprocess.run(["benchmarks/prepare", "audit", options.bin]).returncode != 0:
    raise SystemExit(2)
# The build of --against may be too old for these fields.
text = re.sub(r"allow_flush: true, |  db: .*\n", "", sample_topology("one-region"))
topology = re.sub(r": 76(\d\d)", r": 78\1", text)
NODES = {f"us-east-{n}": 7800 + n for n in (1, 2, 3)}
VICTIM = "us-east-2"


def audit(node):
    return fetch_json(NODES[node], "/status", seconds=5)["audit"]


def total(field):
    return sum(audit(node)[field] for node in NODES)


def count(field):
    return sum(sum(audit(node)[field].values()) for node in NODES)


def audited(box, *arguments):
    """Bytes that all nodes sent, seconds, and what is found and repaired after it."""
    before, begin = total("bytes_sent"), time.monotonic()
    box.run("audit", *arguments, ok=(0, 1))
    return total("bytes_sent") - before, time.monotonic() - begin, count("findings"), count("repairs")


def main(box):
    print(f"load average {os.getloadavg()[0]:.1f} on {os.cpu_count()} cores")
    begin = time.monotonic()
    fill(box, options.rows)
    print(f"filled {options.rows:,} rows a node in {time.monotonic() - begin:.0f} s")
    time.sleep(12)  # a checkpoint of all partitions
    sent, seconds, found, _ = audited(box, "us-east-1")
    print(f"equal replicas, one node compares 256 partitions with two peers: {sent:,} bytes sent by "
          f"all, {seconds:.2f} s, {found} found")
    misses = []

    def judge(good, miss):
        if not good:
            misses.append(miss)

    judge(found == 0, "found something on equal replicas")
    judge(sent < 64_000, "64 KB or more to compare equal replicas")
    box.run("dev", "kill", VICTIM)
    print(alter_rows(box, VICTIM, options.altered, options.harm))
    begin = time.monotonic()
    box.run("dev", "up")
    print(f"{VICTIM} is back and ready after {time.monotonic() - begin:.1f} s")
    sent, seconds, found, repaired = audited(box, VICTIM, "--rebuild")
    print(f"meridian audit {VICTIM} --rebuild: {found} found, {repaired} healed in {seconds:.1f} s, "
          f"{sent:,} bytes sent by all")
    judge(repaired == options.altered, "not all altered rows were healed")
    judge(seconds < 10, "healing took 10 s or more")
    judge(sent < 1_000_000, "1 MB or more to heal")
    sent, seconds, again, _ = audited(box, "--rebuild")
    print(f"meridian audit --rebuild, all nodes, after it: {again - found} found in {seconds:.1f} s")
    judge(again == found, "found more after it")
    print("within the limits" if not misses else "MISSED: " + "; ".join(misses))
    return not misses


def puts(directory):
    """Calls a second, and CPU of the servers per call in us, of 64 puts in flight."""
    with temporary_sandbox(Path(directory), topology) as box:
        report = json.loads(box.run("--in-flight", "64", "--keys", "100000", "--seconds", "15", "--json",
                                    program="meridian-bench"))
    return report["calls"] / report["seconds"], report["cpu_us_per_op_total"]


def against():
    ratios = []
    for turn in range(options.rounds):
        order = [options.bin, options.against]
        if turn % 2:
            order.reverse()
        measured = {directory: puts(directory) for directory in order}
        (rate, cpu), (rate_before, cpu_before) = measured[options.bin], measured[options.against]
        ratios.append((rate / rate_before, cpu / cpu_before))
        print(f"with trees {rate:,.0f} puts/s, {cpu:.1f} us of CPU each; without {rate_before:,.0f}, "
              f"{cpu_before:.1f}; load average {os.getloadavg()[0]:.1f}", flush=True)
    rate, cpu = (statistics.median(column) for column in zip(*ratios))
    print(f"median of {options.rounds}: {rate:.3f} of the throughput, {cpu:.3f} of the CPU per put")
    return rate >= 0.95


with exit_on_failure(parser.prog):
    if options.against:
        good = against()
    else:
        with temporary_sandbox(Path(options.bin), topology) as sandbox:
            good = main(sandbox)
sys.exit(0 if good else 1)
