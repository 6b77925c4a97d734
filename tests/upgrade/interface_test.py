"""Holds today's programs to the interface that the last release's manual shows.

    tests/run tests/upgrade/interface_test.py BIN_DIR

Additions pass. If users gain from a break, add it to BREAKS and give its step in the changelog.
"""

import sys
import tempfile
import unittest
from pathlib import Path

from interface import RECORDS, declared, facts
from interface.manual import Manual
from interface.observer import observe
from tests.harness import ROOT
from tests.harness.programs import isolate_network
from tests.upgrade.rolling.releases import PREVIOUS

# Maps each deliberate break, as this test prints it, to the words by which the changelog names it.
BREAKS = {
    "try GET /kv/$longest-key!: status 413": "limits bind only new writes",
    "try GET /kv/$longest-key!: .error = too_large": "limits bind only new writes",
    "try redis SENTINEL GET-MASTER-ADDR-BY-NAME mymaster: answers ['127.0.0.1', '18731']":
        "The Redis port does not answer `SENTINEL`",
    "try redis SENTINEL REPLICAS mymaster: answers []": "The Redis port does not answer `SENTINEL`",
}


class InterfaceTest(unittest.TestCase):
    binaries: Path
    maxDiff = None

    def test_what_the_last_manual_shows_still_holds(self) -> None:
        recorded = facts.load(RECORDS / f"{PREVIOUS}.txt")
        self.assertCountEqual(facts.breaks(recorded, observe(self.binaries, recorded)), BREAKS)

    def test_the_changelog_names_each_deliberate_break(self) -> None:
        changelog = (ROOT / "docs/changelog.md").read_text()
        section = changelog.partition(f"\n## Coming from {PREVIOUS}\n")[2].partition("\n## ")[0]
        text = " ".join(section.split())
        self.assertEqual([one for one, words in BREAKS.items() if not words or words not in text],
                         [])

    def test_only_what_a_manual_names_is_recorded(self) -> None:
        folder = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="meridian-")))
        (folder / "docs/adr").mkdir(parents=True)
        (folder / "docs/openapi.yaml").touch()
        (folder / "docs/adr/0001.md").write_text("`meridian load --batch`, `hidden_total`")
        (folder / "README.md").write_text("`meridian load --window` is 256. It prints `rows`, and "
                                          "counts `loads_total` of any size.")
        manual = Manual(folder)
        self.assertEqual(
            manual.declared({"meridian load": set(), "meridian load --batch": set(),
                             "meridian load --window": {"default 256", "at most 4096"},
                             "meridian hot": set(), "meridian hot --window": set()}),
            {"meridian load": set(), "meridian load --window": {"default 256"}})
        shown = {"exits 0", ".rows is an array", "meridian_node_loads_total is a counter"}
        hidden = {".rows[].size is a number", "meridian_node_hidden_total is a counter"}
        self.assertEqual(manual.answered("try meridian load", shown | hidden), shown)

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
