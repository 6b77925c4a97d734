"""Runs the examples of the README and of two pages of docs/ in the default sandbox.

What follows a command is what it must print, and "..." stands for any text. A command that must
print something is repeated until it does, because regions replicate asynchronously.
"""

import re
import unittest

from tests.harness import ROOT
from tests.harness.case import SandboxTest
from tests.harness.checks import poll
from tests.harness.layout import sample_topology


def examples(page="README.md"):
    """Returns each command with the pattern of its output."""
    found = re.findall(r"^ {4}\$ (.*)\n((?: {4}(?!\$).*\n)*)", (ROOT / page).read_text(),
                       re.MULTILINE)
    return [(command, ".*".join(map(re.escape, " ".join(output.split()).split("..."))))
            for command, output in found if not command.startswith("export PATH=")]


class ReadmeTest(SandboxTest):

    def setUp(self):
        super().setUp()
        self.up(sample_topology("three-regions"))

    def follow(self, command, pattern):
        if not pattern:
            self.shell(command)
            return
        # Only a terminal gets the quotes from redis-cli, and no progress meter from curl.
        aliases = "shopt -s expand_aliases; alias curl='curl -s' redis-cli='redis-cli --no-raw'"
        (self.folder / "example").write_text(f"{aliases}\n{command}\n")
        said = []

        def matches():
            said[:] = self.shell("bash example", None).split()
            return re.fullmatch(pattern, " ".join(said))

        if not poll(matches, 30):
            self.fail(f"{command}\nprints: {' '.join(said)}")

    def test_sixteen_databases_and_then_the_examples(self):
        for number in range(16):
            client = self.connect(7131)
            client("SELECT", number)
            self.assertEqual(client("INCR", "own"), 1, f"database {number}")
        client("FLUSHDB")
        self.assertEqual([client("EXISTS", "own"), self.connect(7131)("EXISTS", "own")], [0, 1])
        self.connect(7131)("FLUSHDB")

        readers = {command.split()[0] for command, pattern in examples()
                   if "greeting" in command and "hello" in pattern}
        self.assertEqual(readers, {"redis-cli", "curl", "meridian"})
        for command, pattern in examples():
            self.follow(command, pattern)

    def test_the_recipes(self):
        recipes = examples("docs/recipes.md")
        self.assertGreaterEqual(len(recipes), 10)
        for command, pattern in recipes:
            self.follow(command, pattern)

    def test_how_it_works(self):
        steps = examples("docs/how-it-works.md")
        self.assertGreaterEqual(len(steps), 10)
        for command, pattern in steps:
            self.follow(command, pattern)


if __name__ == "__main__":
    unittest.main()
