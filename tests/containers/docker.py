"""Gives a shell the few commands of Docker that the manual uses, on top of engine.py.

The shell's function `docker` sends its words here, and runs the line that it gets back.
"""

import argparse
import os
import shlex
import socket
import subprocess
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from .engine import Container, ContainerTest

FUNCTIONS = """
docker() { local line; echo "${*@Q}" >&"$ENGINE" && read -r -u "$ENGINE" line && eval "$line"; }
sudo() { "$@"; }
export -f docker sudo
"""
COMMAND_SECONDS = 300


class Docker:
    """All containers share the test's one network. `variables` are exported in the shell."""

    def __init__(self, test: ContainerTest, variables: dict[str, str]) -> None:
        self.containers: dict[str, Container] = {}
        self._test = test
        self._variables = variables

    def shell(self, line: str) -> subprocess.CompletedProcess[str]:
        ours, theirs = socket.socketpair()
        with ThreadPoolExecutor(1) as pool, theirs:
            serving = pool.submit(self._serve, ours)
            try:
                done = subprocess.run(
                    ["bash", "-c", FUNCTIONS + line], cwd=self._test.folder, text=True,
                    env=os.environ | self._variables | {"ENGINE": str(theirs.fileno())},
                    pass_fds=[theirs.fileno()], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                    stderr=subprocess.STDOUT, timeout=COMMAND_SECONDS)
            finally:
                theirs.shutdown(socket.SHUT_WR)
        serving.result()
        return done

    def _serve(self, link: socket.socket) -> None:
        with link, link.makefile() as requests:
            for request in requests:
                link.sendall(f"{shlex.join(self._translate(shlex.split(request)))}\n".encode())

    def _translate(self, words: list[str]) -> list[str]:
        match words:
            case ["exec", name, *command]:
                return self.containers[name].inside(*command)
            case ["cp", source, target]:
                return ["cp", "--preserve=mode", self._path(source), self._path(target)]
            case ["run", *arguments]:
                self._run(arguments)
                return ["true"]
            case ["network", "create", _] | ["network", "connect", _, _]:
                return ["true"]
        raise AssertionError(f"docker {shlex.join(words)} is not imitated")

    def _path(self, word: str) -> str:
        name, _, path = word.rpartition(":")
        return f"/proc/{self.containers[name].pid}/root{path}" if name else path

    def _run(self, arguments: list[str]) -> None:
        parser = argparse.ArgumentParser("docker run")
        parser.add_argument("--detach", action="store_true", required=True)
        parser.add_argument("--name", required=True)
        parser.add_argument("--network")
        parser.add_argument("--env", action="append", default=[])
        parser.add_argument("--volume", action="append", default=[], type=self._mount)
        parser.add_argument("image", choices=["meridian"])
        parser.add_argument("command", nargs="*")
        given = parser.parse_args(arguments)
        self.containers[given.name] = self._test.start(
            *given.command, label=given.name, names=[given.name], mounts=given.volume,
            environment={name: self._variables[name] for name in given.env})

    def _mount(self, text: str) -> tuple[Path, str, str]:
        source, target, mode = f"{text}:rw".split(":")[:3]
        return Path(source) if "/" in source else self._test.volume(source, target), target, mode
