"""Starts and stops the systems that are measured: Meridian, Kvrocks and Valkey."""

import contextlib
import json
import os
import re
import socket
import subprocess
import tempfile
import time
from pathlib import Path
from typing import Callable, Iterator, NamedTuple, Sequence

from . import second_region
from .load import PATIENCE_S, Failure

TOPOLOGY = Path(__file__).resolve().parents[2] / "config/topologies/one-region.yaml"
HOME_TOPOLOGY = TOPOLOGY.with_name("one-region-home.yaml")
KVROCKS_PORTS = (7396, 7397, 7398)


class System(NamedTuple):
    """Clients connect to `ports`. `catch_up` returns once the replicas have all writes."""
    name: str
    ports: Sequence[int]
    pids: Sequence[int]
    catch_up: Callable[[], None] = lambda: None


def cpu_us(pids: Sequence[int]) -> float:
    tasks = (task for pid in pids for task in Path(f"/proc/{pid}/task").glob("*/schedstat"))
    return sum(int(task.read_text().split()[0]) for task in tasks) / 1e3


def wait_until(condition: Callable[[], bool], what: str) -> None:
    deadline = time.monotonic() + PATIENCE_S
    while not condition():
        if time.monotonic() > deadline:
            raise Failure(f"waited {PATIENCE_S} s in vain until {what}")
        time.sleep(0.02)


class Sandbox(NamedTuple):
    """A system of `meridian dev up`."""
    bin_dir: Path
    home: Path
    memory: str | None = None

    def run(self, *words: str | Path) -> subprocess.CompletedProcess[str]:
        settings = {"MERIDIAN_HOME": str(self.home)}
        if self.memory:
            settings["MERIDIAN_MEMORY"] = self.memory
        return subprocess.run([self.bin_dir.resolve() / "meridian", *words], capture_output=True,
                              text=True, env=os.environ | settings)

    def require(self, *words: str | Path) -> str:
        done = self.run(*words)
        if done.returncode != 0:
            raise Failure(f"`meridian {' '.join(map(str, words))}` failed with {self.bin_dir}:\n"
                          f"{done.stdout}{done.stderr}")
        return done.stdout

    def is_finalized(self) -> bool:
        status = self.run("upgrade", "status", "--json")
        # Exit status 2 is from a release that has no such command, and nothing to finalize.
        return status.returncode == 2 or (
            status.returncode == 0 and json.loads(status.stdout)["state"] == "finalized")

    def pids(self, pattern: str) -> dict[str, int]:
        return {file.stem: int(file.read_text().split()[0])
                for file in sorted(self.home.glob(f"run/{pattern}.pid"))}


@contextlib.contextmanager
def sandbox(bin_dir: Path, topology: str, memory: str | None = None) -> Iterator[Sandbox]:
    with tempfile.TemporaryDirectory(prefix="meridian-") as home:
        box = Sandbox(bin_dir, Path(home), memory)
        (box.home / "first.yaml").write_text(topology)
        try:
            box.require("dev", "up", "--topology", box.home / "first.yaml")
            wait_until(box.is_finalized, "the system has finalized its format")
            yield box
        finally:
            box.run("dev", "down")


def with_nodes(topology: str, nodes: int) -> str:
    """Takes a sample of three nodes a region, and leaves one or all of them."""
    if nodes == 3:
        return topology
    topology = re.sub(r".*\{id: [23], rack.*\n", "", topology)
    return re.sub(r"replicas: \{.*?\}", lambda copies: copies[0].replace(": 3", ": 1"), topology)


def redis_ports(topology: str) -> list[int]:
    return [int(port) for port in re.findall(r"redis: (\d+)", topology)]


@contextlib.contextmanager
def meridian(name: str, bin_dir: Path, port_shift: int = 0, nodes: int = 3,
             has_second_region: bool = False, sample: Path = TOPOLOGY) -> Iterator[System]:
    """The ports and processes are those of the first region."""
    text = re.sub(r"\b76\d\d\b", lambda port: str(int(port[0]) + port_shift), sample.read_text())
    if sample == TOPOLOGY:
        # A baseline may be too old for these fields.
        text = re.sub(r"allow_flush: true, |  db: .*\n", "", text)
    text = with_nodes(text, nodes)
    with sandbox(bin_dir, second_region.added_to(text) if has_second_region else text) as box:
        yield System(name, redis_ports(text), list(box.pids("us-east-*").values()))


def replication(port: int) -> dict[str, str]:
    """Returns that section of a server's INFO, or nothing while it does not answer."""
    with contextlib.suppress(ConnectionError), socket.create_connection(
            ("127.0.0.1", port), PATIENCE_S) as link, link.makefile("rb") as stream:
        link.sendall(b"INFO replication\r\n")
        head = stream.readline()
        if head.startswith(b"$"):
            return dict(re.findall(r"(\w+):(.*)\r", stream.read(int(head[1:])).decode()))
    return {}


@contextlib.contextmanager
def kvrocks_server(program: str, port: int, settings: str) -> Iterator[int]:
    """Yields the process id. All settings but the given ones and the sync are the defaults."""
    with tempfile.TemporaryDirectory(prefix="kvrocks-") as home:
        config, log = Path(home, "kvrocks.conf"), Path(home, "output")
        config.write_text(f"bind 127.0.0.1\nport {port}\ndir {home}\nlog-dir stdout\n"
                          f"rocksdb.write_options.sync yes\n{settings}\n")
        with log.open("w") as output, subprocess.Popen(
                [program, "-c", config], stdout=output, stderr=output) as server:
            try:
                wait_until(lambda: server.poll() is not None or bool(replication(port)),
                           "Kvrocks answers")
                if server.poll() is not None:
                    raise Failure(f"Kvrocks did not start:\n{log.read_text()}")
                yield server.pid
            finally:
                server.kill()


@contextlib.contextmanager
def kvrocks(program: str, nodes: int = 3) -> Iterator[System]:
    primary, *replicas = ports = KVROCKS_PORTS[:nodes]

    def have_caught_up() -> bool:
        wanted = replication(primary).get("master_repl_offset")
        return all(info.get("master_link_status") == "up" and info["slave_repl_offset"] == wanted
                   for info in map(replication, replicas))

    def catch_up() -> None:
        wait_until(have_caught_up, "the replicas of Kvrocks have all writes")

    with contextlib.ExitStack() as stack:
        pids = [stack.enter_context(kvrocks_server(
            program, port, "" if port == primary else f"slaveof 127.0.0.1 {primary}"))
            for port in ports]
        catch_up()
        yield System("Kvrocks", [primary], pids, catch_up)


@contextlib.contextmanager
def valkey(program: str) -> Iterator[System]:
    """One server, which syncs its log before each answer."""
    port = KVROCKS_PORTS[0]
    with tempfile.TemporaryDirectory(prefix="valkey-") as home, subprocess.Popen(
            [program, "--bind", "127.0.0.1", "--port", str(port), "--dir", home, "--save", "",
             "--appendonly", "yes", "--appendfsync", "always"],
            stdout=subprocess.DEVNULL) as server:
        try:
            wait_until(lambda: bool(replication(port)), "Valkey answers")
            yield System("Valkey", [port], [server.pid])
        finally:
            server.kill()
