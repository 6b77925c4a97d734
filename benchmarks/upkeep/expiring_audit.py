"""Whether values that expire under load make the audits find anything.

Two regions of three nodes take values with a TTL, half of them under `lww`, while `meridian audit`
and `meridian repair diff` run in turns, until every node has erased every value.

Exit status: 0 nothing was found; 1 something was, or values were left; 2 wrong usage.
"""

import argparse
import json
import subprocess
import sys
import threading
import time
from pathlib import Path
from typing import Any

from tests.harness import ROOT
from tests.harness.checks import exit_on_failure
from tests.harness.layout import region_names, region_of, topology_text
from tests.harness.sandbox import Sandbox, temporary_sandbox
from tests.harness.web import fetch_json

PROCESSES = [*region_of("us-east", 7100, nodes=3), *region_of("eu-west", 7200, nodes=3)]
NODES = [one.http_port for one in PROCESSES if not one.is_gateway]
GATEWAYS = [one.http_port for one in PROCESSES if one.is_gateway]
NAMESPACES = {"default": "policy: siblings", "last": "policy: lww"}
BATCH = 500
ERASURE_PATIENCE_S = 900


def ask(port: int, path: str, body: object = None) -> Any:
    return fetch_json(port, path, body, seconds=60)


class Load(threading.Thread):
    """Writes each key until that is acknowledged."""

    def __init__(self, values: int, rate: int, ttl_s: int) -> None:
        super().__init__(daemon=True)
        self.values, self.rate, self.ttl_s = values, rate, ttl_s
        self.written = 0

    def run(self) -> None:
        begun = time.monotonic()
        for number, first in enumerate(range(0, self.values, BATCH)):
            path = f"/ns/{'last' if number % 2 else 'default'}/batch"
            keys = [f"login-{i}" for i in range(first, min(first + BATCH, self.values))]
            while keys:
                puts = [{"op": "put", "key": key, "value": "x" * 40, "expires_in": self.ttl_s}
                        for key in keys]
                results = ask(NODES[number // 2 % len(NODES)], path, {"operations": puts})
                keys = [key for key, one in zip(keys, results["results"]) if one["status"] != 200]
            self.written = min(first + BATCH, self.values)
            time.sleep(max(0.0, begun + self.written / self.rate - time.monotonic()))


def findings() -> int:
    """Counts what the nodes and gateways have found since they started."""
    audits = [ask(port, "/status")["audit"] for port in NODES]
    audits += [audit for port in GATEWAYS for audit in ask(port, "/status")["audits"]]
    return sum(sum(audit["findings"].values()) + audit.get("left_to_ring", 0) for audit in audits)


def watch(box: Sandbox, load: Load) -> bool:
    begun = loaded = time.monotonic()
    found = erased = 0
    while erased < load.values and time.monotonic() < loaded + ERASURE_PATIENCE_S:
        audit = box.try_run("audit")
        compared = box.try_run("repair", "diff", *region_names(PROCESSES), "--json")
        diff = json.loads(compared.stdout or "{}")
        found += diff.get("rows_differing", 0) + diff.get("left_to_ring", 0)
        erased = min(ask(port, "/status")["deleted"]["expired"] for port in NODES)
        print(f"{time.monotonic() - begun:4.0f} s: {load.written:,} written, {erased:,} erased; "
              f"audit exits {audit.returncode}, diff {compared.returncode} after "
              f"{diff.get('leaves', 0):,} leaves and {diff.get('bytes', 0):,} bytes, "
              f"TTL values compared: {diff.get('ttl_values')}", flush=True)
        if load.is_alive():
            loaded = time.monotonic()
        time.sleep(20)
    found += findings()
    print(f"{erased:,} of {load.values:,} values were erased everywhere; {found} findings")
    return found == 0 and erased >= load.values


def main() -> int:
    parser = argparse.ArgumentParser(prog="benchmarks/expiring_audit", usage=__doc__)
    parser.add_argument("--values", type=int, default=1_000_000)
    parser.add_argument("--rate", type=int, default=2000, help="values a second, at most")
    parser.add_argument("--ttl", type=int, default=30, help="seconds")
    parser.add_argument("--bin", default="build/optimized/bin")
    options = parser.parse_args()
    if subprocess.run([ROOT / "benchmarks/prepare", "expiring_audit", options.bin]).returncode != 0:
        raise SystemExit(2)
    topology = topology_text("expiring", 1, PROCESSES, NAMESPACES, settings=["partitions: 256"])
    with temporary_sandbox(Path(options.bin), topology) as box:
        load = Load(options.values, options.rate, options.ttl)
        load.start()
        return 0 if watch(box, load) else 1


if __name__ == "__main__":
    with exit_on_failure("benchmarks/expiring_audit"):
        sys.exit(main())
