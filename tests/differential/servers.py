"""Starts and stops the servers that are compared."""

import contextlib
import json
import os
import subprocess
import tempfile
import time
from collections.abc import Iterator
from pathlib import Path

TOPOLOGIES = Path(__file__).resolve().parents[2] / "config/topologies"
PORTS = (7631, 7632, 7633)


@contextlib.contextmanager
def meridian(bin_dir: Path, topology: str = "one-region.yaml") -> Iterator[tuple[int, ...]]:
    """Yields the Redis ports of three nodes, once all of them have the newest format."""
    with tempfile.TemporaryDirectory(prefix="meridian-differential-") as home:
        def run(*words, check=False):
            return subprocess.run([bin_dir / "meridian", *words], stdout=subprocess.PIPE,
                                  env=os.environ | {"MERIDIAN_HOME": home}, check=check)

        def is_finalized():
            status = run("upgrade", "status", "--json")
            return status.returncode == 0 and json.loads(status.stdout)["state"] == "finalized"

        try:
            run("dev", "up", "--topology", TOPOLOGIES / topology, check=True)
            deadline = time.monotonic() + 60
            while not is_finalized():
                if time.monotonic() > deadline:
                    raise TimeoutError("the new system did not finalize its format")
            yield PORTS
        except OSError:
            # The logs are about to be deleted, and may say why a node stopped answering.
            for log in sorted(Path(home, "logs").glob("*.log")):
                print(f"== {log.name}", *log.read_text(errors="replace").splitlines()[-15:],
                      sep="\n")
            raise
        finally:
            run("dev", "down")


@contextlib.contextmanager
def redis():
    """Yields the path of the socket of an empty redis-server, which listens on no port."""
    with tempfile.TemporaryDirectory(prefix="redis-") as home:
        path = Path(home, "socket")
        command = ["redis-server", "--port", "0", "--unixsocket", path, "--dir", home, "--save", "",
                   # Short timeouts end on time, and a node of a stream always takes 100 entries.
                   "--hz", "200", "--stream-node-max-bytes", "0"]
        # SORT_RO ALPHA follows the locale there.
        with subprocess.Popen(command, stdout=subprocess.PIPE, text=True,
                              env=os.environ | {"LC_ALL": "C"}) as server:
            try:
                if not any("ready to accept connections" in line.lower() for line in server.stdout):
                    raise RuntimeError("redis-server ended before it was ready")
                yield path
            finally:
                server.terminate()
