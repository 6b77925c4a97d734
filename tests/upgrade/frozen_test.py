"""Checks that the golden files and fixtures of the earlier releases are unchanged.

frozen.sha256 lists them in the format of `sha256sum`. New golden bytes go into new files.
"""

import hashlib
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
LINES = Path(__file__).with_name("frozen.sha256").read_text().splitlines()
CHECKSUMS = {ROOT / name: checksum for checksum, name in map(str.split, LINES)}


class Frozen(unittest.TestCase):
    def test_every_listed_file_is_unchanged(self):
        for path, checksum in CHECKSUMS.items():
            with self.subTest(str(path.relative_to(ROOT))):
                self.assertEqual(hashlib.sha256(path.read_bytes()).hexdigest(), checksum,
                                 "this file is frozen; put new bytes into a new file")

    def test_every_fixture_is_listed(self):
        files = [path for folder in ("format2", "format3", "format4", "format5", "interface")
                 for path in (ROOT / "tests/fixtures" / folder).rglob("*")]
        fixtures = {path for path in files if path.is_file()}
        self.assertTrue(fixtures)
        self.assertEqual(fixtures - CHECKSUMS.keys(), set())


if __name__ == "__main__":
    unittest.main()
