"""The console's key lookup beside redis-cli, and the loss of the region that serves the page.

    tests/run tests/console/lookup_test.py build/release/bin
"""

import subprocess
import sys
from pathlib import Path

from clients.conformance.system import free_ports
from tests.harness.layout import nodes_of, region_of, topology_text
from tests.harness.sandbox import temporary_sandbox


def main():
    base = free_ports()
    processes = region_of("us-east", base, 1) + region_of("eu-west", base + 40, 1)
    text = topology_text(
        "lookup", 1, processes, {"default": "policy: siblings", "app": "policy: lww, database: 0"},
        placements=["queues: {id: 2, replicas: {eu-west: 1}, home: eu-west}"],
        other_namespaces=["jobs: {id: 9, placement: queues, database: 1}",
                          'mail: {id: 10, placement: queues, database: 0, prefixes: ["mail:"]}'])
    [near], [far] = nodes_of(processes, "us-east"), nodes_of(processes, "eu-west")
    with temporary_sandbox(Path(sys.argv[1]), text, "--wan-delay-ms", "5",
                           "--wan-port", str(base + 90), command_seconds=60) as box:
        environment = {**box.environment, "MERIDIAN": str(box.binaries / "meridian"),
                       "NEAR_HTTP": str(near.http_port), "NEAR_REDIS": str(near.redis_port),
                       "FAR_HTTP": str(far.http_port)}
        subprocess.run(["node", Path(__file__).with_name("lookup_story.mjs")], env=environment,
                       check=True, timeout=250)


if __name__ == "__main__":
    main()
