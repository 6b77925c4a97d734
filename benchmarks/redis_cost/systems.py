"""Describes the systems that are measured: Meridian, Kvrocks and Valkey."""

import contextlib
import re
import subprocess
import tempfile
from pathlib import Path
from typing import Callable, ContextManager, Iterator, NamedTuple, Sequence

from tests.harness import ROOT
from tests.harness.checks import wait_until
from tests.harness.resp import Connection, RedisError
from tests.harness.servers import redis_server, serving

from ..sandboxes import measured_sandbox
from . import second_region
from .load import PATIENCE_S, Driver, redis_driver

TOPOLOGY = ROOT / "benchmarks/one-region-merged.yaml"
HOME_TOPOLOGY = ROOT / "config/topologies/one-region.yaml"
KVROCKS_PORTS = (7396, 7397, 7398)


class System(NamedTuple):
    """Clients connect to `ports`. `catch_up` returns once the replicas have all writes."""
    name: str
    ports: Sequence[int]
    pids: Sequence[int]
    catch_up: Callable[[], None] = lambda: None
    driver: Callable[[Sequence[int], int], ContextManager[Driver]] = redis_driver


def with_nodes(topology: str, nodes: int) -> str:
    """Takes a sample of three nodes a region, and leaves one or all of them."""
    if nodes == 3:
        return topology
    topology = re.sub(r".*\{id: [23], rack.*\n", "", topology)
    return re.sub(r"replicas: \{.*?\}", lambda copies: copies[0].replace(": 3", ": 1"), topology)


def knows_merge(bin_dir: Path) -> bool:
    """A baseline may be of a release before 0.6."""
    version = subprocess.check_output([bin_dir / "meridian", "--version"], text=True)
    return [int(number) for number in re.findall(r"\d+", version)[:2]] >= [0, 6]


def redis_ports(topology: str) -> list[int]:
    return [int(port) for port in re.findall(r"redis: (\d+)", topology)]


@contextlib.contextmanager
def meridian(name: str, bin_dir: Path, port_shift: int = 0, nodes: int = 3,
             has_second_region: bool = False, sample: Path = TOPOLOGY,
             reads_nearest: bool = False) -> Iterator[System]:
    """The ports and processes are those of the first region."""
    text = re.sub(r"\b76\d\d\b", lambda port: str(int(port[0]) + port_shift), sample.read_text())
    if sample == TOPOLOGY:
        # A baseline may be too old for these fields.
        text = re.sub(r"allow_flush: true, |, sentinel: \d+|  db: .*\n", "", text)
    if reads_nearest:
        text = text.replace("policy: lww", "policy: lww, read_level: one")
    text = with_nodes(text, nodes)
    whole = second_region.added_to(text) if has_second_region else text
    if has_second_region and knows_merge(bin_dir):
        whole += "merge: loose\n"
    with measured_sandbox(bin_dir, whole) as box:
        # Exit status 2 is from a release that has no such command, and nothing to finalize.
        if box.try_run("upgrade", "status").returncode != 2:
            box.await_newest_format(PATIENCE_S)
        yield System(name, redis_ports(text), list(box.pids("us-east-*").values()))


def replication(port: int) -> dict[str, str]:
    """Returns that section of a server's INFO, or nothing while it does not answer."""
    with (contextlib.suppress(ConnectionError, RedisError),
          Connection.to_port(port, seconds=PATIENCE_S) as server):
        return dict(re.findall(r"(\w+):(.*)\r", server.text("INFO replication")))
    return {}


@contextlib.contextmanager
def kvrocks_server(program: str, port: int, settings: str) -> Iterator[int]:
    """Yields the process id. All settings but the given ones and the sync are the defaults."""
    with tempfile.TemporaryDirectory(prefix="kvrocks-") as home:
        config = Path(home, "kvrocks.conf")
        config.write_text(f"bind 127.0.0.1\nport {port}\ndir {home}\nlog-dir stdout\n"
                          f"rocksdb.write_options.sync yes\n{settings}\n")
        with serving([program, "-c", config], Path(home), port, PATIENCE_S) as pid:
            yield pid


@contextlib.contextmanager
def kvrocks(program: str, nodes: int = 3) -> Iterator[System]:
    primary, *replicas = ports = KVROCKS_PORTS[:nodes]

    def have_caught_up() -> bool:
        wanted = replication(primary).get("master_repl_offset")
        return all(info.get("master_link_status") == "up" and info["slave_repl_offset"] == wanted
                   for info in map(replication, replicas))

    def catch_up() -> None:
        wait_until(have_caught_up, "the replicas of Kvrocks to have all writes", PATIENCE_S, 0.02)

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
    with redis_server(port, "--appendonly", "yes", "--appendfsync", "always", program=program,
                      seconds=PATIENCE_S) as pid:
        yield System("Valkey", [port], [pid])
