"""Runs other programs beside a system, such as the servers that it is compared with."""

import contextlib
import os
import shutil
import subprocess
import tempfile
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path

from .checks import PATIENCE_SECONDS, eventually, require
from .layout import HOST
from .resp import Connection


@contextlib.contextmanager
def running(command: Sequence[str | Path], folder: Path, variables: Mapping[str, str] | None = None,
            log: str = os.devnull) -> Iterator[subprocess.Popen[bytes]]:
    """The process runs in the folder, which also gets its log, and is killed after the block."""
    with (folder / log).open("w") as output, subprocess.Popen(
            command, cwd=folder, env=variables, stdout=output, stderr=output) as process:
        try:
            yield process
        finally:
            process.kill()


@contextlib.contextmanager
def serving(command: Sequence[str | Path], folder: Path, address: int | Path,
            seconds: float = PATIENCE_SECONDS) -> Iterator[int]:
    """Yields the process id of a server, once it answers PING at that port or socket."""
    def answers() -> object:
        require(server.poll() is None,
                f"{command[0]} did not start:\n{(folder / 'output').read_text()}")
        with (Connection.to_port(address) if isinstance(address, int) else
              Connection.to_path(address)) as connection:
            return connection("PING")

    # A relative path is meant from here, and not from the server's folder.
    program = os.path.abspath(shutil.which(command[0]) or command[0])
    # SORT with ALPHA follows the locale in Redis.
    with running(["setpriv", "--pdeathsig", "KILL", program, *command[1:]], folder,
                 os.environ | {"LC_ALL": "C"}, "output") as server:
        eventually(answers, seconds)
        yield server.pid


@contextlib.contextmanager
def redis_server(address: int | Path, *options: str, program: str = "redis-server",
                 seconds: float = PATIENCE_SECONDS) -> Iterator[int]:
    """Yields the process id of an empty server that listens at that port or socket."""
    listen = (["--bind", HOST, "--port", str(address)] if isinstance(address, int) else
              ["--port", "0", "--unixsocket", str(address)])
    with tempfile.TemporaryDirectory(prefix="redis-") as folder, serving(
            [program, *listen, "--save", "", *options], Path(folder), address, seconds) as pid:
        yield pid
