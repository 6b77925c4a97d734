"""Measures how a large home is copied to a new standby, while clients overwrite its rows."""

import hashlib
import random
import socket
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Iterator, Sequence

from tests.harness.checks import Failure, poll, wait_until
from tests.harness.resp import Connection, array, encode
from tests.harness.sandbox import Sandbox, all_follow
from tests.harness.usage import figure_of

from ..sandboxes import measured_sandbox
from . import systems
from .load import PATIENCE_S, connected, drive
from .standbys import topology_with

BUDGET_MIB = 256
MOST_MIB = BUDGET_MIB * 1.25  # docs/sizing.md allows a burst this much.
ROWS_OF_A_REQUEST = 500
WRITERS, ROUNDS_A_SECOND = 25, 20
SLOWEST_ROWS_A_SECOND = 1000
UNTOUCHED_ROWS_READ = 50_000


class Rows:
    """Knows what each row must hold. Values do not compress."""

    def __init__(self, count: int, value_bytes: int = 100) -> None:
        self.count = count
        self.value_bytes = value_bytes
        self.versions: dict[int, int] = {}
        self.overwrites = 0
        self.longest_round_s = 0.0

    def pair(self, row: int) -> tuple[bytes, bytes]:
        seed = b"%d.%d" % (row, self.versions.get(row, 0))
        return b"row:%d" % row, hashlib.shake_128(seed).digest(self.value_bytes)

    def fill(self) -> Iterator[bytes]:
        for first in range(0, self.count, ROWS_OF_A_REQUEST):
            rows = range(first, min(first + ROWS_OF_A_REQUEST, self.count))
            yield encode(b"MSET", *(word for row in rows for word in self.pair(row)))

    def overwrite_until(self, links: Sequence[socket.socket], is_over: threading.Event) -> None:
        while not is_over.is_set():
            rows = random.sample(range(self.count), min(len(links), self.count))
            self.versions.update({row: self.versions.get(row, 0) + 1 for row in rows})
            began = time.monotonic()
            self.overwrites += drive(links, (encode(b"SET", *self.pair(row)) for row in rows), 1)
            took = time.monotonic() - began
            self.longest_round_s = max(self.longest_round_s, took)
            is_over.wait(1 / ROUNDS_A_SECOND - took)

    def check(self, port: int) -> int:
        """Reads all overwritten rows and a sample of the others, and returns their number."""
        sample = random.sample(range(self.count), min(UNTOUCHED_ROWS_READ, self.count))
        rows = sorted({*self.versions, *sample})
        with Connection.to_port(port, seconds=PATIENCE_S) as node:
            for at in range(0, len(rows), ROWS_OF_A_REQUEST):
                keys, values = zip(*map(self.pair, rows[at:at + ROWS_OF_A_REQUEST]))
                if (got := node.call("MGET", *keys)) != array(*values):
                    raise Failure(f"the copy differs at or after {keys[0]!r}: {got!r:.200}")
        return len(rows)


def add_standby(box: Sandbox, topology: str) -> None:
    (box.folder / "next.yaml").write_text(topology.replace("epoch: 1", "epoch: 2"))
    box.run("topology", "apply", box.folder / "next.yaml", "--version", "2", "--yes")


def copy(box: Sandbox, rows: Rows, ports: Sequence[int], topology: str) -> float:
    """Returns the seconds until the standby votes, and is less than a second behind."""
    is_over = threading.Event()
    with connected(ports, WRITERS) as links, ThreadPoolExecutor(1) as pool:
        load = pool.submit(rows.overwrite_until, links, is_over)
        began = time.monotonic()
        try:
            add_standby(box, topology)
            if not poll(lambda: load.done() or all_follow(box.home_status("large")),
                        PATIENCE_S + rows.count / SLOWEST_ROWS_A_SECOND, pause=1):
                raise Failure(f"the copy does not end:\n{box.try_run('home', 'status').stdout}")
        finally:
            is_over.set()
        load.result()
        return time.monotonic() - began


def measure(bin_dir: Path, nodes: int, count: int) -> None:
    before, after = (topology_with({"large": f"replicas: {{{regions}}}, survives: node"}, nodes)
                     for regions in ("us-east: 3", "us-east: 3, eu-west: 3"))
    ports, rows = systems.redis_ports(before), Rows(count)
    with measured_sandbox(bin_dir, before, settings={"MERIDIAN_MEMORY": f"{BUDGET_MIB}M"}) as box:
        box.await_newest_format(PATIENCE_S)
        wait_until(lambda: box.try_run("home", "status").returncode == 0, "the home to serve",
                   PATIENCE_S)
        began = time.monotonic()
        with connected(ports[:nodes], 4) as links:
            drive(links, rows.fill(), lines=1)
        print(f"{count:,} rows were written in {time.monotonic() - began:.0f} s", flush=True)
        pids = box.pids("us-east-*") | box.pids("eu-west-*")
        for pid in pids.values():
            Path(f"/proc/{pid}/clear_refs").write_text("5")  # This resets the peak.
        seconds = copy(box, rows, ports[:nodes], after)
        peaks = {name: figure_of(pid, "status", "VmHWM") / 1024 for name, pid in pids.items()}
        print(f"copied in {seconds:.0f} s, beside {rows.overwrites / seconds:.0f} SETs a second: "
              f"none failed, and none took over {rows.longest_round_s:.2f} s")
        print(f"peak MiB, with a budget of {BUDGET_MIB} for a node:",
              ", ".join(f"{name} {peak:.0f}" for name, peak in peaks.items()), flush=True)
        box.run("home", "move", "large", "eu-west")
        print(f"as the home, the copy gave the right value of all {rows.check(ports[nodes]):,} "
              "rows that were read")
    if max(peaks.values()) > MOST_MIB:
        raise Failure(f"a process took more than {MOST_MIB:.0f} MiB")
