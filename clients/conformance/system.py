"""A sandbox of two regions for the cases: three nodes in `us-east`, one in `eu-west`, 40 ms away."""

import contextlib
import socket
from pathlib import Path

from clients.conformance.links import Links
from clients.conformance.scripted import ScriptedNodes
from tests.harness.checks import wait_until
from tests.harness.layout import nodes_of, region_of, topology_text
from tests.harness.sandbox import temporary_sandbox
from tests.harness.web import fetch

REGIONS = {"us-east": 3, "eu-west": 1}
NAMESPACES = {"default": "policy: siblings", "latest": "policy: lww", "watched": "policy: lww, changes: 1h"}
SETTINGS = ["partitions: 16", "cors: [http://localhost:3000]"]
FAR_SECONDS = 0.04
PORTS = 100
PATIENCE_SECONDS = 60
TIMEOUT_MS = 20_000  # of calls: machines that test are busy


def free_ports():
    """The start of a hundred ports that nobody listens on."""
    for base in range(20000, 32000, PORTS):
        if all(is_free(base + offset) for offset in range(PORTS)):
            return base
    raise RuntimeError("no hundred ports in a row are free")


def is_free(port):
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) != 0


def topology(base, regions):
    """The text of a topology file, and the ports of HTTP of each region."""
    processes = [process for place, (name, nodes) in enumerate(regions.items())
                 for process in region_of(name, base + 40 * place, nodes)]
    ports = {name: [node.http_port for node in nodes_of(processes, name)] for name in regions}
    return topology_text("clients", 1, processes, NAMESPACES, settings=SETTINGS), ports


@contextlib.contextmanager
def stage(binaries, is_encrypted=False):
    """Yields the Stage of a sandbox that runs while the `with` does."""
    base = free_ports()
    text, ports = topology(base, {"us-east": 1} if is_encrypted else REGIONS)
    options = ["--wan-delay-ms", "5", "--wan-port", str(base + 90), *["--encrypted"] * is_encrypted]
    with temporary_sandbox(Path(binaries), text, *options, command_seconds=PATIENCE_SECONDS) as box:
        yield Stage(box, ports, is_encrypted)


class Stage:
    """`names` are what cases may say instead of addresses and keys, `client` is
    what a client is told unless a case says otherwise."""

    def __init__(self, box, ports, is_encrypted):
        self.box = box
        self.ports = ports
        self.scripted = ScriptedNodes()
        self.names = self.keys() if is_encrypted else self.addresses()
        regions = {name: f"${name}" for name in REGIONS if name in self.names}
        self.client = {"regions": regions, "timeout_ms": TIMEOUT_MS}

    def meridian(self, *arguments):
        """What `meridian` prints."""
        return self.box.run(*arguments).strip()

    def addresses(self):
        links = Links()
        near, far = self.ports["us-east"], self.ports["eu-west"]
        for port in near + far:
            # Clients go where /ready/region sends them, which takes a moment after the start.
            wait_until(lambda: fetch(port, "/ready/region", seconds=5)[0] == 200,
                       f"the region of port {port} to be ready", PATIENCE_SECONDS, pause=0.05)
        return {"us-east": [f"http://127.0.0.1:{port}" for port in near],
                "us-east, answers to writes lost": [
                    f"http://127.0.0.1:{links.open(port, loses_writes=True)}" for port in near],
                "scripted": {"near": [self.scripted.open("near", True)], "far": [self.scripted.open("far", False)]},
                "eu-west": [f"http://127.0.0.1:{links.open(port, FAR_SECONDS)}" for port in far]}

    def keys(self):
        return {"us-east": [f"https://127.0.0.1:{port}" for port in self.ports["us-east"]],
                "reader's token": self.meridian("credentials", "token", "reader"),
                "writer's token": self.meridian("credentials", "token", "writer", "--role", "write"),
                "authority": (self.box.home / "credentials/writer.keys").read_text(encoding="utf-8")}
