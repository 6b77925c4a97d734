"""The checks that the programs in Python share. One that passes prints its name."""

import subprocess
import sys
from pathlib import Path

from tests.harness import ROOT
from tests.harness.checks import poll

FOLDER = Path(__file__).resolve().parent
PATIENCE_SECONDS = 90


def check(what, expected, found):
    if found != expected:
        sys.exit(f"{what}: {found!r}, not {expected!r}")
    print(what, flush=True)


def until(what, expected, look):
    check(what, expected, poll(look, PATIENCE_SECONDS, until=lambda found: found == expected))


def start_python(*arguments, environment=None):
    """The process can import this folder's modules, and its output is kept out of the checks."""
    settings = [f"{name}={value}" for name, value in (environment or {}).items()]
    return subprocess.Popen(["env", f"PYTHONPATH={FOLDER}:{ROOT}", *settings, sys.executable, "-B",
                             *arguments], stdout=sys.stderr)
