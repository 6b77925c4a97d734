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


@contextlib.contextmanager
def meridian(name: str, bin_dir: Path, port_shift: int = 0, nodes: int = 3,
             has_second_region: bool = False, sample: Path = TOPOLOGY) -> Iterator[System]:
    """The ports and processes are those of the first region."""
    with tempfile.TemporaryDirectory(prefix="meridian-") as home:
        def run(*words: str | Path) -> subprocess.CompletedProcess[str]:
            return subprocess.run([bin_dir.resolve() / "meridian", *words], capture_output=True,
                                  text=True, env=os.environ | {"MERIDIAN_HOME": home})

        def is_finalized() -> bool:
            status = run("upgrade", "status", "--json")
            # Exit status 2 is from a release that has no such command, and nothing to finalize.
            return status.returncode == 2 or (
                status.returncode == 0 and json.loads(status.stdout)["state"] == "finalized")

        text = re.sub(r"\b76\d\d\b", lambda port: str(int(port[0]) + port_shift),
                      sample.read_text())
        if sample == TOPOLOGY:
            # A baseline may be too old for these fields.
            text = re.sub(r"allow_flush: true, |  db: .*\n", "", text)
        if nodes == 1:
            text = re.sub(r".*\{id: [23], rack.*\n", "", text)
            text = re.sub(r"(replicas: \{[\w-]+): 3", r"\1: 1", text)
        topology = Path(home, sample.name)
        topology.write_text(second_region.added_to(text) if has_second_region else text)
        try:
            started = run("dev", "up", "--topology", topology)
            if started.returncode != 0:
                raise Failure(f"{name} did not start:\n{started.stdout}{started.stderr}")
            wait_until(is_finalized, f"{name} has finalized its format")
            files = sorted(Path(home, "run").glob("us-east-*.pid"))
            yield System(name, [int(port) for port in re.findall(r"redis: (\d+)", text)],
                         [int(file.read_text().split()[0]) for file in files])
        finally:
            run("dev", "down")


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
