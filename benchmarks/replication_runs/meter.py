"""Times a transfer, and notes what each process spends on it."""

import contextlib
import itertools
import resource
import time
from collections.abc import Callable, Iterable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from tests.harness.checks import require
from tests.harness.layout import Process
from tests.harness.usage import cpu_us, figure_of
from tests.harness.web import fetch_metrics

Figures = dict[str, Any]
Curve = Sequence[tuple[float, float]]  # A point has the seconds, and the share that has arrived.
SAMPLE_S = 0.2
STALL_S = 120


def total(processes: Iterable[Process], metric: str) -> float:
    """Adds up the series that begin so. A process that does not listen has counted nothing."""
    counted = 0.0
    for process in processes:
        with contextlib.suppress(OSError):
            counted += sum(value for series, value in fetch_metrics(process.http_port).items()
                           if series.startswith(f"meridian_{metric}"))
    return counted


def arrivals(nodes: Sequence[Process], rows: int) -> Callable[[], float]:
    """Returns a function that tells which share of the rows the nodes have stored since now."""
    before = total(nodes, "node_rows_applied_total")
    return lambda: (total(nodes, "node_rows_applied_total") - before) / (rows * len(nodes))


def middle_of(curve: Curve) -> list[float] | None:
    """Returns when a tenth and nine tenths had arrived, unless the samples cannot tell."""
    if not any(0.1 <= share < 0.9 for _, share in curve) or curve[-1][1] < 0.9:
        return None
    return [next(early + (late - early) * (wanted - less) / (more - less)
                 for (early, less), (late, more) in itertools.pairwise(curve) if more >= wanted)
            for wanted in (0.1, 0.9)]


def follow(command: Callable[[], object], share: Callable[[], float],
           is_done: Callable[[], object]) -> Curve:
    """The command runs beside the sampling, since it may return only when all has arrived."""
    curve, began, advanced = [(0.0, 0.0)], time.monotonic(), 0.0
    with ThreadPoolExecutor(1) as pool:
        running = pool.submit(command)
        while True:
            time.sleep(SAMPLE_S)
            arrived, now = share(), time.monotonic() - began
            if arrived > curve[-1][1]:
                advanced = now
            curve.append((now, arrived))
            require(now - advanced < STALL_S, f"nothing arrived for {STALL_S} s, at {arrived:.0%}")
            # Asking costs the servers CPU, so it waits until the rows have stopped coming.
            if running.done() and (arrived >= 1 or advanced < now):
                running.result()
                if is_done():
                    return curve


def commands_cpu_us() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return (usage.ru_utime + usage.ru_stime) * 1e6


def transfer(pids: Callable[[], Mapping[str, int]], command: Callable[[], object],
             share: Callable[[], float], is_done: Callable[[], object]) -> Figures:
    """`pids` gives the servers that run. The command may start more."""
    before, commands = {pid: cpu_us([pid]) for pid in pids().values()}, commands_cpu_us()
    for pid in before:
        Path(f"/proc/{pid}/clear_refs").write_text("5")  # This resets the peak of its memory.
    curve = follow(command, share, is_done)
    servers = pids().items()
    return {"whole_s": curve[-1][0], "middle_s": middle_of(curve), "curve": curve,
            "cpu_us": {name: cpu_us([pid]) - before.get(pid, 0) for name, pid in servers},
            "commands_cpu_us": commands_cpu_us() - commands,
            "peak_mib": {name: figure_of(pid, "status", "VmHWM") / 1024 for name, pid in servers}}


def rows_a_second(figures: Figures) -> tuple[float, float | None]:
    """Returns the rate of a whole transfer, and that from a tenth to nine tenths."""
    rows, middle = figures["rows"], figures["middle_s"]
    return rows / figures["whole_s"], 0.8 * rows / (middle[1] - middle[0]) if middle else None
