"""Runs a system with `meridian dev`, in a folder of its own.

    topology.yaml    commands.log    home/data/NAME/    home/logs/NAME.log    home/run/NAME.pid
"""

import contextlib
import json
import os
import subprocess
import tempfile
import time
from collections.abc import Container, Iterator, Mapping
from pathlib import Path
from typing import Any

from .checks import PATIENCE_SECONDS, require, wait_until
from .programs import environment


class Sandbox:
    def __init__(self, folder: Path, binaries: Path, settings: Mapping[str, str] | None = None,
                 command_seconds: float | None = None) -> None:
        """`settings` are variables for the environment of all commands and processes."""
        self.folder = folder.resolve()
        self.binaries = binaries.resolve()
        self.home = self.folder / "home"
        self.topology = self.folder / "topology.yaml"
        self.environment = {**environment(), "MERIDIAN_HOME": str(self.home),
                            "PATH": f"{self.binaries}:{os.environ['PATH']}", **(settings or {})}
        self._command_seconds = command_seconds
        self.folder.mkdir(parents=True, exist_ok=True)

    def note(self, line: str) -> None:
        with (self.folder / "commands.log").open("a") as log:
            print(f"{time.strftime('%T')} {time.time() * 1000:.0f} {line}", file=log)

    def try_run(self, *words: str | Path,
                program: str = "meridian") -> subprocess.CompletedProcess[str]:
        self.note(f"$ {program} {' '.join(map(str, words))}")
        done = subprocess.run([self.binaries / program, *words], cwd=self.folder,
                              env=self.environment, stdin=subprocess.DEVNULL, capture_output=True,
                              errors="replace", timeout=self._command_seconds)
        self.note(f"exit {done.returncode}\n{done.stdout}{done.stderr}")
        return done

    def run(self, *words: str | Path, program: str = "meridian", ok: Container[int] = (0,)) -> str:
        """Returns the output of a command whose exit status must be `ok`."""
        done = self.try_run(*words, program=program)
        require(done.returncode in ok, f"`{' '.join(map(str, done.args))}` exited with "
                                       f"{done.returncode}: {done.stdout}{done.stderr}")
        return done.stdout

    def up(self, topology: str, *options: str) -> None:
        """Starts the processes of this text of a topology file."""
        self.topology.write_text(topology)
        self.run("dev", "up", "--topology", self.topology.name, *options)

    def await_newest_format(self, seconds: float = PATIENCE_SECONDS) -> None:
        def is_finalized() -> bool:
            status = self.try_run("upgrade", "status", "--json")
            return status.returncode == 0 and json.loads(status.stdout)["state"] == "finalized"

        wait_until(is_finalized, "the system to take the newest format", seconds)

    def home_status(self, placement: str) -> dict[str, Any]:
        done = self.try_run("home", "status", placement, "--json")
        require(done.stdout.startswith("{"), f"`home status` failed: {done.stderr}")
        return dict(json.loads(done.stdout)[placement])

    def pid(self, name: str) -> int:
        return int((self.home / f"run/{name}.pid").read_text().split()[0])

    def pids(self, pattern: str) -> dict[str, int]:
        files = sorted(self.home.glob(f"run/{pattern}.pid"))
        return {file.stem: self.pid(file.stem) for file in files}

    def disk(self, node: str) -> Path:
        return self.home / "data" / node

    def logs(self, lines: int = 5) -> str:
        """Returns the last lines of each process, for the message of a failure."""
        return "".join(f"\n== {log.name}\n"
                       + "\n".join(log.read_text(errors="replace").splitlines()[-lines:])
                       for log in sorted(self.home.glob("logs/*.log")))


@contextlib.contextmanager
def temporary_sandbox(binaries: Path, topology: str, *options: str,
                      settings: Mapping[str, str] | None = None,
                      command_seconds: float | None = None) -> Iterator[Sandbox]:
    """Yields a system that is up. Its processes and files end with the block."""
    with tempfile.TemporaryDirectory(prefix="meridian-") as folder:
        box = Sandbox(Path(folder), binaries, settings, command_seconds)
        try:
            box.up(topology, *options)
            yield box
        except BaseException as error:
            if isinstance(error, OSError):
                error.add_note(box.logs(15))  # They may say why a node stopped answering.
            box.try_run("dev", "down")
            raise
        box.run("dev", "down")


def all_follow(home: Mapping[str, Any]) -> bool:
    """Tells from a `home_status` whether every region votes, and is under a second behind."""
    return bool(home["serves"]) and "regions" in home and all(
        one["voter"] and one["heard"] and one["copy"] == "complete"
        and (one["behind_ms"] or 0) < 1000 for one in home["regions"].values())
