"""A fourth region joins three under load and leaves again; and what the death of a region costs.

    benchmarks/regions                  both; some ten minutes
    benchmarks/regions join             only the first; --rows 200000, --rate 600 calls a second
    benchmarks/regions death            only the second; --times 10
    benchmarks/regions --bin DIR        binaries of another build than build/optimized/bin

join: the p99 of the others' clients while the region is filled, beside that while it runs idle; its
gateway and that of a region that sends to it are killed meanwhile. No request may fail and no row may
be lost. death: a ledger outside notes what `us-east` has acknowledged; all its processes are killed
at a random moment, right after `meridian region check` has said what that would cost. What was lost may
not be more, and the word not more than twice that and a second. Then it returns, and `safe` is to mean
that everything of the ledger can be read there.

Needs the ports of config/topologies/three-regions.yaml and those 100 above them. Exit status: 0 within
the limits; 1 not; 2 wrong usage.
"""

import argparse
import http.client
import json
import os
import random
import signal
import subprocess
import sys
import threading
import time
from pathlib import Path

from tests.harness import ROOT
from tests.harness.checks import exit_on_failure, poll
from tests.harness.layout import sample_topology
from tests.harness.sandbox import temporary_sandbox

from .rows import fill

LOST = "us-east"
WRITERS = 6


def say(text):
    print("...", text, file=sys.stderr, flush=True)


def kill(system, names):
    pids = [system.pid(name) for name in names]
    for pid in pids:
        os.kill(pid, signal.SIGKILL)


def await_state(system, region, state, patience):
    def is_reached():
        told = json.loads(system.try_run("region", "status", "--json").stdout or "{}")
        return told.get(region, {}).get("state") == state

    return poll(is_reached, patience, pause=0.5)


def p99s(report, misses, name):
    if report["errors"]:
        misses.append(f"{name}: {report['errors']} requests failed: {report['first_error']}")
    return {kind: report[kind]["p99_us"] / 1e3 for kind in ("put", "get")}


def bench(system, options, seconds):
    load = ["-o", "mix", "--keys", str(options.rows), "--value-bytes", "200", "--no-fill", "--rate",
            str(options.rate), "--warm-up", "2", "--seconds", str(seconds), "--json"]
    return subprocess.Popen([system.binaries / "meridian-bench", *load], env=system.environment, stdout=subprocess.PIPE,
                            stderr=subprocess.DEVNULL, text=True)


def join(options, misses):
    with temporary_sandbox(Path(options.bin), sample_topology("three-regions")) as system:
        say(f"{options.rows} rows")
        fill(system, options.rows)
        system.run("region", "add", "sa-east", "--like", "eu-west", "--out", "4.yaml")
        system.up((system.folder / "4.yaml").read_text())
        say("the fourth region runs idle")
        idle = p99s(json.loads(bench(system, options, 20).communicate()[0]), misses, "idle")
        say("it joins")
        load = bench(system, options, options.phase)
        begun = time.time()
        system.run("topology", "apply", "4.yaml", "--version", "2", "--yes")
        for gateway in ("sa-east-gw-1", "eu-west-gw-1"):
            time.sleep(4)
            kill(system, [gateway])
            system.try_run("dev", "up")
        complete = await_state(system, "sa-east", "ready", 300)
        took = time.time() - begun
        during = p99s(json.loads(load.communicate()[0]), misses, "joining")
        if not complete:
            misses.append("the region did not become complete within 300 s")
        say("it leaves")
        load = bench(system, options, 20)
        for epoch in ("3", "4"):
            file = f"{epoch}-next.yaml"
            system.run("region", "remove", "sa-east", "--out", file)
            system.run("topology", "apply", file, "--version", epoch, "--yes")
            if epoch == "3" and not await_state(system, "sa-east", "left", 120):
                misses.append("the others did not get all that the region had")
        p99s(json.loads(load.communicate()[0]), misses, "leaving")
        print(f"join: complete after {took:.1f} s, with two gateways killed on the way")
        for kind in ("put", "get"):
            print(f"    p99 of a {kind} elsewhere: {idle[kind]:.1f} ms idle, {during[kind]:.1f} ms joining")
            if during[kind] > 2 * idle[kind]:
                misses.append(f"p99 of a {kind} is {during[kind] / idle[kind]:.1f}x that before")


class Ledger:
    """Writes to us-east, and notes outside of it when each key was acknowledged."""

    def __init__(self, round_number):
        self.acknowledged = {}
        self.ends = False
        self.threads = [threading.Thread(target=self.write, args=(round_number, i))
                        for i in range(WRITERS)]
        for thread in self.threads:
            thread.start()

    def write(self, round_number, writer):
        connection = http.client.HTTPConnection("127.0.0.1", 7101 + writer % 3, timeout=2)
        number = 0
        while not self.ends:
            key = f"{round_number}-{writer}-{number}"
            number += 1
            try:
                connection.request("PUT", f"/kv/{key}", body=json.dumps({"value": key}))
                answer = connection.getresponse()
                answer.read()
                if answer.status == 200:
                    self.acknowledged[key] = time.time()
            except OSError:
                return
            except http.client.HTTPException:
                return

    def end(self):
        self.ends = True
        for thread in self.threads:
            thread.join()


def missing(keys, port):
    connection = http.client.HTTPConnection("127.0.0.1", port, timeout=10)
    absent = []
    for key in keys:
        connection.request("GET", f"/kv/{key}")
        answer = connection.getresponse()
        answer.read()
        if answer.status == 404:
            absent.append(key)
        elif answer.status != 200:
            raise SystemExit(f"{key}: {answer.status}")
    return absent


def death(options, misses):
    victims = [f"{LOST}-{n}" for n in (1, 2, 3)] + [f"{LOST}-gw-1"]
    with temporary_sandbox(Path(options.bin), sample_topology("three-regions")) as system:
        for number in range(options.times):
            ledger = Ledger(number)
            time.sleep(random.uniform(3, 6))
            told = json.loads(system.try_run("region", "check", LOST, "--json").stdout)
            kill(system, victims)
            died = time.time()
            ledger.end()
            time.sleep(3)  # what is on its way arrives, and the others exchange what they have
            recent = [key for key, at in ledger.acknowledged.items() if at > died - 10]
            lost = set(missing(recent, 7201)) & set(missing(recent, 7301))
            truth = max((died - ledger.acknowledged[key] for key in lost), default=0.0)
            word = told["loss"]["seconds"] if told.get("loss") else None
            print(f"death {number + 1}: said {word} s, lost {truth:.3f} s, {len(lost)} of "
                  f"{len(ledger.acknowledged)} writes", flush=True)
            if word is None or not truth <= word <= 2 * truth + 1.05:
                misses.append(f"death {number + 1}: said {word} s, lost {truth:.3f} s")
            system.run("dev", "up")
            if not await_state(system, LOST, "ready", 60):
                misses.append("the region did not become ready after its return")
            absent = missing(ledger.acknowledged, 7101)
            if absent:
                misses.append(f"safe was said, and {len(absent)} acknowledged writes are missing")


def main():
    parser = argparse.ArgumentParser(prog="benchmarks/regions", usage=__doc__, add_help=True)
    parser.add_argument("what", nargs="?", choices=["join", "death", "both"], default="both")
    parser.add_argument("--bin", default="build/optimized/bin")
    parser.add_argument("--rows", type=int, default=200_000)
    parser.add_argument("--rate", type=int, default=600)
    parser.add_argument("--phase", type=int, default=60)
    parser.add_argument("--times", type=int, default=10)
    options = parser.parse_args()
    os.chdir(ROOT)
    if subprocess.run(["benchmarks/prepare", "regions", options.bin]).returncode != 0:
        raise SystemExit(2)
    misses = []
    if options.what != "death":
        join(options, misses)
    if options.what != "join":
        death(options, misses)
    print("within the limits" if not misses else "MISSED: " + "; ".join(misses))
    return 1 if misses else 0


if __name__ == "__main__":
    with exit_on_failure("benchmarks/regions"):
        sys.exit(main())
