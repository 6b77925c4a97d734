"""Upgrades three regions from an earlier release to this one under load, and checks the result.

It installs what is missing, builds the earlier release from git once, and builds this one. From 0.5
it then replaces the processes one by one, and takes a gateway and a whole region back and forward
again. A home with two standbys is under load too, and moves between the releases. So is a cache,
and there are large keys and values. The topology file is never edited. No request may fail for a
client that tries the next node, and every region must hold every acknowledged write. Regions and
nodes of each release then lose their disks, and are filled by the other. Last, the clients of 0.5
must pass its whole conformance suite against the new servers.

From an older release or format, a single new node or gateway must give up. The whole system is then
stopped and started anew, after which the old servers must be refused.

It listens on ports 18100 to 18339 of 127.0.0.1 and on free ones from 20000, as root in a network
namespace of its own. MERIDIAN_JOBS limits the number of compilers. After a failure, logs, disks and
the ledger are kept.

Exit status: 0 everything held, 1 something did not, 2 wrong usage or no build.
"""

import argparse
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

from tests.harness import ROOT
from tests.harness.checks import Failure
from tests.harness.programs import copy_programs, isolate_network

from . import conformance, releases
from .fills import Fills
from .rollout import Rollout, report


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="scripts/upgrade-test", description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--from", dest="release", choices=releases.RELEASES,
                        default=releases.PREVIOUS,
                        help="the earlier release (default %(default)s)")
    parser.add_argument("--unfinalized", action="store_true",
                        help="begin with a system that still has the format before its release's")
    parser.add_argument("--old-bin", type=Path, metavar="DIR",
                        help="use these programs instead of building the earlier release; its C++ "
                             f"client is tested only if {releases.CPP_RUNNER} is among them")
    parser.add_argument("--bin", type=Path, metavar="DIR",
                        help="use these programs instead of building this release")
    parser.add_argument("--only", choices=("rollout", "fills", "conformance"), help="run one part")
    parser.add_argument("--plaintext", action="store_true", help="run without credentials")
    parser.add_argument("--plant-loss", action="store_true",
                        help="undo a few writes at the end, to show that the ledger check fails")
    parser.add_argument("--keep", action="store_true", help="keep the files after a success too")
    arguments = parser.parse_args()
    if arguments.only not in (None, "rollout") and (arguments.plaintext or arguments.plant_loss
                                                    or arguments.unfinalized):
        parser.error("--plaintext, --plant-loss and --unfinalized concern the rollout")
    if arguments.unfinalized and releases.RELEASES[arguments.release].format < 4:
        parser.error("--unfinalized needs release 0.4 or later")
    if arguments.release != releases.PREVIOUS:
        if arguments.only not in (None, "rollout"):
            parser.error(f"--only {arguments.only} needs release {releases.PREVIOUS}")
        arguments.only = "rollout"
    return arguments


def main() -> int:
    arguments = parse_arguments()
    release = releases.RELEASES[arguments.release]
    folder = Path(tempfile.mkdtemp(prefix="meridian-upgrade-"))
    try:
        releases.install_dependencies()
        source = releases.extract(release, folder / "old-source", *conformance.SOURCES)
        old = releases.programs_of(release, arguments.old_bin)
        # The copy keeps a build during the test from changing the programs.
        new = copy_programs(arguments.bin or releases.build(ROOT), folder / "bin")
    except (Failure, OSError) as error:
        shutil.rmtree(folder)
        print(f"upgrade-test: {error}", file=sys.stderr)
        return 2
    isolate_network()
    try:
        if arguments.only in (None, "rollout"):
            first_format = release.format - 1 if arguments.unfinalized else release.format
            Rollout(folder, release, first_format, source, old, new).run(not arguments.plaintext,
                                                                         arguments.plant_loss)
        if arguments.only in (None, "fills"):
            Fills(folder / "fills", old, new).run()
        if arguments.only in (None, "conformance"):
            for line in conformance.run(source, old, new, folder / "logs"):
                report(line)
    except (Failure, subprocess.TimeoutExpired) as error:
        print(f"FAILED: {error}\nlogs, disks and the ledger are in {folder}")
        return 1
    if arguments.keep:
        print(f"logs, disks and the ledger are in {folder}")
    else:
        shutil.rmtree(folder)
    if arguments.only in (None, "conformance") and not (old / releases.CPP_RUNNER).exists():
        print(f"the old C++ client was not tested: {old} has no {releases.CPP_RUNNER}")
    print("PASSED")
    return 0


if __name__ == "__main__":
    sys.exit(main())
