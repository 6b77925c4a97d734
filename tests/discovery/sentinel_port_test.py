"""All sentinel ports name the same node, and tell their clients when that changes.

    tests/run tests/discovery/sentinel_port_test.py
"""

import socket
import unittest

from tests.discovery.conversations import (LIBRARIES, SWITCH, fields, master_port, next_switch,
                                           other_sentinels)
from tests.harness.checks import eventually, poll
from tests.harness.home_case import WITHOUT_HOME, HomeCase
from tests.harness.layout import HOST, region_of, topology_text
from tests.harness.resp import Connection
from tests.harness.web import fetch_json

AUTHORITY = "home/credentials/admin.keys"


def is_inviting(http_port):
    page = fetch_json(http_port, "/ready/redis")
    return not (page["unable"] or page["uninvited"] or page["isolated"])


class SentinelPortTest(HomeCase):
    has_sentinels = True

    def await_masters(self, sentinels, masters):
        def ask():
            return [{name: master_port(link, name) for name in masters} for link in sentinels]

        expected = [masters] * len(sentinels)
        self.assertEqual(poll(ask, until=lambda found: found == expected), expected)

    def test_all_agree_while_a_node_dies_and_a_region_is_drained(self):
        self.start_system([3, 1], options="--wan-delay-ms 5")
        ports = [7141, 7142, 7143, 7241]
        sentinels = [self.connect(port) for port in ports]
        # Nodes begin to invite clients at different moments, which can be a reason to move.
        for port in 7101, 7102, 7103, 7201:
            eventually(lambda: is_inviting(port))  # noqa: B023
        self.await_masters(sentinels, {"us-east": 7131, "eu-west": 7231, "us-east-3": 7133,
                                       "mymaster": 7131, "unheard-of": 7131})
        for port, link in zip(ports, sentinels):
            self.assertCountEqual([port, *other_sentinels(link, "eu-west")], ports)
        self.assertEqual(other_sentinels(sentinels[0], "us-east"), [7241, 7142, 7143])
        self.assertCountEqual(
            [fields(one)["name"] for one in sentinels[0].text("SENTINEL MASTERS")],
            ["mymaster", "us-east", "eu-west", "eu-west-1", *self.nodes_in("us-east")])
        self.assertEqual(sentinels[0].text("ROLE")[0], "sentinel")
        for command in "GET a", "SET a 1", f"PUBLISH {SWITCH} forged":
            self.assertRaisesRegex(OSError, "^ERR unknown command", sentinels[0].text, command)

        talks = {one.__name__: one(self.connect, [7241, 7142], "eu-west") for one in LIBRARIES}
        for library, talk in talks.items():
            self.assertEqual(next(talk), 7231, library)
        follower = self.connect(master_port(sentinels[1], "eu-west"))
        follower("ROLE")
        bystander = self.enterContext(Connection(
            socket.create_connection((HOST, 7231), source_address=("127.0.0.2", 0))))
        self.shell("meridian region drain eu-west")
        self.await_masters(sentinels, {"eu-west": 7131, "eu-west-1": 7131, "us-east-3": 7133})
        for library, talk in talks.items():
            self.assertEqual(next(talk), 7131, library)
        self.assertRaises(ConnectionError, follower.read)
        self.assertEqual(bystander.text("PING"), "PONG")

        listeners = {name: self.connect(7241) for name in ("us-east", "mymaster", "unheard-of")}
        for listener in listeners.values():
            listener("PSUBSCRIBE", "+switch-*")
        self.shell("meridian dev kill us-east-1")
        for name, listener in listeners.items():
            self.assertEqual(next_switch(listener, name), 7132)
        self.await_masters(sentinels[1:], {"us-east": 7132, "us-east-1": 7132, "us-east-3": 7133})

    def test_it_needs_tls_and_a_login_and_names_the_published_address(self):
        node = region_of("us-east", 7100, nodes=1, gateways=0, has_sentinels=True)
        self.up(topology_text("test", 1, node, WITHOUT_HOME).replace(
            "redis: 7131", "redis: {host: localhost, port: 7555, listen: 7131}"), "--encrypted")
        token = self.box.run("credentials", "token", "app", "--role", "read",
                             "--namespace", "cache").strip()
        self.assertRaises(OSError, self.connect(7141).text, "SENTINEL MASTERS")
        sentinel = self.connect(7141, AUTHORITY)
        for command in "SENTINEL MASTERS", "PSUBSCRIBE *", "INFO":
            self.assertRaisesRegex(OSError, "^NOAUTH", sentinel.text, command)
        self.assertRaisesRegex(OSError, "^WRONGPASS", sentinel, "AUTH", "wrong")
        sentinel("AUTH", token)
        eventually(lambda: sentinel.text("SENTINEL CKQUORUM us-east"))
        address = sentinel.text("SENTINEL GET-MASTER-ADDR-BY-NAME us-east")
        self.assertEqual(address, ["localhost", "7555"])
        self.assertEqual(sentinel.text("PSUBSCRIBE *"), ["psubscribe", "*", 1])


if __name__ == "__main__":
    unittest.main()
