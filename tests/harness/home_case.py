"""The base of tests whose regions differ in size, and whose database 0 has a home."""

from collections.abc import Sequence

from .case import SandboxTest
from .layout import HOST, REGIONS, nodes_of, region_of, topology_text
from .resp import Connection
from .web import fetch_metrics

HOME = "us-east"
JOBS = "jobs: {id: 10, placement: queues, database: 0}"
WITHOUT_HOME = {"default": "policy: siblings", "cache": "policy: lww, database: 1"}


class HomeCase(SandboxTest):
    has_sentinels = False
    settings: Sequence[str] = ("partitions: 16",)

    def start_system(self, nodes: Sequence[int], placements: Sequence[str] = (),
                     namespaces: Sequence[str] = (), options: str = "") -> None:
        """`nodes` has a count for each region. Database 1 is `cache`, which has no home."""
        processes = [process for (region, port), count in zip(REGIONS.items(), nodes)
                     for process in region_of(region, port, count,
                                              has_sentinels=self.has_sentinels)]
        self.processes = {process.name: process for process in processes}
        self.up(topology_text("test", 1, processes, WITHOUT_HOME, placements, namespaces,
                              self.settings), options)
        self.box.await_newest_format()

    def start_home(self, nodes: Sequence[int], placements: Sequence[str] = (),
                   namespaces: Sequence[str] = (JOBS,), options: str = "") -> None:
        home = f"queues: {{id: 2, replicas: {{{HOME}: {nodes[0]}}}, home: {HOME}}}"
        self.start_system(nodes, [home, *placements], namespaces, options)

    def nodes_in(self, region: str) -> list[str]:
        return [node.name for node in nodes_of(list(self.processes.values()), region)]

    def url_of(self, node: str) -> str:
        return f"redis://{HOST}:{self.processes[node].redis_port}"

    def client(self, node: str, database: int = 0, authority: str | None = None) -> Connection:
        client = self.connect(self.processes[node].redis_port, authority)
        if database:
            client("SELECT", database)
        return client

    def metric(self, node: str, name: str) -> float:
        return fetch_metrics(self.processes[node].http_port)[f"meridian_node_{name}"]

    def sequencer(self) -> str:
        """Returns the node whose batches grow most while commands are sent to the home."""
        def batches(node: str) -> float:
            return self.metric(node, "sequencer_batches_total")

        before = {node: batches(node) for node in self.nodes_in(HOME)}
        client = self.client(f"{HOME}-1")
        for _ in range(30):
            client("INCR", "probes")
        return max(before, key=lambda node: batches(node) - before[node])
