"""The checks that the programs in Python share. One that passes prints its name."""

import subprocess
import sys
import time
from pathlib import Path

FOLDER = Path(__file__).resolve().parent
PATIENCE_SECONDS = 90


def check(what, expected, found):
    if found != expected:
        sys.exit(f"{what}: {found!r}, not {expected!r}")
    print(what, flush=True)


def until(what, expected, look):
    deadline = time.monotonic() + PATIENCE_SECONDS
    while (found := look()) != expected and time.monotonic() < deadline:
        time.sleep(0.1)
    check(what, expected, found)


def start_python(*arguments, environment=None):
    """The process can import this folder's modules, and its output is kept out of the checks."""
    settings = [f"{name}={value}" for name, value in (environment or {}).items()]
    return subprocess.Popen(["env", f"PYTHONPATH={FOLDER}", *settings, sys.executable, "-B",
                             *arguments], stdout=sys.stderr)
