"""Starts a sandbox in which database 0 has its home in us-east."""

import json
import re
import sys
import urllib.request
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path += [str(ROOT / "tests/transfer"), str(ROOT / "scripts")]

from harness import REGIONS, SandboxTest, eventually  # noqa: E402
from upgrade.layout import nodes_of, region_of, topology_text  # noqa: E402

HOME = "us-east"
JOBS = "jobs: {id: 10, placement: queues, database: 0}"


class HomeSandbox(SandboxTest):
    def start_system(self, nodes, placements=(), namespaces=(), options=""):
        """`nodes` has a count for each region. Database 1 is `cache`, which has no home."""
        self.processes = {
            process.name: process
            for (region, port), count in zip(REGIONS.items(), nodes)
            for process in region_of(region, port, count)
        }
        text = topology_text("test", 1, list(self.processes.values()),
                             {"default": "policy: siblings", "cache": "policy: lww, database: 1"})
        (self.folder / "topology.yaml").write_text(with_lines(text, placements, namespaces))
        self.addCleanup(self.shell, "meridian dev down --purge")
        self.shell(f"meridian dev up --topology topology.yaml {options}")
        eventually(lambda: json.loads(self.shell("meridian upgrade status --json", None))["state"]
                   == "finalized")

    def start_home(self, nodes, placements=(), namespaces=(JOBS,), options=""):
        home = f"queues: {{id: 2, replicas: {{{HOME}: {nodes[0]}}}, home: {HOME}}}"
        self.start_system(nodes, [home, *placements], namespaces, options)

    def nodes_in(self, region):
        return [node.name for node in nodes_of(list(self.processes.values()), region)]

    def url_of(self, node):
        return f"redis://127.0.0.1:{self.processes[node].redis_port}"

    def client(self, node, database=0, authority=None):
        client = self.connect(self.processes[node].redis_port, authority)
        if database:
            client("SELECT", database)
        return client

    def metric(self, node, name):
        url = f"http://127.0.0.1:{self.processes[node].http_port}/metrics"
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        with opener.open(url, timeout=30) as page:
            return float(re.search(rf"(?m)^meridian_node_{name} (\S+)$", page.read().decode())[1])

    def sequencer(self):
        """Returns the node whose batches grow most while commands are sent to the home."""
        def batches(node):
            return self.metric(node, "sequencer_batches_total")

        before = {node: batches(node) for node in self.nodes_in(HOME)}
        client = self.client(f"{HOME}-1")
        for _ in range(30):
            client("INCR", "probes")
        return max(before, key=lambda node: batches(node) - before[node])

    def logs(self):
        """Returns the last lines of each process, for the message of a failure."""
        return "".join(
            f"\n== {log.name}\n" + "\n".join(log.read_text(errors="replace").splitlines()[-5:])
            for log in sorted((self.folder / "home/logs").glob("*.log")))


def with_lines(topology, placements, namespaces):
    for section, lines in (("placements:\n", placements), ("namespaces:\n", namespaces)):
        topology = topology.replace(section, section + "".join(f"  {line}\n" for line in lines))
    return topology
