"""Starts the sandboxes that are measured, and reads their figures."""

import contextlib
import json
import os
import random
import re
import subprocess
import tempfile
import threading
import time
import urllib.request
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

PATIENCE_S = 600
ROUNDS = 3
ROUND_S = 4
HTTP_PORT = 7601
REDIS_PORT = 7901
OPENER = urllib.request.build_opener(urllib.request.ProxyHandler({}))


def topology_text(nodes: int = 1, regions: int = 1, partitions: int = 16) -> str:
    """Nodes are n1, n2 and so on. The gateway of region 1 has the HTTP port 7651."""
    lines = ["system: scale", f"partitions: {partitions}", "regions:"]
    for region in range(1, regions + 1):
        lines += [f"  r{region}:", f"    id: {region}", "    nodes:"]
        for n in range((region - 1) * nodes + 1, region * nodes + 1):
            ports = f"http: {7600 + n}, ring: {7700 + n}, client: {7800 + n}, redis: {7900 + n}"
            lines.append(f"      n{n}: {{id: {n}, rack: k{n}, host: 127.0.0.1, {ports}}}")
        if regions > 1:
            ports = f"http: {7650 + region}, ring: {7750 + region}, wan: {7850 + region}"
            lines += ["    gateways:", f"      g{region}: {{id: 1, host: 127.0.0.1, {ports}}}"]
    copies = ", ".join(f"r{region}: {min(nodes, 3)}" for region in range(1, regions + 1))
    lines += ["placements:", f"  all: {{id: 1, replicas: {{{copies}}}}}"]
    lines += ["namespaces:", "  default: {id: 1, placement: all, policy: lww}", ""]
    return "\n".join(lines)


class Sandbox:
    def __init__(self, binaries: Path, home: Path, memory_mb: int, text: str) -> None:
        self.binaries = binaries
        self.home = home
        self.environment = os.environ | {
            "MERIDIAN_HOME": str(home),
            "MERIDIAN_MEMORY": f"{memory_mb}M",
        }
        self.topology = home / "topology.yaml"
        self.topology.write_text(text)

    def run(self, program: str, *words: str) -> str:
        command = [str(self.binaries / program), *words]
        return subprocess.run(
            command, env=self.environment, check=True, capture_output=True, text=True
        ).stdout

    def bench(self, rows: int) -> list[str]:
        return ["-n", "default", "--keys", str(rows), "--value-bytes", "1000"]

    def measure(self, rows: int, *words: str) -> dict[str, Any]:
        """Returns the report of a load with keys that no load before it has drawn."""
        seed = str(random.randrange(1, 1 << 30))
        command = [str(self.binaries / "meridian-bench"), *self.bench(rows), *words]
        command += ["--no-fill", "--json", "--seed", seed, "--seconds", str(ROUND_S)]
        done = subprocess.run(
            command, env=self.environment, check=True, capture_output=True, text=True
        )
        return dict(json.loads(done.stdout))

    def fill(self, rows: int) -> None:
        words = ["-o", "get", "--in-flight", "128", "--seconds", "1"]
        self.run("meridian-bench", *self.bench(rows), *words)

    def tables(self) -> list[Path]:
        return list(self.home.rglob("*.sst"))

    def pid(self, name: str = "n1") -> int:
        return int((self.home / f"run/{name}.pid").read_text())

    def figure(self, file: str, name: str) -> int:
        return figure_of(self.pid(), file, name)

    def drop_files_from_cache(self) -> None:
        for path in filter(Path.is_file, self.home.rglob("*")):
            with contextlib.suppress(FileNotFoundError), path.open("rb") as file:
                os.fsync(file.fileno())
                os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)


def figure_of(pid: int, file: str, name: str) -> int:
    found = re.search(name + r":\s+(\d+)", Path(f"/proc/{pid}/{file}").read_text())
    assert found is not None
    return int(found[1])


def wait_until(condition: Callable[[], object], what: str) -> None:
    deadline = time.monotonic() + PATIENCE_S
    while not condition():
        if time.monotonic() > deadline:
            raise SystemExit(f"benchmarks/scale: waited {PATIENCE_S} s in vain until {what}")
        time.sleep(0.5)  # A status page costs the node some milliseconds.


def status(port: int = HTTP_PORT) -> dict[str, Any]:
    """Returns /status, or nothing while the process does not answer."""
    try:
        with OPENER.open(f"http://127.0.0.1:{port}/status", timeout=PATIENCE_S) as answer:
            return dict(json.load(answer))
    except OSError:
        return {}


def metric(name: str, port: int = HTTP_PORT) -> float:
    with OPENER.open(f"http://127.0.0.1:{port}/metrics", timeout=PATIENCE_S) as answer:
        found = re.search(rf"^meridian_node_{name}\S* (\S+)$", answer.read().decode(), re.MULTILINE)
    return float("nan" if found is None else found[1])


@contextlib.contextmanager
def sandbox(binaries: Path, memory_mb: int, text: str = "", *options: str) -> Iterator[Sandbox]:
    """Without the text of a topology it has one node."""
    with tempfile.TemporaryDirectory(prefix="meridian-scale-") as home:
        box = Sandbox(binaries, Path(home), memory_mb, text or topology_text())
        try:
            box.run("meridian", "dev", "up", "--topology", str(box.topology), *options)
            yield box
        finally:
            box.run("meridian", "dev", "down")


@contextlib.contextmanager
def running(command: list[str], node: Sandbox) -> Iterator[subprocess.Popen[bytes]]:
    quiet = subprocess.DEVNULL
    with subprocess.Popen(command, env=node.environment, stdout=quiet, stderr=quiet) as process:
        try:
            yield process
        finally:
            process.kill()


@contextlib.contextmanager
def kept_cold(directory: Path) -> Iterator[None]:
    """Drops the table files under the directory from the page cache, ten times a second."""
    stop = threading.Event()

    def drop() -> None:
        while not stop.wait(0.1):
            for folder, _, names in os.walk(directory):
                for path in (Path(folder, name) for name in names if name.endswith(".sst")):
                    with contextlib.suppress(FileNotFoundError), path.open("rb") as file:
                        os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)

    os.sync()
    with ThreadPoolExecutor(1) as pool:
        dropping = pool.submit(drop)
        try:
            yield
        finally:
            stop.set()
            dropping.result()
