"""A sandbox of two regions for the cases: three nodes in `us-east`, one in `eu-west`, 40 ms away."""

import os
import shutil
import socket
import subprocess
import tempfile
import time
import urllib.error
import urllib.request
from pathlib import Path

from links import Links
from scripted import ScriptedNodes

REGIONS = {"us-east": 3, "eu-west": 1}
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
    ports = {name: [base + 30 * place + number for number in range(1, nodes + 1)]
             for place, (name, nodes) in enumerate(regions.items())}
    lines = ["system: clients", "epoch: 1", "partitions: 16", "cors: [http://localhost:3000]", "regions:"]
    for number, (name, of_nodes) in enumerate(ports.items(), 1):
        lines += [f"  {name}:", f"    id: {number}", "    nodes:"]
        lines += [f"      {name}-{node}: {{id: {node}, rack: r{node}, host: 127.0.0.1, http: {port}, "
                  f"ring: {port + 10}, client: {port + 20}}}" for node, port in enumerate(of_nodes, 1)]
        gateway = of_nodes[0] + 8
        lines += ["    gateways:", f"      {name}-gw-1: {{id: 1, host: 127.0.0.1, http: {gateway}, "
                                   f"ring: {gateway + 10}, wan: {gateway + 20}}}"]
    copies = ", ".join(f"{name}: {nodes}" for name, nodes in regions.items())
    lines += ["placements:", f"  everywhere: {{id: 1, replicas: {{{copies}}}}}", "namespaces:",
              "  default: {id: 1, placement: everywhere, policy: siblings}",
              "  latest: {id: 2, placement: everywhere, policy: lww}",
              "  watched: {id: 3, placement: everywhere, policy: lww, changes: 1h}"]
    return "\n".join(lines) + "\n", ports


class System:
    """Runs while its `with` does. `names` are what cases may say instead of addresses and keys, `client` is
    what a client is told unless a case says otherwise."""

    def __init__(self, binaries, is_encrypted=False):
        self.binaries = Path(binaries).resolve()
        self.folder = Path(tempfile.mkdtemp(prefix="meridian-clients-"))
        self.is_encrypted = is_encrypted
        self.scripted = ScriptedNodes()
        base = free_ports()
        text, self.ports = topology(base, {"us-east": 1} if is_encrypted else REGIONS)
        (self.folder / "topology.yaml").write_text(text, encoding="utf-8")
        self.options = ["--wan-delay-ms", "5", "--wan-port", str(base + 90), *["--encrypted"] * is_encrypted]

    def __enter__(self):
        try:
            self.meridian("dev", "up", "--topology", "topology.yaml", *self.options)
            self.names = self.keys() if self.is_encrypted else self.addresses()
            regions = {name: f"${name}" for name in REGIONS if name in self.names}
            self.client = {"regions": regions, "timeout_ms": TIMEOUT_MS}
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_):
        self.meridian("dev", "down")
        shutil.rmtree(self.folder)

    def meridian(self, *arguments):
        """What `meridian` prints."""
        environment = {**os.environ, "MERIDIAN_HOME": str(self.folder / "home")}
        ended = subprocess.run([self.binaries / "meridian", *arguments], cwd=self.folder, env=environment,
                               capture_output=True, text=True, timeout=PATIENCE_SECONDS, check=False)
        if ended.returncode != 0:
            raise RuntimeError(f"meridian {' '.join(arguments)}: {ended.stdout}{ended.stderr}")
        return ended.stdout.strip()

    def addresses(self):
        links = Links()
        near, far = self.ports["us-east"], self.ports["eu-west"]
        for port in near + far:
            await_ready(port)
        return {"us-east": [f"http://127.0.0.1:{port}" for port in near],
                "us-east, answers to writes lost": [
                    f"http://127.0.0.1:{links.open(port, loses_writes=True)}" for port in near],
                "scripted": {"near": [self.scripted.open("near", True)], "far": [self.scripted.open("far", False)]},
                "eu-west": [f"http://127.0.0.1:{links.open(port, FAR_SECONDS)}" for port in far]}

    def keys(self):
        return {"us-east": [f"https://127.0.0.1:{port}" for port in self.ports["us-east"]],
                "reader's token": self.meridian("credentials", "token", "reader"),
                "writer's token": self.meridian("credentials", "token", "writer", "--role", "write"),
                "authority": (self.folder / "home/credentials/writer.keys").read_text(encoding="utf-8")}


def await_ready(port):
    """Clients go where /ready/region sends them, which takes a moment after the start."""
    deadline = time.monotonic() + PATIENCE_SECONDS
    while time.monotonic() < deadline:
        try:
            with urllib.request.urlopen(f"http://127.0.0.1:{port}/ready/region", timeout=5):
                return
        except urllib.error.HTTPError:
            time.sleep(0.05)
    raise RuntimeError(f"the region of port {port} is not ready")
