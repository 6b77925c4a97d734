"""Runs the examples of the README and of two pages of docs/ in the default sandbox."""

import unittest

from tests.harness.layout import sample_topology
from tests.harness.pages import PageTest, examples


class ReadmeTest(PageTest):

    def setUp(self):
        super().setUp()
        self.up(sample_topology("three-regions"))

    def test_sixteen_databases_and_then_the_examples(self):
        regions = self.box.home_status("ordered")["regions"]
        self.assertEqual([region["voter"] for region in regions.values()], [True] * 3)
        for number in range(16):
            client = self.connect(7131)
            client("SELECT", number)
            self.assertEqual(client("INCR", "own"), 1, f"database {number}")
        client("FLUSHDB")
        self.assertEqual([client("EXISTS", "own"), self.connect(7131)("EXISTS", "own")], [0, 1])
        self.connect(7131)("FLUSHDB")

        readers = {command.split()[0] for command, pattern in examples("README.md")
                   if "greeting" in command and "hello" in pattern}
        self.assertEqual(readers, {"redis-cli", "curl", "meridian"})
        *steps, erase = examples("README.md")
        for command, pattern in steps:
            self.follow(command, pattern)
        self.assertIn("meridian dev down --purge", erase[0])  # The test's cleanup runs this.

    def test_the_recipes(self):
        recipes = examples("docs/recipes.md")
        self.assertGreaterEqual(len(recipes), 8)
        for command, pattern in recipes:
            self.follow(command, pattern)

    def test_how_it_works(self):
        steps = examples("docs/how-it-works.md")
        self.assertGreaterEqual(len(steps), 10)
        for command, pattern in steps:
            self.follow(command, pattern)


if __name__ == "__main__":
    unittest.main()
