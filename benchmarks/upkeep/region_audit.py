"""What it costs to compare two regions, and to mend one of them, in one run: two rings of three nodes
(N = 3) behind an emulated WAN with 150 ms of round trip are filled and compared while they are equal; then
rows are altered alike on all nodes of one region, behind RocksDB's back while it is down.

  benchmarks/region_audit                          1,000,000 rows of 200 bytes, 1000 altered
  benchmarks/region_audit --rows 100000 --altered 1000 --altered 50000
  benchmarks/region_audit --harm value             values are altered; else rows are erased

Starts a sandbox of its own in a temporary directory, on ports 78xx and 79xx, and stops it at the end. Bytes are
those of all links between the gateways as they went over the WAN, compressed, beside what the gateway counts before
that. Exit status: 0 within the limits that it is judged by: equal regions compared in one round trip and 10 KB; all
altered rows found and mended in at most 10 round trips, with 4 MB for 1000 of them and 40 MB for 50,000. 1 otherwise.
"""
import argparse
import json
import os
import re
import subprocess
import sys
import time
from pathlib import Path

from tests.harness import ROOT
from tests.harness.checks import exit_on_failure, wait_until
from tests.harness.layout import sample_topology
from tests.harness.sandbox import temporary_sandbox
from tests.harness.web import fetch_json

from .rows import alter_rows, fill

os.chdir(ROOT)
parser = argparse.ArgumentParser(prog="benchmarks/region_audit", description=__doc__,
                                 formatter_class=argparse.RawDescriptionHelpFormatter)
parser.add_argument("--bin", default="build/optimized/bin")
parser.add_argument("--rows", type=int, default=1_000_000)
parser.add_argument("--altered", type=int, action="append")
parser.add_argument("--harm", choices=["value", "erase"], default="erase")
options = parser.parse_args()
if subprocess.run(["benchmarks/prepare", "region_audit", options.bin]).returncode != 0:
    raise SystemExit(2)
text = re.sub(r"\n  ap-south:.*?\n\n", "\n\n", sample_topology("three-regions"), flags=re.S)
text = text.replace(", ap-south: 3", "")
topology = re.sub(r": 7([12])(\d\d)", lambda m: f": 7{int(m[1]) + 7}{m[2]}", text)
REGIONS = {"us-east": 7800, "eu-west": 7900}
HURT = "eu-west"


def status(port):
    return fetch_json(port, "/status", seconds=5)


def sent():
    """Bytes that went over the WAN so far, compressed."""
    return sum(link["bytes_sent"] for port in REGIONS.values() for link in status(port + 9)["links"])


def await_rest(box):
    """Until both regions hold the same, and no gateway has anything under way."""
    def is_at_rest():
        pairs = json.loads(box.run("lag", "--json", ok=(0, 1)))["lag"]
        return pairs and all(pair["mutations"] == 0 and not pair["unknown"] for pair in pairs)

    wait_until(is_at_rest, "the regions to come to rest", 600, pause=0.5)
    time.sleep(12)  # what each holds is exchanged, and trees are checkpointed


def idle_rate():
    """Bytes a second that beats cost, so that they are not counted as the audit's."""
    before, begin = sent(), time.monotonic()
    time.sleep(5)
    return (sent() - before) / (time.monotonic() - begin)


def repair(box, verb, idle):
    before, begin = sent(), time.monotonic()
    ended = json.loads(box.run("repair", verb, "us-east", "eu-west", "--json", ok=(0, 1, 4)))
    seconds = time.monotonic() - begin
    return ended, seconds, max(0, int(sent() - before - idle * seconds))


def tell(what, ended, seconds, wan):
    print(f"{what}: {ended['rows_differing']:,} found, {ended['rows_repaired']:,} mended in {seconds:.1f} s, "
          f"{ended['round_trips']} round trips, {ended['bytes']:,} bytes, {wan:,} of them over the WAN",
          flush=True)


def alter(box, count):
    nodes = [f"{HURT}-{n}" for n in (1, 2, 3)]
    for node in nodes:
        box.run("dev", "kill", node)
    for node in nodes:
        print(alter_rows(box, node, count, options.harm))
    box.run("dev", "up")
    # Their standing comparisons would mend first; after a start these wait for half a minute.
    for region in REGIONS:
        box.run("dev", "kill", f"{region}-gw-1")
    begin = time.monotonic()
    for _ in range(20):  # of many leaves that are in doubt some are left to the rounds that follow
        audited = json.loads(box.run("audit", "--region", HURT, "--rebuild", "--timeout", "1800", "--json",
                                     ok=(0, 1)))
        if all(node["before"]["findings"] == node["after"]["findings"] for node in audited.values()):
            break
    print(f"{HURT} has read all of its rows, and takes them for right, after {time.monotonic() - begin:.0f} s")
    box.run("dev", "up")


def main(box):
    print(f"load average {os.getloadavg()[0]:.1f} on {os.cpu_count()} cores")
    begin = time.monotonic()
    fill(box, options.rows)
    print(f"filled {options.rows:,} rows in {time.monotonic() - begin:.0f} s", flush=True)
    await_rest(box)
    idle = idle_rate()
    misses = []

    def judge(good, miss):
        if not good:
            misses.append(miss)

    ended, seconds, wan = repair(box, "diff", idle)
    tell("equal regions", ended, seconds, wan)
    judge(ended["complete"] and ended["rows_differing"] == 0, "found something in equal regions")
    judge(ended["round_trips"] == 1 and ended["bytes"] <= 10_000, "equal regions cost more")
    for count in options.altered or [1000]:
        alter(box, count)
        time.sleep(4)  # gateways have heard of each other
        ended, seconds, wan = repair(box, "run", idle)
        tell(f"{count:,} rows altered ({options.harm})", ended, seconds, wan)
        judge(ended["complete"], "not everything was compared")
        judge(ended["rows_repaired"] == count, f"not all {count} rows were mended")
        judge(ended["round_trips"] <= 10, "more than 10 round trips")
        judge(ended["bytes"] <= (4_000_000 if count <= 1000 else 40_000_000), "more bytes")
        ended, seconds, wan = repair(box, "diff", idle)
        tell("after it", ended, seconds, wan)
        judge(ended["complete"] and ended["rows_differing"] == 0, "found more after it")
    print("within the limits" if not misses else "MISSED: " + "; ".join(misses))
    return not misses


with (exit_on_failure(parser.prog),
      temporary_sandbox(Path(options.bin), topology, "--wan-delay-ms", "75", "--wan-port", "7750") as sandbox):
    good = main(sandbox)
sys.exit(0 if good else 1)
