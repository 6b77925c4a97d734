"""Runs the `$` lines of a page of the manual.

What follows a command is what it must print, and "..." stands for any text. A command that must
print something is repeated until it does, because regions replicate asynchronously.
"""

import re

from . import ROOT
from .case import SandboxTest
from .checks import poll


def examples(page: str) -> list[tuple[str, str]]:
    """Returns each command with the pattern of its output."""
    found = re.findall(r"^ {4}\$ (.*)\n((?: {4}(?!\$).*\n)*)", (ROOT / page).read_text(),
                       re.MULTILINE)
    return [(command, ".*".join(map(re.escape, " ".join(output.split()).split("..."))))
            for command, output in found if not command.startswith("export PATH=")]


class PageTest(SandboxTest):
    def follow(self, command: str, pattern: str) -> None:
        if not pattern:
            self.shell(command)
            return
        # Only a terminal gets the quotes from redis-cli, and no progress meter from curl.
        aliases = "shopt -s expand_aliases; alias curl='curl -s' redis-cli='redis-cli --no-raw'"
        (self.folder / "example").write_text(f"{aliases}\n{command}\n")
        matches = re.compile(pattern).fullmatch
        said = poll(lambda: " ".join(self.shell("bash example", None).split()), 30, until=matches)
        if not matches(said):
            self.fail(f"{command}\nprints: {said}")
