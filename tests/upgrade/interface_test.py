"""Holds today's programs to the interface of each release in tests/fixtures/interface.

    tests/run tests/upgrade/interface_test.py BIN_DIR

Additions pass. If a failure is a corrected wrong result, add it to CORRECTIONS and the changelog.
"""

import sys
import tempfile
import unittest
from pathlib import Path

from interface import RECORDS, declared, facts
from interface.observer import observe
from tests.harness.programs import isolate_network
from tests.upgrade.rolling.releases import PREVIOUS

# Maps a release to the breaks that are accepted, each as this test prints it.
CORRECTIONS: dict[str, list[str]] = {}


class InterfaceTest(unittest.TestCase):
    binaries: Path
    maxDiff = None

    def test_what_each_release_offered_still_holds(self) -> None:
        records = sorted(RECORDS.glob("*.txt"))
        self.assertIn(PREVIOUS, [record.stem for record in records])
        for record in records:
            with self.subTest(release=record.stem):
                recorded = facts.load(record)
                self.assertCountEqual(facts.breaks(recorded, observe(self.binaries, recorded)),
                                      CORRECTIONS.get(record.stem, []))

    def test_changes_planted_in_a_help_page_are_noticed(self) -> None:
        folder = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="meridian-")))
        (folder / "meridiand").write_text(
            f"#!/bin/sh\n'{self.binaries}/meridiand' \"$@\" | sed -e 's/--salvage/--rescue/' "
            "-e 's/(default 512)/(default 256)/' -e 's/\\[0 - 64\\]/[0 - 32]/' "
            "-e 's/\\[1 - 3600\\]/[0 - 7200]/' -e 's/--secret TEXT/& REQUIRED/'\n")
        (folder / "meridiand").chmod(0o755)
        self.assertCountEqual(
            facts.breaks(declared.flags(self.binaries, "meridiand"),
                         declared.flags(folder, "meridiand")),
            ["meridiand --salvage: exists", "meridiand --disk-reserve-mb: default 512",
             "meridiand --connection-threads: at most 64", "meridiand: requires --secret"])

    def test_a_field_that_goes_or_changes_is_a_break_and_a_new_one_is_not(self) -> None:
        before = {"error": "gone", "rows": [{"id": 1, "name": "a"}], "size": 1}
        after = {"error": "bad_request", "rows": [{"id": "1", "added": True}], "size": 2.5}
        self.assertEqual(facts.broken(set(facts.shape(before)), set(facts.shape(after))),
                         [".error = gone", ".rows[].id is a number", ".rows[].name is a string"])


if __name__ == "__main__":
    if len(sys.argv) < 2 or sys.argv[1].startswith("-"):
        sys.exit(__doc__)
    InterfaceTest.binaries = Path(sys.argv.pop(1)).resolve()
    isolate_network()
    unittest.main()
