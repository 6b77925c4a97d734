"""Measures replication over an emulated WAN, on a store that was overwritten and collected.

These parts share one system, and run in this order:

  catch-up      The rows are written during a cut, which is then healed. This loads the store, so
                it also runs before any other of these parts.
  wiped-region  A region starts again on empty disks.
  wiped-node    One node of three does. It needs --store three.
  restore       A backup is restored into an empty region.
  writes        The latency and the lag of 500 puts a second.
  capped        The p99 of 500 requests a second at the source, before and beside a fill that has a
                quarter of the rate of wiped-region. That part runs too.
  repair        Equal regions are compared. Then one loses a row in 1,000, and is repaired.
  new-region    A third region joins.
  compression   The bytes that JSON documents and random values take on the WAN.

These stand alone:

  standby       A home gets a standby.
  kvrocks       A replica of Kvrocks catches up, on loopback and unsynced. Not for three or cold.
  report        Prints the results that were kept as Markdown tables, and draws --plot.

The stores are:

  plain  random values of 1 KB, and one copy in each region
  three  the same with three copies in each region
  cold   like plain, but kept out of the page cache, and with a budget of 128 MiB instead of 512
  small  values of 100 bytes
  set    one set, whose members have 16 bytes

A result is kept once `meridian repair diff` has found nothing. It replaces the last one of that
part and store. The servers get the MERIDIAN_* variables, except that the benchmark sets their
memory, and lets them collect garbage every 2 s.

  benchmarks/replication                               every part that fits the store
  benchmarks/replication wiped-region --store set --rows 1000000
  benchmarks/replication report --plot docs/replication.svg

Needs the ports 6900 to 6910, 7396, 7397 and 7601 to 7840, and conda-forge's kvrocks for that part.
Exit status: 0 measured, 1 a step has failed or regions differ, 2 wrong usage.
"""

import argparse
import contextlib
import dataclasses
import shutil
import subprocess
import time
from collections.abc import Callable, Container, Generator, Iterator
from pathlib import Path

from tests.harness import ROOT
from tests.harness.checks import exit_on_failure, require

from ..sandboxes import callers_settings, default_binaries
from . import copies, report, service
from .meter import Figures
from .regions import Regions, topology
from .setting import SOURCE, STORES, TARGET, Setting, Store

PARTS = (*report.TRANSFERS, *report.OTHERS)


def fits(part: str, store: Store) -> bool:
    if part == "wiped-node":
        return store.copies > 1
    if part == "kvrocks":
        return store.copies == 1 and not store.is_cold
    return not store.is_set or part not in ("standby", *report.OTHERS)


def on_one_system(binaries: Path, setting: Setting,
                  wanted: Container[str]) -> Iterator[tuple[str, Figures]]:
    done: dict[str, Figures] = {}
    parts: dict[str, Callable[[Regions], Figures]] = {
        "catch-up": copies.catch_up, "wiped-region": copies.wiped_region,
        "wiped-node": copies.wiped_node, "restore": copies.restore, "writes": service.writes,
        "capped": lambda regions: service.capped(regions, done["wiped-region"]),
        "repair": service.repair, "new-region": copies.new_region,
        "compression": service.compression}
    with setting.sandbox(binaries, topology(setting, 1, SOURCE, TARGET)) as box:
        box.await_newest_format()
        regions = Regions(box, setting)
        for part in (part for part in parts if part in wanted):
            figures = parts[part](regions)
            regions.await_all()
            regions.require_equal()
            done[part] = figures | {"rows": setting.rows}
            yield part, {"table": figures} if part in report.OTHERS else figures


def run(told: argparse.Namespace, setting: Setting) -> Generator[tuple[str, Figures], None, None]:
    if shared := set(told.parts) - {"standby", "kvrocks", "report"}:
        needed = {"catch-up", "wiped-region"} if "capped" in shared else {"catch-up"}
        yield from on_one_system(told.bin, setting, shared | needed)
    if "standby" in told.parts:
        yield "standby", copies.standby(told.bin, setting)
    if "kvrocks" in told.parts:
        yield "kvrocks", copies.kvrocks(told.kvrocks, setting)


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="benchmarks/replication", description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    add = parser.add_argument
    add("parts", nargs="*", metavar="PART")
    add("--store", choices=STORES, default="plain")
    add("--rows", type=int, default=400_000, help="default: %(default)s")
    add("--memory-mb", type=int, help="each node's budget")
    add("--delay-ms", type=int, default=40, help="of the WAN, one way (default: %(default)s)")
    add("--wan-mbit", type=int, default=1000, help="default: %(default)s")
    add("--seconds", type=float, default=5, help="of writes and capped (default: %(default)s)")
    add("--bin", type=Path, default=default_binaries(),
        help="default: $MERIDIAN_BIN, or else build/optimized/bin")
    add("--kvrocks", default="kvrocks", help="default: the one on PATH")
    add("--results", type=Path, default=ROOT / "build/replication.json",
        help="default: build/replication.json")
    add("--plot", type=Path, help="the SVG file that report writes")
    told = parser.parse_intermixed_args()
    possible = [part for part in PARTS if fits(part, STORES[told.store])]
    told.parts = told.parts or possible
    for part in set(told.parts) - {*possible, "report"}:
        parser.error(f"the store {told.store} has no part {part}, but {', '.join(possible)}")
    for name, least in (("rows", 1000), ("memory_mb", 128), ("delay_ms", 0), ("wan_mbit", 1),
                        ("seconds", 0.1)):
        if (value := getattr(told, name)) is not None and not value >= least:
            parser.error(f"--{name.replace('_', '-')} must be at least {least}")
    if told.plot and "report" not in told.parts:
        parser.error("--plot needs the part report")
    if "kvrocks" in told.parts and not shutil.which(told.kvrocks):
        parser.error(f"{told.kvrocks} is not found: put it on PATH, or name it with --kvrocks")
    if set(told.parts) - {"kvrocks", "report"}:
        if subprocess.run([ROOT / "benchmarks/prepare", "replication", told.bin]).returncode != 0:
            raise SystemExit(2)
        for program in ("meridian", "meridian-bench"):
            if not (told.bin / program).is_file():
                parser.error(f"there is no {program} in {told.bin}")
    return told


def main() -> None:
    told, began = arguments(), time.monotonic()
    report.read(told.results)  # A wrong file is refused before anything is measured.
    store = STORES[told.store]
    setting = Setting(store, told.rows, told.memory_mb or store.memory_mb, told.delay_ms,
                      told.wan_mbit, told.seconds)
    with contextlib.closing(run(told, setting)) as parts:
        for part, figures in parts:
            figures |= dataclasses.asdict(setting) | {"variables": callers_settings()}
            print(f"[{time.monotonic() - began:3.0f} s] {part}, {store.title}. "
                  f"{report.line(part, figures)}", flush=True)
            report.keep(told.results, told.store, part, figures)
    if "report" in told.parts:
        results = report.read(told.results)
        require(results, f"there are no results in {told.results}")
        print(report.tables(results))
        if told.plot:
            told.plot.write_text(report.plot(results))


if __name__ == "__main__":
    with exit_on_failure("benchmarks/replication"):
        main()
