"""Measures what the clients of two nodes feel while the third runs only a tenth of the time."""

import contextlib
import os
import signal
import socket
import statistics
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from typing import Iterator

from tests.harness.checks import Failure

from .load import connected
from .systems import System
from .workloads import put

CONNECTIONS = 16
SECONDS = 5
PERIOD_S = 0.1


def latencies_ms(link: socket.socket, until: float) -> list[float]:
    taken = []
    while (began := time.monotonic()) < until:
        link.sendall(put())
        if (reply := link.recv(4096)) != b"+OK\r\n":
            raise Failure(f"unexpected reply: {reply!r}")
        taken.append((time.monotonic() - began) * 1e3)
    return taken


def report(title: str, system: System) -> float:
    """Prints one line about the SETs at all nodes but the first, and returns their p99."""
    with connected(system.ports[1:], CONNECTIONS) as links, ThreadPoolExecutor(CONNECTIONS) as pool:
        until = time.monotonic() + SECONDS
        taken = [ms for each in pool.map(latencies_ms, links, [until] * CONNECTIONS) for ms in each]
    p99 = statistics.quantiles(taken, n=100)[-1]
    print(f"{title:28}{len(taken) / SECONDS:8,.0f} SETs a second, p99 {p99:6.1f} ms", flush=True)
    return p99


@contextlib.contextmanager
def starving(pid: int) -> Iterator[None]:
    done = threading.Event()

    def starve() -> None:
        while not done.wait(PERIOD_S / 10):
            os.kill(pid, signal.SIGSTOP)
            time.sleep(PERIOD_S * 9 / 10)
            os.kill(pid, signal.SIGCONT)

    thread = threading.Thread(target=starve)
    thread.start()
    try:
        yield
    finally:
        done.set()
        thread.join()


def measure(system: System) -> None:
    report("warming up", system)
    healthy = report("healthy", system)
    with starving(system.pids[0]):
        report(f"the first {SECONDS} s starved", system)
        starved = report(f"the next {SECONDS} s", system)
    print(f"The p99 is {starved / healthy:.2f} times the healthy one.")
