"""A client that waits for a wiped node to answer PING is never told PONG too early."""

import contextlib
import socket
import sys
import time
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "transfer"))

from harness import SandboxTest  # noqa: E402


def first_reply(port):
    """Connects without a pause, so the command is waiting when the node begins to serve."""
    deadline = time.monotonic() + 90
    while time.monotonic() < deadline:
        with (
            contextlib.suppress(ConnectionError),
            socket.create_connection(("127.0.0.1", port), timeout=90) as link,
        ):
            link.sendall(b"PING\r\n")
            return link.recv(4096)
    raise TimeoutError("the node never listened")


class FirstPingTest(SandboxTest):
    def test_the_first_ping_after_a_lost_disk_gets_loading(self):
        self.sandbox(regions=2)
        self.shell("meridian dev kill us-east-1 && meridian dev kill us-east-gw")
        for _ in range(5):
            self.shell('meridian dev kill eu-west-1 && rm -r "$MERIDIAN_HOME/data/eu-west-1"')
            restart = self.start("meridian dev restart eu-west-1", "restart.log")
            self.assertRegex(first_reply(7231), b"^-LOADING ")
            restart.wait()


if __name__ == "__main__":
    unittest.main()
