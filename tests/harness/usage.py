"""Reads from /proc what processes use."""

import re
from collections.abc import Iterable
from pathlib import Path


def is_alive(pid: int) -> bool:
    """A sandbox's processes are not ours to reap, so a dead one may linger as a zombie."""
    try:
        status = Path(f"/proc/{pid}/status").read_text()
    except OSError:
        return False
    return "\nState:\tZ" not in status or "\nThreads:\t1\n" not in status


def cpu_us(pids: Iterable[int]) -> float:
    """Counts the threads that are still running."""
    tasks = (task for pid in pids for task in Path(f"/proc/{pid}/task").glob("*/schedstat"))
    return sum(int(task.read_text().split()[0]) for task in tasks) / 1e3


def figure_of(pid: int, file: str, name: str) -> int:
    """Reads a line of a file such as `io`, which counts bytes, or `status`, which counts KiB."""
    return int(re.findall(rf"(?m)^{name}:\s+(\d+)", Path(f"/proc/{pid}/{file}").read_text())[0])
