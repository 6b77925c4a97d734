"""Who can use the ports of a system without credentials, with real processes."""

import contextlib
import http.client
import socket
import unittest

from tests.harness import ROOT
from tests.harness.case import SandboxTest

# The sample's node and gateway have these ports.
HTTP, REDIS, SENTINEL, ZEROMQ, WAN = 7101, 7131, 7141, (7111, 7121, 7119), 7129


def all_until_closed(link):
    received = b""
    with contextlib.suppress(ConnectionError):
        while piece := link.recv(4096):
            received += piece
    return received


class PlaintextTest(SandboxTest):
    def sample(self):
        return (ROOT / "config/topologies/one-node.yaml").read_text()

    def status(self, path, headers, method="GET"):
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", HTTP, timeout=60)) as link:
            link.request(method, path, None, headers)
            return link.getresponse().status

    def test_a_web_page_can_use_no_port(self):
        self.up(self.sample() + "\ncors: [https://app.example.com]\n")
        self.shell("meridian put card 1234")
        for port in (REDIS, SENTINEL, *ZEROMQ, WAN):
            for method in ("POST /", "SET /posted"):
                with self.subTest(method, port=port), \
                        socket.create_connection(("127.0.0.1", port), timeout=20) as link:
                    link.sendall(f"{method} HTTP/1.1\r\nHost: 127.0.0.1:{port}\r\n"
                                 f"Accept: {'*' * 200}\r\n\r\nSET posted 1\r\nPING\r\n".encode())
                    self.assertNotIn(b"+", all_until_closed(link))
        self.assertEqual(self.connect(REDIS)("EXISTS", "posted") +
                         self.connect(REDIS)("EXISTS", "/posted"), 0)

        for headers in [{"Host": "pages.example:7101"}, {"Host": "127.0.0.1.pages.example"},
                        {"Host": "localhost.pages.example"}, {"Host": "example."},
                        {"Host": "pages.example", "Origin": "http://pages.example"},
                        {"Origin": "https://pages.example"}, {"Origin": "null"},
                        {"Origin": "http://127.0.0.1:3000"},
                        {"Sec-Fetch-Site": "cross-site", "Sec-Fetch-Dest": "script"}]:
            for path in ("/kv/card", "/status", "/at/us-east-1/kv/card"):
                self.assertEqual(self.status(path, headers), 403, (path, headers))
        for headers in [{"Host": "localhost:7101"}, {"Host": "[::1]:7101"}, {"Host": "meridian"},
                        {"Host": "10.1.2.3"}, {"Host": "east.shop.svc.cluster.local:7101"},
                        {"Host": "App.Example.com"}, {"Origin": "https://app.example.com"},
                        {"Origin": "http://127.0.0.1:7101"},
                        {"Sec-Fetch-Site": "cross-site", "Sec-Fetch-Dest": "document"}]:
            self.assertEqual(self.status("/kv/card", headers), 200, headers)
        for path in ("/health", "/ready", "/ready/node", "/ready/region?max_lag=30", "/metrics"):
            self.assertEqual(self.status(path, {"Host": "balancer.example.com"}), 200, path)


if __name__ == "__main__":
    unittest.main()
