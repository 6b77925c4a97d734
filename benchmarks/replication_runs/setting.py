"""What is stored, and the system that stores it."""

import hashlib
from collections.abc import Iterator, Sequence
from contextlib import AbstractContextManager
from dataclasses import dataclass
from pathlib import Path

from tests.harness.layout import Process, region_of
from tests.harness.sandbox import Sandbox

from ..sandboxes import measured_sandbox
from ..scale_runs.stores import budget

SOURCE, TARGET, NEW = "source", "target", "new"
FIRST_PORTS = {SOURCE: 7600, TARGET: 7700, NEW: 7800}
PATIENCE_S = 3600
MEMBERS_OF_A_COMMAND = 500


@dataclass(frozen=True)
class Store:
    title: str
    value_bytes: int = 1000
    copies: int = 1
    memory_mb: int = 512
    is_set: bool = False
    is_cold: bool = False


STORES = {
    "plain": Store("1 KB"),
    "three": Store("1 KB, three copies", copies=3),
    "cold": Store("1 KB, cold", memory_mb=128, is_cold=True),
    "small": Store("100 bytes", value_bytes=100),
    "set": Store("one set", value_bytes=16, is_set=True),
}


@dataclass(frozen=True)
class Setting:
    store: Store
    rows: int
    memory_mb: int
    delay_ms: int
    wan_mbit: int
    seconds: float  # This is the length of a load whose latency is measured.

    @property
    def worn_rows(self) -> int:
        """So many rows are overwritten and collected before a measurement."""
        return self.rows // 20

    def processes(self, *regions: str) -> list[Process]:
        return [process for name in regions
                for process in region_of(name, FIRST_PORTS[name], self.store.copies)]

    def nodes(self, *regions: str) -> list[Process]:
        return [process for process in self.processes(*regions) if not process.is_gateway]

    def gateway(self, region: str) -> Process:
        return self.processes(region)[-1]

    def sandbox(self, binaries: Path, topology: str) -> AbstractContextManager[Sandbox]:
        return measured_sandbox(
            binaries, topology, "--wan-delay-ms", str(self.delay_ms),
            "--wan-mbit", str(self.wan_mbit),
            settings=budget(self.memory_mb) | {"MERIDIAN_CUT_SECONDS": "2"})

    def on_members(self, verb: str, count: int) -> Iterator[Sequence[object]]:
        """Yields the commands that add or remove the first members of the large set."""
        for first in range(0, count, MEMBERS_OF_A_COMMAND):
            numbers = range(first, min(first + MEMBERS_OF_A_COMMAND, count))
            yield [verb, "large", *(hashlib.shake_128(b"%d" % number).digest(self.store.value_bytes)
                                    for number in numbers)]
