"""Follows the pages of docs/guides, in a folder that stands for examples/shop."""

import re
import shutil
import unittest

from tests.harness import ROOT
from tests.harness.pages import PageTest, examples


def block(page, language):
    [code] = re.findall(rf"(?ms)^```{language}\n(.*?)^```", (ROOT / page).read_text())
    return code


class GuidesTest(PageTest):
    def setUp(self):
        super().setUp()
        shutil.copy(ROOT / "examples/shop/topology.yaml", self.box.topology)
        del self.box.environment["MERIDIAN_HOME"]
        self.addCleanup(self.box.try_run, "dev", "down")

    def test_an_application_in_three_regions(self):
        page = "docs/guides/application.md"
        self.assertIn(block(page, "yaml"), self.box.topology.read_text())
        *steps, erase = examples(page)
        for step in steps:
            self.follow(*step)
        program = block(page, "python")
        (self.folder / "program.py").write_text(program)
        printed = re.findall(r"(?m)^print.*  # (.*)", program)
        self.assertTrue(printed)
        self.follow("/usr/bin/python3 program.py", re.escape(" ".join(printed)))
        self.follow(*erase)

    def test_losing_a_region_and_getting_it_back(self):
        start, *steps = examples("docs/guides/lost-region.md")
        self.assertGreaterEqual(len(steps), 10)
        self.follow(*start)
        # On a starved machine, the home can fail over while the system starts.
        self.follow("meridian home move queues us-east", ".*is in us-east, and serves")
        for step in steps:
            self.follow(*step)


if __name__ == "__main__":
    unittest.main()
