"""Runs an earlier release's whole conformance suite, with its own clients, against today's servers.

The suite is unchanged. Each part starts its own system with today's harness and `meridian dev up`.
"""

import os
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

from tests.harness import ROOT
from tests.harness.checks import require
from tests.harness.programs import environment

from .releases import CPP_RUNNER

SOURCES = ("clients", "docs/clients")
# The suites do not play these files to the client in browser mode.
NOT_FOR_BROWSERS = {"encrypted", "faults"}
PART_SECONDS = 900


def _parts(folder: Path, old: Path, new: Path) -> Iterator[tuple[str, list[str | Path]]]:
    """These are the parts that the release's own cmake/tests.cmake runs."""
    suite = folder / "conformance.py"
    in_browser = ",".join(sorted({file.stem for file in folder.glob("*.json")} - NOT_FOR_BROWSERS))
    yield "javascript", [suite, new, "node", folder / "runner.mjs"]
    yield "browser", [suite, "--only", in_browser, new, "node", folder / "runner.mjs", "browser"]
    yield "python", [suite, new, sys.executable, folder / "runner.py"]
    if (old / CPP_RUNNER).exists():
        yield "cpp", [suite, "--only", "values,types,faults", "--without",
                      "regions,http,conveniences", new,
                      sys.executable, Path(__file__).with_name("without_merge.py"),
                      old / CPP_RUNNER]
    for name in ("pages", "etags"):
        if (folder / f"{name}.py").exists():
            yield name, [folder / f"{name}.py", new]


def run(source: Path, old: Path, new: Path, logs: Path) -> Iterator[str]:
    """Yields a line for each part that has passed. `source` holds the release's SOURCES."""
    logs.mkdir(exist_ok=True)
    modules = os.pathsep.join(map(str, (source, source / "clients/python", ROOT)))
    for name, arguments in _parts(source / "clients/conformance", old, new):
        log = logs / f"conformance-{name}.log"
        with log.open("w") as output:
            done = subprocess.run([sys.executable, "-B", *arguments],
                                  env=environment() | {"PYTHONPATH": modules},
                                  stdin=subprocess.DEVNULL, stdout=output, stderr=output,
                                  timeout=PART_SECONDS)
        lines = log.read_text().splitlines()
        others = [line for line in lines if not line.startswith(("ok ", "left out "))]
        require(done.returncode == 0,
                "\n".join([f"the old conformance suite fails in its part {name}:", *others[-20:]]))
        cases = sum(line.startswith("ok ") for line in lines)
        yield f"the old conformance suite passes: {name}" + (f", {cases} cases" if cases else "")
