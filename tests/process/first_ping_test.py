"""A client that waits for a wiped node to answer PING is never told PONG too early."""

import socket
import unittest

from tests.harness.case import SandboxTest
from tests.harness.checks import eventually
from tests.harness.layout import HOST


def first_reply(port):
    """Connects without a pause, so the command is waiting when the node begins to serve."""
    def ping():
        with socket.create_connection((HOST, port), timeout=90) as link:
            link.sendall(b"PING\r\n")
            return [link.recv(4096)]  # An empty reply ends the wait too.

    return eventually(ping, 90, pause=0, despite=ConnectionError)[0]


class FirstPingTest(SandboxTest):
    def test_the_first_ping_after_a_lost_disk_gets_loading(self):
        self.sandbox(regions=2)
        self.shell("meridian dev kill us-east-1 && meridian dev kill us-east-gw-1")
        for _ in range(5):
            self.shell('meridian dev kill eu-west-1 && rm -r "$MERIDIAN_HOME/data/eu-west-1"')
            restart = self.start("meridian dev restart eu-west-1", "restart.log")
            self.assertRegex(first_reply(7231), b"^-LOADING ")
            restart.wait()


if __name__ == "__main__":
    unittest.main()
