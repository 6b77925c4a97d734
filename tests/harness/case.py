"""The base of tests that use a sandbox as its user would, from a shell and with Redis clients."""

import shlex
import socket
import ssl
import subprocess
import tempfile
import unittest
from collections.abc import Sequence
from pathlib import Path

from .checks import PATIENCE_SECONDS, eventually, poll
from .layout import HOST, REGIONS, region_of, topology_text
from .programs import under_test
from .resp import Connection
from .sandbox import Sandbox
from .servers import running

NAMESPACES = {"cache": "policy: lww, changes: 1h, allow_flush: true", "sessions": "policy: lww",
              "default": "policy: siblings"}


class SandboxTest(unittest.TestCase):
    """Each test has a folder of its own, and all that it has started ends with it."""

    def setUp(self) -> None:
        self.box = Sandbox(Path(self.enterContext(tempfile.TemporaryDirectory())), under_test())
        self.folder = self.box.folder

    def shell(self, line: str, code: int | None = 0) -> str:
        done = subprocess.run(line, shell=True, cwd=self.folder, env=self.box.environment,
                              text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        if code is not None:
            self.assertEqual(done.returncode, code, f"{line}\n{done.stdout[-3000:]}")
        return done.stdout

    def says(self, line: str, code: int | None, text: str) -> None:
        self.assertIn(text, self.shell(line, code))

    def start(self, line: str, log: str) -> subprocess.Popen[bytes]:
        return self.enterContext(
            running(["/bin/sh", "-c", f"exec {line}"], self.folder, self.box.environment, log))

    def await_line(self, log: str, text: str, seconds: float = PATIENCE_SECONDS) -> None:
        """Waits for a line that is written from now on."""
        path = self.folder / log
        known = len(path.read_text())
        if not poll(lambda: text in path.read_text()[known:], seconds):
            self.fail(f"no {text!r} in\n{path.read_text()[-3000:]}")

    def up(self, topology: str, options: str = "") -> None:
        """Starts a system, which replaces any other."""
        if self.box.topology.exists():
            self.box.run("dev", "down", "--purge")
        else:
            self.addCleanup(self.box.run, "dev", "down", "--purge")
        self.box.up(topology, *shlex.split(options))

    def sandbox(self, regions: int = 1, nodes: int = 1, options: str = "",
                settings: Sequence[str] = ("partitions: 16",), has_home: bool = False) -> None:
        """Starts the usual system, whose namespaces cache and sessions are the databases 0 and 1.

        With a home, which is in us-east, its namespace jobs is database 2.
        """
        processes = [process for name, port in list(REGIONS.items())[:regions]
                     for process in region_of(name, port, nodes, gateways=int(regions > 1))]
        homes = [f"queues: {{id: 2, replicas: {{us-east: {nodes}}}, home: us-east}}"] * has_home
        jobs = ["jobs: {id: 4, placement: queues}"] * has_home
        self.up(topology_text("test", None, processes, NAMESPACES, homes, jobs, settings), options)
        self.box.await_newest_format()

    def connect(self, port: int, authority: str | None = None) -> Connection:
        """Waits for the port, but tries TLS only once. `authority` names a file in the folder."""
        link = eventually(lambda: socket.create_connection((HOST, port)))
        if authority:
            trust = ssl.create_default_context(cafile=self.folder / authority)
            link = trust.wrap_socket(link, server_hostname=HOST)
        return self.enterContext(Connection(link))

    def redis(self, port: int, options: str = "", authority: str | None = None) -> Connection:
        """Starts a Redis whose `options` may name files in the folder."""
        listen = f"--port 0 --tls-port {port}" if authority else f"--port {port}"
        self.start(f"redis-server --bind {HOST} {listen} --save '' {options}", f"{port}.log")
        return self.connect(port, authority)
