"""Measures job queues in a home, in turns with Kvrocks."""

import concurrent.futures
import itertools
import selectors
import socket
import statistics
import subprocess
import time
from pathlib import Path
from typing import Callable, Sequence

from tests.harness.checks import Failure
from tests.harness.resp import encode
from tests.harness.usage import cpu_us

from .load import PATIENCE_S, connected, drive
from .systems import System
from .turns import Turn, median
from .workloads import value

BULLMQ = Path(__file__).with_name("bullmq.mjs")
PRODUCERS = WORKERS = 25
POP, POP_LINES = encode(b"BRPOP", b"jobs", b"0"), 5
# Among many workers, Kvrocks 2.14 leaves some asleep beside waiting jobs until their timeout.
BRIEF_POP, NILS = encode(b"BRPOP", b"jobs", b"0.1"), (b"*-1\r\n", b"$-1\r\n")
# A worker's BRPOP has no reply to wait for, so it is given this long to arrive.
TIME_TO_BLOCK_S = 0.01


def push(key: bytes = b"jobs") -> bytes:
    return encode(b"LPUSH", key, value())


def pop_all(workers: Sequence[socket.socket], count: int) -> float:
    """Keeps every worker popping, and returns the instant at which the last job has arrived."""
    last_job_at = time.monotonic()
    with selectors.DefaultSelector() as selector:
        for worker in workers:
            selector.register(worker, selectors.EVENT_READ, worker)
            worker.sendall(BRIEF_POP)
        while selector.get_map():
            if time.monotonic() > last_job_at + PATIENCE_S:
                raise Failure(f"{count} jobs have not reached a worker")
            for key, _ in selector.select(PATIENCE_S):
                if key.data.recv(5, socket.MSG_PEEK) in NILS:
                    key.data.recv(5)
                else:
                    await_lines(key.data, POP_LINES)
                    count, last_job_at = count - 1, time.monotonic()
                if count > 0:
                    key.data.sendall(BRIEF_POP)
                else:
                    selector.unregister(key.data)
    return last_job_at


def plain_jobs(system: System, count: int) -> float:
    """Returns the seconds from the first push to the last pop."""
    with (connected(system.ports, PRODUCERS) as producers,
          connected(system.ports, WORKERS) as workers,
          concurrent.futures.ThreadPoolExecutor() as pool):
        began = time.monotonic()
        ended = pool.submit(pop_all, workers, count)
        drive(producers, (push() for _ in range(count)), lines=1)
        return ended.result() - began


def bullmq_jobs(system: System, count: int) -> float:
    """Returns the seconds from the first addition to the last completion."""
    done = subprocess.run(["node", str(BULLMQ), system.name, str(count), *map(str, system.ports)],
                          capture_output=True, text=True)
    if done.returncode != 0:
        raise Failure(f"BullMQ has failed on {system.name}:\n{done.stderr[:1000]}")
    return float(done.stdout)


def turn_of(system: System, run: Callable[[System, int], float], count: int) -> Turn:
    before = cpu_us(system.pids)
    seconds = run(system, count)
    system.catch_up()
    return Turn((cpu_us(system.pids) - before) / count, seconds * 1e6 / count)


def compare_rates(title: str, pair: Sequence[System], run: Callable[[System, int], float],
                  count: int, turns: int) -> None:
    """The systems alternate in going first, after a turn that warms them up."""
    results: list[list[Turn]] = [[] for _ in pair]
    for number in range(turns + 1):
        for system, result in list(zip(pair, results))[::-1 if number % 2 else 1]:
            result.append(turn_of(system, run, count))
    ours, theirs = (result[1:] for result in results)
    ratios = [b.wall_us / a.wall_us for a, b in zip(ours, theirs)]
    a, b = median(ours), median(theirs)
    spread = f"{min(ratios):.2f}-{max(ratios):.2f}"
    print(f"{title:30}{1e6 / a.wall_us:10,.0f}{1e6 / b.wall_us:10,.0f}"
          f"{statistics.median(ratios):8.2f}{spread:>12}{a.cpu_us:12.0f}{b.cpu_us:10.0f}",
          flush=True)


def print_latencies(system: System, samples: int) -> None:
    """Producer and worker use each pair of nodes equally often."""
    writes, arrivals = [], []
    nodes = len(system.ports)
    with connected(system.ports, nodes) as producers, connected(system.ports, nodes) as workers:
        for link in (*producers, *workers):
            link.settimeout(PATIENCE_S)
        pairs = itertools.cycle(itertools.product(producers, workers))
        for producer, worker in itertools.islice(pairs, samples):
            time.sleep(TIME_TO_BLOCK_S)
            began = time.monotonic()
            drive([producer], iter([push(b"unwatched")]), lines=1)
            writes.append(time.monotonic() - began)
            worker.sendall(POP)
            time.sleep(TIME_TO_BLOCK_S)
            began = time.monotonic()
            producer.sendall(push())
            await_lines(worker, POP_LINES)
            arrivals.append(time.monotonic() - began)
            await_lines(producer, 1)
    write, arrival = statistics.median(writes), statistics.median(arrivals)
    print(f"{system.name}: an LPUSH takes {write * 1e3:.2f} ms, and its job reaches a waiting "
          f"worker in {arrival * 1e3:.2f} ms: {arrival / write:.2f} times as long. "
          f"The p99 of that is {statistics.quantiles(arrivals, n=100)[-1] * 1e3:.2f} ms.")


def await_lines(link: socket.socket, lines: int) -> None:
    while lines > 0:
        data = link.recv(65536)
        if not data or b"-" in data:
            raise Failure(f"unexpected reply: {data[:200]!r}")
        lines -= data.count(b"\n")


def run_default_tests(system: System, requests: int) -> None:
    """redis-benchmark ends at the first error in a reply."""
    done = subprocess.run(f"redis-benchmark -h 127.0.0.1 -p {system.ports[0]} -n {requests} --csv"
                          .split(), capture_output=True, text=True)
    rates = [line.replace('"', "").split(",")[:2] for line in done.stdout.splitlines()[1:]]
    if done.returncode != 0 or not rates:
        raise Failure(f"redis-benchmark has not run to the end:\n{done.stdout}{done.stderr}")
    print(f"redis-benchmark has run its {len(rates)} default tests on {system.name} to the end, "
          f"with {requests:,} requests each. Requests a second:")
    for name, rate in rates:
        print(f"  {name:40}{float(rate):10,.0f}")


def measure(ours: System, theirs: System, turns: int, is_quick: bool) -> None:
    jobs = 1000 if is_quick else 10_000
    print(f"Medians of {turns} turns. CPU is that of all servers for a job.")
    print(f"{'':30}{'jobs a second':>20}{'ratio of rates':>20}{'CPU, us':>22}")
    print(f"{'':30}{ours.name:>10}{theirs.name:>10}{'median':>8}{'range':>12}"
          f"{ours.name:>12}{theirs.name:>10}", flush=True)
    for title, run, count in (("LPUSH with BRPOP", plain_jobs, jobs),
                              ("BullMQ", bullmq_jobs, jobs // 4)):
        compare_rates(f"{title}, {count:,} jobs", (ours, theirs), run, count, turns)
    for system in (ours, theirs):
        print_latencies(system, 108 if is_quick else 900)
    run_default_tests(ours, 1000 if is_quick else 100_000)
