"""Starts Redis servers and a sandbox for the tests of import, export and sorted sets."""

import contextlib
import json
import os
import socket
import ssl
import subprocess
import sys
import tempfile
import time
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path.append(str(ROOT / "tests/differential"))

from resp import Connection, is_error  # noqa: E402

REGIONS = {"us-east": 7100, "eu-west": 7200, "ap-south": 7300}


def eventually(condition, seconds=90):
    deadline = time.monotonic() + seconds
    while True:
        with contextlib.suppress(OSError):
            if result := condition():
                return result
        if time.monotonic() > deadline:
            raise TimeoutError("the condition never held")
        time.sleep(0.1)


class Client(Connection):
    """Takes words of any type, and raises the errors that the server replies with."""

    def many(self, commands):
        replies = self.pipeline(
            [
                [word if isinstance(word, bytes) else str(word).encode() for word in words]
                for words in commands
            ]
        )
        for reply in filter(is_error, replies):
            raise OSError(repr(reply))
        return replies

    def __call__(self, *words):
        return self.many([words])[0]


class SandboxTest(unittest.TestCase):
    """Each test has a folder of its own, and all that it has started ends with it."""

    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.environment = os.environ | {
            "MERIDIAN_HOME": str(self.folder / "home"),
            "PATH": f"{Path(os.environ['MERIDIAN_BIN']).resolve()}:{os.environ['PATH']}",
        }

    def shell(self, line, code=0):
        done = subprocess.run(
            line,
            shell=True,
            text=True,
            cwd=self.folder,
            env=self.environment,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            check=False,
        )
        if code is not None:
            self.assertEqual(done.returncode, code, f"{line}\n{done.stdout[-3000:]}")
        return done.stdout

    def start(self, line, log):
        with (self.folder / log).open("w") as output:
            process = self.enterContext(
                subprocess.Popen(
                    f"exec {line}",
                    shell=True,
                    cwd=self.folder,
                    env=self.environment,
                    stdout=output,
                    stderr=subprocess.STDOUT,
                )
            )
        self.addCleanup(process.kill)
        return process

    def await_line(self, log, text, seconds=90):
        """Waits for a line that is written from now on."""
        path = self.folder / log
        known = len(path.read_text())
        try:
            eventually(lambda: text in path.read_text()[known:], seconds)
        except TimeoutError:
            self.fail(f"no {text!r} in\n{path.read_text()[-3000:]}")

    def sandbox(self, regions=1, nodes=1, options="", settings=("partitions: 16",), has_home=False):
        """The namespaces cache and sessions are the databases 0 and 1. It replaces any other.

        With a home, which is in us-east, its namespace jobs is database 2.
        """
        names = list(REGIONS)[:regions]
        lines = ["system: test", *settings, "regions:"]
        for number, name in enumerate(names, 1):
            base = REGIONS[name]
            lines += [f"  {name}:", f"    id: {number}", "    nodes:"]
            lines += [
                f"      {name}-{i}: {{id: {i}, rack: r{i}, host: 127.0.0.1, http: {base + i}, "
                f"ring: {base + 10 + i}, client: {base + 20 + i}, redis: {base + 30 + i}}}"
                for i in range(1, nodes + 1)
            ]
            if regions > 1:
                lines += [
                    "    gateways:",
                    f"      {name}-gw: {{id: 1, host: 127.0.0.1, "
                    f"http: {base + 9}, ring: {base + 19}, wan: {base + 29}}}",
                ]
        replicas = ", ".join(f"{name}: {nodes}" for name in names)
        lines += [
            "placements:",
            f"  all: {{id: 1, replicas: {{{replicas}}}}}",
            "namespaces:",
            "  cache: {id: 1, placement: all, policy: lww, changes: 1h, allow_flush: true}",
            "  sessions: {id: 2, placement: all, policy: lww}",
            "  default: {id: 3, placement: all}",
        ]
        if has_home:
            home = f"  queues: {{id: 2, replicas: {{us-east: {nodes}}}, home: us-east}}"
            lines.insert(lines.index("namespaces:"), home)
            lines.append("  jobs: {id: 4, placement: queues}")
        if (self.folder / "topology.yaml").exists():
            self.shell("meridian dev down --purge")
        else:
            self.addCleanup(self.shell, "meridian dev down --purge")
        (self.folder / "topology.yaml").write_text("\n".join(lines) + "\n")
        self.shell(f"meridian dev up --topology topology.yaml {options}")
        eventually(
            lambda: json.loads(self.shell("meridian upgrade status --json", None))["state"]
            == "finalized"
        )

    def connect(self, port, authority=None):
        link = eventually(lambda: socket.create_connection(("127.0.0.1", port)))
        if authority:
            context = ssl.create_default_context(cafile=self.folder / authority)
            link = context.wrap_socket(link, server_hostname="127.0.0.1")
        client = Client(link)
        self.addCleanup(client.close)
        return client

    def redis(self, port, options="", authority=None):
        listen = f"--port 0 --tls-port {port}" if authority else f"--port {port}"
        self.start(f"redis-server --bind 127.0.0.1 {listen} --save '' {options}", f"{port}.log")
        return self.connect(port, authority)
