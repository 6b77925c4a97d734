"""Runs the `$` lines of a page of the manual.

What follows a command is what it must print, and "..." stands for any text. A command that must
print something is repeated until it does, because regions replicate asynchronously.
"""

import re
import subprocess
from collections.abc import Callable

from . import ROOT
from .case import SandboxTest
from .checks import PATIENCE_SECONDS, poll, require


def examples(page: str) -> list[tuple[str, str]]:
    """Returns each command with the pattern of its output."""
    found = re.findall(r"^ {4}\$ (.*)\n((?: {4}(?!\$).*\n)*)", (ROOT / page).read_text(),
                       re.MULTILINE)
    return [(command, ".*".join(map(re.escape, " ".join(output.split()).split("..."))))
            for command, output in found if not command.startswith("export PATH=")]


def blocks(page: str, language: str) -> list[str]:
    return re.findall(rf"(?ms)^```{language}\n(.*?)^```", (ROOT / page).read_text())


def follow_runbook(run: Callable[[str], subprocess.CompletedProcess[str]], command: str,
                   pattern: str) -> None:
    """A runbook shows only a part of the output, and names any exit status other than 0."""
    status = int(command.partition("# exit status ")[2] or 0)

    def is_as_written(done: subprocess.CompletedProcess[str]) -> bool:
        return done.returncode == status and bool(re.search(pattern, " ".join(done.stdout.split())))

    done = poll(lambda: run(command), PATIENCE_SECONDS if pattern else 0, until=is_as_written)
    require(is_as_written(done), f"{command}\nexits with {done.returncode}:\n{done.stdout}")


class PageTest(SandboxTest):
    def as_installed(self, command: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run([ROOT / "tests/process/as-installed", command], cwd=self.folder,
                              env=self.box.environment, text=True, stdin=subprocess.DEVNULL,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT)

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
