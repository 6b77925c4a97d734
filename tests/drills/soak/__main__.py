"""Runs mixed load with faults for a long time, and fails if what the servers use keeps rising.

Three regions of three nodes, 40 ms apart, hold merged data and a home with standbys. Clients in
every region overwrite, delete and expire a bounded set of keys, run scripts, queues and locks,
reconnect, and vanish in the middle of commands. About once a minute a node is killed or paused, a
gateway restarts, a link is cut, the home is cut off, or a region is killed.

Between the faults it measures the disk of each node, the CPU of all servers for one command, and
the memory (without RocksDB's caches) and open files of the two regions that never restart. The
first quarter of the run is left out. A figure keeps rising if it grows twice in a row from one
quarter to the next, by 5% (CPU: 10%) and more than its noise, or if it doubles in the last one.
Some garbage is kept for 25 minutes (docs/sizing.md), so a run of under 100 can fail with no leak.

It also fails if a process ends by itself, a kind of request never succeeds, or a client is not
served again 90 s after a fault. It does not check the data: scripts/drill does. It listens on the
ports of `scripts/drill --homes`. After a failure, the logs, the disks and samples.csv are kept.

Exit status: 0 nothing keeps rising, 1 something does or failed, 2 wrong usage or no build.
"""

import argparse
import shutil
import signal
import subprocess
import sys
import tempfile
from pathlib import Path

from tests.harness.checks import Failure
from tests.harness.programs import build, copy_programs, isolate_network

from ..__main__ import positive
from .rounds import Soak

MINUTES_MIN = 4  # Fewer give too few samples.


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="scripts/soak", description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("minutes", type=positive, metavar="MINUTES", help="such as 120")
    parser.add_argument("--rate", type=positive, default=300, metavar="N",
                        help="at most so many commands a second, of all clients (default 300)")
    parser.add_argument("--seed", type=int, default=1, help="of the choices (default 1)")
    parser.add_argument("--bin", type=Path, metavar="DIR",
                        help="use these programs instead of building them")
    parser.add_argument("--keep", action="store_true", help="keep the files after a success too")
    arguments = parser.parse_args()
    if arguments.minutes < MINUTES_MIN:
        parser.error(f"a trend takes at least {MINUTES_MIN} minutes")
    return arguments


def main() -> int:
    arguments = parse_arguments()
    folder = Path(tempfile.mkdtemp(prefix="meridian-soak-"))
    try:
        # The copy keeps a build during the soak from changing the programs.
        binaries = copy_programs(arguments.bin or build(), folder / "bin")
    except (Failure, OSError) as error:
        shutil.rmtree(folder)
        print(f"soak: {error}", file=sys.stderr)
        return 2
    isolate_network()
    # A sandbox's processes would outlive the soak, unless it stops them.
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    complaint = ""
    try:
        Soak(folder / "soak", binaries, arguments.rate, arguments.seed).run(arguments.minutes)
    except (Failure, OSError, subprocess.TimeoutExpired, KeyboardInterrupt) as error:
        complaint = str(error) or "it was interrupted"
    if complaint or arguments.keep:
        print(f"logs, disks and samples are in {folder}/soak")
    else:
        shutil.rmtree(folder)
    print(f"FAILED: {complaint}" if complaint else "PASSED")
    return 1 if complaint else 0


if __name__ == "__main__":
    sys.exit(main())
