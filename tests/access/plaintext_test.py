"""Who can use the ports of a system without credentials, with real processes."""

import contextlib
import http.client
import socket
import unittest

from tests.harness import ROOT
from tests.harness.case import SandboxTest
from tests.harness.checks import eventually
from tests.harness.programs import isolate_network

# The sample's node and gateway have these ports.
HTTP, REDIS, SENTINEL, ZEROMQ, WAN = 7101, 7131, 7141, (7111, 7121, 7119), 7129
GATEWAY_HTTP = 7109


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

    def test_a_web_page_can_neither_watch_nor_operate(self):
        self.up(self.sample() + "\ncors: [https://app.example.com]\n")
        browser = {"Accept-Encoding": "gzip, deflate", "User-Agent": "Prometheus/2.42.0"}
        foreign = {"Host": "pages.example:7101"}
        self.assertEqual(self.status("/metrics", browser | foreign), 403)
        self.assertEqual(self.status("/metrics", browser), 200)
        self.assertEqual(self.status("/metrics", {"Accept-Encoding": "gzip"} | foreign), 200)
        for path in ("/health", "/ready", "/ready/node"):
            self.assertEqual(self.status(path, browser | foreign), 200, path)
        for path in ("/upgrade/finalize", "/region/admit", "/region/rescue", "/audit",
                     "/repair?region=us-east", "/at/us-east-1/region/admit"):
            self.assertEqual(self.status(path, {"Origin": "https://app.example.com"}, "POST"), 403,
                             path)

    def test_a_web_page_is_not_told_why_a_health_check_fails(self):
        self.sandbox(nodes=3)
        self.shell("meridian dev kill us-east-2 && meridian dev kill us-east-3")
        eventually(lambda: self.status("/ready", {}) == 503)
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", HTTP, timeout=60)) as link:
            for host, is_told in (("pages.example", False), ("localhost", True)):
                link.request("GET", "/ready", None, {"Host": host, "Accept-Encoding": "deflate"})
                reply = link.getresponse()
                self.assertEqual((reply.status, bool(reply.read())), (503, is_told))

    def is_served(self, port, source):
        """A ZeroMQ port greets first. The others wait for a request, unless they hang up."""
        with socket.create_connection((source, port), 20, (source, 0)) as link:
            with contextlib.suppress(ConnectionError):
                if port not in ZEROMQ:
                    link.sendall(b"PING\r\n\r\n")
                return link.recv(1) != b""
            return False

    def test_only_peers_of_the_trusted_network_are_served(self):
        if not isolate_network():
            self.skipTest("no network namespace may be made")
        peers = {"10.1.0.9": True, "127.0.0.1": True, "10.2.0.9": False}
        self.shell("for at in 1.0.9 2.0.9 2.0.10; do ip address add 10.$at/32 dev lo; done && "
                   "umask 077 && head -c 32 /dev/urandom > secret")
        listeners = ["0.0.0.0"]
        if not self.shell("for n in 1 2; do ip address add fd0$n::9 dev lo nodad; done", None):
            listeners.append("::")
        for listen in listeners:
            if listen == "::":
                peers |= {"fd01::9": True, "::1": True, "fd02::9": False}
            self.box.topology.write_text(
                self.sample().replace("host: 127.0.0.1,", f'host: 10.1.0.9, listen: "{listen}",'))
            flags = ("--topology topology.yaml --trusted-network 10.1.0.0/16 "
                     "--trusted-network fd01::/16")
            servers = [
                self.start(f"meridiand {flags} --name us-east-1 --secret secret "
                           f"--data data-{len(peers)}", "node.log"),
                self.start(f"meridian-gateway {flags} --name us-east-gw-1", "gateway.log")]
            self.connect(HTTP)
            self.connect(GATEWAY_HTTP)
            for peer, is_trusted in peers.items():
                for port in (HTTP, GATEWAY_HTTP, REDIS, SENTINEL, *ZEROMQ):
                    self.assertEqual(self.is_served(port, peer), is_trusted, (listen, peer, port))
            with socket.create_connection(("10.1.0.9", WAN), 20, ("10.2.0.10", 0)) as link:
                self.assertEqual(all_until_closed(link), b"")
            self.assertRegex(self.shell("cat gateway.log"), "10.2.0.10:.* not in a --trusted")
            self.says("cat node.log", 0, "not in a --trusted-network")
            for server in servers:
                server.terminate()
                server.wait()


if __name__ == "__main__":
    unittest.main()
