"""Runs the runbooks' commands in a seeded random order on real, encrypted processes.

Clients write in every region throughout, half of them at global_quorum, and a ledger outside the
system records what is acknowledged. The steps are:

  fail-back    a region is lost, and returns with its disks
  restore      a region is lost with its disks, and is restored from a backup
  destroy      a region is lost for good, and is removed
  rescue       a region is removed as dead, and its writes are then rescued
  add          a region joins; this also happens whenever only two are left
  remove       a region is drained, leaves and is removed
  restore-all  all regions are lost with their disks, and are restored from backups

A drill fails if a region is called safe while it lacks a write, if anything that it waits for takes
more than 90 s (180 s for one command), or if a write is lost whose loss was not announced. Only
restore-all may lose a write at global_quorum. The seed fixes the choices, but not the timing.

Three more steps follow on a second system, which also has a home with standbys:

  full-disk     the disk of the home's sequencer is full, and then all of its region nearly are
  hung-disk     no sync ends at the home's sequencer, and then in all of its region
  silent-names  the home's region is lost, and lookups of its host names get no answer

They fail unless `meridian status` tells of the fault, clients go on, and nothing is lost. hung-disk
needs cc, and the other two need root. A step that lacks this is reported as not run.

--homes drills a home with standbys instead, in regions that are 40 ms apart and not encrypted.
Every region has clients of redis-py's Sentinel, with a timeout of 2 s.

  --survives region  They run a job queue, a lock and transfers between accounts. The home's region
                     is destroyed N times and comes back empty, and N times it is cut off: both
                     ways, outbound or inbound. The drill fails if an acknowledged job or transfer
                     is lost, the lock has two holders, the accounts do not add up through some
                     region, or a client is not served again without an operator. A gap is the time
                     between two answers to one client.
  --survives node    They make transfers. N times in three regions and N times in two, the home's
                     region is cut off; then it is killed, stays so, or is destroyed, and a standby
                     is promoted. The drill fails if `home promote` names a wrong time, three
                     regions lose over 5 s, or `home discarded` omits a write of a surviving disk.

It listens on ports from 19100 (with --homes also from 6900) of 127.0.0.1, as root in a network
namespace of its own. After a failure, the logs, the disks, the ledger and a record of all commands
are kept, except for the disks of a system with full-disk, which are in memory.

Exit status: 0 everything held, 1 something did not, 2 wrong usage, no build, or a step that --steps
names was not run.
"""

import argparse
import importlib.util
import os
import shutil
import signal
import subprocess
import sys
import tempfile
from pathlib import Path

from tests.harness import ROOT
from tests.harness.checks import Failure, require
from tests.harness.programs import build, copy_programs, isolate_network

from .outages import OUTAGE_STEPS, OutageDrill
from .report import LEGEND, OUTAGE_LEGEND
from .steps import STEPS, Drill

DEBIAN_PYTHON = "/usr/bin/python3"
ALL_STEPS = STEPS + OUTAGE_STEPS


def step_list(text: str) -> list[str]:
    steps = text.split(",")
    if not set(steps) <= set(ALL_STEPS):
        raise argparse.ArgumentTypeError(f"the steps are {', '.join(ALL_STEPS)}")
    return steps


def positive(text: str) -> int:
    if int(text) < 1:
        raise argparse.ArgumentTypeError("it must be at least 1")
    return int(text)


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="scripts/drill", description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--seed", type=int, default=1, help="the first seed (default 1)")
    parser.add_argument("--seeds", type=positive, metavar="N",
                        help="run N drills, each on a new system (default 1)")
    parser.add_argument("--steps", type=step_list, metavar="STEP,...",
                        help="take these, in the seed's order (default: each once)")
    parser.add_argument("--destroy", type=positive, metavar="N",
                        help="destroy one of three regions at N random moments: the same as "
                             "--steps destroy --seeds N")
    parser.add_argument("--homes", type=positive, metavar="N",
                        help="drill a home with standbys, with N incidents of each sort")
    parser.add_argument("--survives", choices=("region", "node"),
                        help="the setting of that home (default region)")
    parser.add_argument("--nodes", type=int, choices=range(1, 7), default=3, metavar="N",
                        help="of each region, 1 to 6 (default 3)")
    parser.add_argument("--bin", type=Path, metavar="DIR",
                        help="use these programs instead of building them")
    parser.add_argument("--plant-loss", action="store_true",
                        help="undo a write at the end, to show that the ledger check fails")
    parser.add_argument("--keep", action="store_true", help="keep the files after a success too")
    arguments = parser.parse_args()
    if arguments.destroy and (arguments.steps or arguments.seeds):
        parser.error("--destroy goes with neither --steps nor --seeds")
    if arguments.homes and (arguments.steps or arguments.destroy):
        parser.error("--homes goes with neither --steps nor --destroy")
    if arguments.survives and not arguments.homes:
        parser.error("--survives needs --homes")
    arguments.seeds = arguments.destroy or arguments.seeds or 1
    steps = ["destroy"] if arguments.destroy else arguments.steps or ALL_STEPS
    arguments.incidents = [step for step in steps if step in STEPS]
    arguments.outages = [step for step in steps if step in OUTAGE_STEPS]
    return arguments


def provide_redis_py() -> None:
    """Starts the drill again with Debian's Python, if the one on PATH lacks the module."""
    if importlib.util.find_spec("redis") is None:
        subprocess.run([ROOT / "scripts/install-dependencies", "--only", "python3-redis"])
        if sys.executable != DEBIAN_PYTHON:
            os.execv(DEBIAN_PYTHON, [DEBIAN_PYTHON, *sys.orig_argv[1:]])
        importlib.invalidate_caches()
    require(importlib.util.find_spec("redis"), "--homes needs the Python module redis")


def run(seed: int, folder: Path, binaries: Path, arguments: argparse.Namespace) -> set[str]:
    """Returns the steps that were not run."""
    if not arguments.homes:
        setup = binaries, arguments.nodes, seed
        if arguments.incidents:
            Drill(folder, *setup).run(arguments.incidents, arguments.plant_loss)
        if not arguments.outages:
            return set()
        return OutageDrill(folder / "outages", *setup).run(arguments.outages, arguments.plant_loss)
    from .homes import failovers  # Only this drill needs redis-py.

    # A sandbox's processes would outlive the drill, unless it stops them.
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    failovers.drill(folder, binaries, arguments.nodes, seed, arguments.survives or "region",
                    arguments.homes, arguments.plant_loss)
    return set()


def passes(seed: int, folder: Path, binaries: Path, arguments: argparse.Namespace,
           not_run: set[str]) -> bool:
    print(f"== seed {seed}", flush=True)
    try:
        not_run.update(run(seed, folder, binaries, arguments))
    except (Failure, subprocess.TimeoutExpired) as error:
        print(f"seed {seed} FAILED: {error}", flush=True)
        return False
    if not arguments.keep:
        shutil.rmtree(folder)
    return True


def main() -> int:
    arguments = parse_arguments()
    folder = None
    try:
        if arguments.homes:
            provide_redis_py()
        folder = Path(tempfile.mkdtemp(prefix="meridian-drill-"))
        # The copy keeps a build during the drill from changing the programs.
        binaries = copy_programs(arguments.bin or build(), folder / "bin")
    except (Failure, OSError) as error:
        if folder:
            shutil.rmtree(folder)
        print(f"drill: {error}", file=sys.stderr)
        return 2
    isolate_network()
    seeds = range(arguments.seed, arguments.seed + arguments.seeds)
    not_run: set[str] = set()
    failed = [seed for seed in seeds
              if not passes(seed, folder / str(seed), binaries, arguments, not_run)]
    print()
    for legend, steps in (LEGEND, arguments.incidents), (OUTAGE_LEGEND, arguments.outages):
        if set(steps) - not_run and not arguments.homes:
            print(f"{legend}\n")
    if failed or arguments.keep:
        print(f"logs, disks, commands and the ledger are in {folder}")
    else:
        shutil.rmtree(folder)
    if not_run:
        print(f"NOT RUN: {', '.join(sorted(not_run))}")
        if arguments.steps and not failed:
            return 2
    print(f"FAILED: seeds {', '.join(map(str, failed))}" if failed else "PASSED")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
