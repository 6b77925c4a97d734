"""Checks that scripts/weaken-rules still finds each rule, since that script runs only at night."""

import unittest

from scripts.weaken_rules import ROOT, WEAKENINGS


class WeakeningsTest(unittest.TestCase):

    def test_each_rule_is_in_its_file_once(self):
        for name, weakening in WEAKENINGS.items():
            with self.subTest(name):
                source = (ROOT / "src" / weakening.file).read_text()
                self.assertEqual(source.count(weakening.rule), 1, weakening.rule)


if __name__ == "__main__":
    unittest.main()
