"""Records the flags, routes, fields, metrics, exit codes and defaults in a release's manual.

It observes the release's programs several times, and keeps what held every time. It builds the
release unless scripts/upgrade-test has. tests/fixtures/README.md describes the result.
"""

import argparse
import tempfile
from pathlib import Path

from interface import RECORDS, facts
from interface.manual import SOURCES, Manual
from interface.observer import observe
from tests.harness.checks import Failure
from tests.harness.programs import isolate_network
from tests.upgrade.rolling import releases

OBSERVATIONS = 3


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("release", choices=releases.RELEASES)
    parser.add_argument("--old-bin", type=Path, metavar="DIR",
                        help="use these programs instead of building the release")
    arguments = parser.parse_args()
    output = RECORDS / f"{arguments.release}.txt"
    if output.exists():
        parser.error(f"{output} exists already")
    release = releases.RELEASES[arguments.release]
    try:
        binaries = releases.programs_of(release, arguments.old_bin)
        with tempfile.TemporaryDirectory(prefix="meridian-manual-") as folder:
            manual = Manual(releases.extract(release, Path(folder), *SOURCES))
        isolate_network()
        runs = [observe(binaries, manual=manual) for _ in range(OBSERVATIONS)]
    except (Failure, OSError) as error:
        raise SystemExit(f"record_interface.py: {error}")
    steady = {subject: set.intersection(*(run[subject] for run in runs)) for subject in runs[0]}
    for subject, statements in steady.items():
        for statement in sorted(set.union(*(run[subject] for run in runs)) - statements):
            print(f"left out, because it varies: {subject}: {statement}")
    facts.save(steady, output)
    print(f"{output}: {len(steady)} subjects, {sum(map(len, steady.values()))} statements")


if __name__ == "__main__":
    main()
