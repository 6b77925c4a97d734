"""Imports from other servers than Debian's Redis, and exports to them. See scripts/check-import."""

import os
import re
import signal
import subprocess
import time
import unittest
from pathlib import Path

from tests.harness import ROOT
from tests.harness.case import SandboxTest
from tests.harness.checks import eventually
from tests.harness.resp import Connection
from tests.transfer.transfer_test import CLUSTER_PORTS, SOURCE, ClusterClient, contents, write_of

PEERS = Path(os.environ["MERIDIAN_PEERS"]).resolve()
NUMBERS = range(600)


class PeerCases:
    """The cases that every server must pass."""

    program = None
    options = "--save ''"
    has_databases = True

    def server(self, port: int = 7390, options: str = "") -> Connection:
        line = f"{PEERS / self.program} --bind 127.0.0.1 --port {port} {self.options} {options}"
        self.start(line, f"{port}.log")
        client = self.connect(port)
        eventually(lambda: client("PING"))
        return client

    def fill(self, client: Connection | ClusterClient) -> None:
        client.many([write_of(number, number) for number in NUMBERS])
        client.many([("EXPIRE", f"k{number}", 90000) for number in NUMBERS[::3]])

    def assert_equal_keys(self, one: Connection | ClusterClient, other: Connection) -> None:
        """Redis 6.2 has no PEXPIRETIME, and each server prints scores in its own way."""

        def read(client: Connection | ClusterClient) -> tuple[list, list]:
            values, ttls = contents(
                lambda commands: client.many(
                    [
                        ("TTL", words[1]) if words[0] == "PEXPIRETIME" else words
                        for words in commands
                    ]
                ),
                NUMBERS,
            )
            values[3::4] = [
                [(member, float(score)) for member, score in pairs] for pairs in values[3::4]
            ]
            return values, [ttl > 89000 for ttl in ttls]

        self.assertEqual(read(one), read(other))

    def url(self, *servers: Connection) -> str:
        """Creates the manual's user."""
        line = re.search(r"ACL SETUSER .*", (ROOT / "docs/import.md").read_text())[0]
        for port in CLUSTER_PORTS[: len(servers)]:
            self.assertEqual(self.shell(f"redis-cli -p {port} {line}"), "OK\n")
        return "redis://mover:secret@127.0.0.1:7390"

    def finish(self, follower: subprocess.Popen) -> str:
        follower.send_signal(signal.SIGINT)
        code = follower.wait(60)
        told = (self.folder / "follow.log").read_text()
        self.assertEqual(code, 0, told)
        return told

    def test_import_follow_and_export(self) -> None:
        self.sandbox()
        peer, region = self.server(), self.connect(7131)
        self.fill(peer)
        if self.has_databases:
            peer.many([("SELECT", 1), ("SET", "second", 1), ("SELECT", 0)])
        url = self.url(peer)
        self.shell(f"meridian import {url} && meridian import {url} --verify")
        self.assert_equal_keys(peer, region)
        second = region.many([("SELECT", 1), ("DBSIZE",), ("SELECT", 0)])[1]
        self.assertEqual(second, int(self.has_databases))

        follower = self.start(f"meridian import {url} --follow", "follow.log")
        self.await_line("follow.log", "safe to switch")
        peer.many([("DEL", "k1"), ("SET", "k0", "new")])
        self.assertEqual("does not report" in self.finish(follower), not self.has_databases)
        self.assert_equal_keys(peer, region)

        peer("FLUSHALL")
        way_back = url.replace("mover:secret@", "") + ("" if self.has_databases else "/0")
        self.shell(f"meridian export {way_back} && meridian export {way_back} --verify")
        self.assert_equal_keys(peer, region)

    def move_queues(self, *servers: Connection) -> None:
        """Moves lists, and streams with groups, into a home and out again."""
        home = self.connect(7131)
        home("SELECT", 2)
        streams = [f"events{number}" for number in range(6)]
        for key in streams:
            commands = [f"XADD {key} {number}-1 n {number}" for number in range(1, 30)] + [
                f"RPUSH list-{key} {' '.join(map(str, range(100)))}",
                f"XGROUP CREATE {key} workers 0",
                f"XGROUP CREATECONSUMER {key} workers idle",
                f"XREADGROUP GROUP workers ann COUNT 9 STREAMS {key} >",
                f"XTRIM {key} MAXLEN 27",
                f"XDEL {key} 5-1 29-1",
            ]
            (self.folder / "commands").write_text("\n".join(commands) + "\n")
            self.assertNotIn("ERR", self.shell("redis-cli -c -p 7390 < commands"))
        url = self.url(*servers)
        move_in = f"meridian import {url}/0 --db 2"
        self.assertIn("12 keys are equal", self.shell(f"{move_in} && {move_in} --verify"))
        for key in streams:
            self.assertEqual(home("XPENDING", key, "workers").items[:3], (9, b"1-1", b"9-1"))
            self.assertEqual(home.many([("XLEN", key), ("LLEN", f"list-{key}")]), [25, 100])
        for server in servers:
            server("FLUSHALL")
        move_out = f"meridian export {url.replace('mover:secret@', '')}/0 --db 2"
        self.assertIn("12 keys are equal", self.shell(f"{move_out} && {move_out} --verify"))

    def test_lists_and_streams_go_both_ways(self) -> None:
        self.sandbox(has_home=True)
        self.move_queues(self.server())

    def test_idle_connections_may_be_closed(self) -> None:
        """The source's connection idles while the import waits for a region that is paused."""
        self.sandbox()
        peer = self.server(options="--timeout 1")
        peer("SET", "first", 1)
        follower = self.start(f"meridian import {SOURCE} --follow", "follow.log")
        self.await_line("follow.log", "safe to switch")
        self.shell("meridian dev pause us-east-1")
        self.shell("redis-cli -p 7390 set second 1")
        eventually(
            lambda: sum(
                "cmd=client" not in line and "flags=P" not in line
                for line in self.shell("redis-cli -p 7390 client list").splitlines()
            )
            == 0
        )
        self.shell("meridian dev resume us-east-1")
        self.assertNotRegex(self.finish(follower), "again:|held up")
        self.assertEqual(self.connect(7131)("DBSIZE"), 2)


class ClusterCases(PeerCases):
    cluster_options = ""

    def cluster(self) -> ClusterClient:
        nodes = [
            self.server(
                port,
                f"--cluster-enabled yes --cluster-config-file {port}.conf {self.cluster_options}",
            )
            for port in CLUSTER_PORTS
        ]
        addresses = " ".join(f"127.0.0.1:{port}" for port in CLUSTER_PORTS)
        self.shell(f"redis-cli --cluster create --cluster-yes {addresses}")
        eventually(lambda: all(b"cluster_state:ok" in node("CLUSTER", "INFO") for node in nodes))
        return ClusterClient(nodes)

    def test_lists_and_streams_go_both_ways_with_a_cluster(self) -> None:
        self.sandbox(has_home=True)
        self.move_queues(*self.cluster().nodes)

    def test_a_cluster_is_imported(self) -> None:
        self.sandbox()
        peer = self.cluster()
        self.fill(peer)
        url = self.url(*peer.nodes)
        self.shell(f"meridian import {url} && meridian import {url} --verify")
        self.assert_equal_keys(peer, self.connect(7131))


class FieldTtlCases(ClusterCases):
    def test_a_home_takes_and_gives_the_ttls_of_fields(self) -> None:
        self.sandbox(has_home=True)
        peer, home = self.server(), self.connect(7131)
        peer("HSET", "hash", "a", 1, "b", 2)
        peer("HPEXPIREAT", "hash", 2**42, "FIELDS", 1, "a")
        self.shell(f"meridian import {SOURCE}/0 --db 2")
        peer("FLUSHALL")
        self.shell(f"meridian export {SOURCE}/0 --db 2")
        home("SELECT", 2)
        for side in (home, peer):
            self.assertEqual(side("HPEXPIRETIME", "hash", "FIELDS", 2, "a", "b").items, (2**42, -1))

    def test_the_ttls_of_fields_go_both_ways(self) -> None:
        self.sandbox()
        peer, region = self.server(), self.connect(7131)
        fields = [f"f{number}" for number in range(1500)]
        peer("HSET", "hash", *(word for field in fields for word in (field, 1)))
        peer("HEXPIRE", "hash", 9000, "FIELDS", 750, *fields[::2])
        peer("EXPIRE", "hash", 90000)
        url = self.url(peer)
        self.shell(f"meridian import {url} && meridian import {url} --verify")
        self.assertIn("expires in", self.shell("meridian map get hash f0 -n cache"))
        for change in (("HPERSIST", "hash"), ("HEXPIRE", "hash", 500), ("HEXPIRE", "hash", 700)):
            peer(*change, "FIELDS", 1, "f0")
            self.assertIn("TTLs differ", self.shell(f"meridian import {url} --verify", 1))
            self.shell(f"meridian import {url} --yes && meridian import {url} --verify")

        follower = self.start(f"meridian import {url} --follow", "follow.log")
        self.await_line("follow.log", "safe to switch")
        peer("HEXPIRE", "hash", 4, "FIELDS", 1, "f1")
        self.finish(follower)
        eventually(lambda: region("HEXISTS", "hash", "f1") == 0)

        def deadlines() -> list[int]:
            told = peer("HPEXPIRETIME", "hash", "FIELDS", len(fields) - 2, "f0", *fields[3:])
            return [*told.items, peer("PEXPIRETIME", "hash")]

        before = deadlines()
        peer("FLUSHALL")
        self.shell(f"meridian export {SOURCE} && meridian export {SOURCE} --verify")
        for old, new in zip(before, deadlines(), strict=True):
            self.assertLess(abs(old - new), 4000)
        self.assertGreater(before[0], time.time() * 1000)


class Redis6Test(ClusterCases, SandboxTest):
    program = "redis-server-6.2/bin/redis-server"


class Redis7Test(FieldTtlCases, SandboxTest):
    program = "redis-server-7.4/bin/redis-server"


class Redis8Test(FieldTtlCases, SandboxTest):
    program = "redis-server-8/bin/redis-server"


class ValkeyTest(FieldTtlCases, SandboxTest):
    program = "valkey-server-9/bin/valkey-server"
    cluster_options = "--cluster-databases 4"

    def test_all_databases_of_a_cluster_go_both_ways(self) -> None:
        self.sandbox()
        peer, region = self.cluster(), self.connect(7131)
        url = self.url(*peer.nodes)
        peer.many([("SET", "a", 0)])
        self.shell(f"meridian import {url}")
        for client in (*peer.nodes, region):
            client("SELECT", 1)
        self.fill(peer)
        self.assertIn("600 differences", self.shell(f"meridian import {url} --verify", 1))
        follower = self.start(f"meridian import {url} --follow", "follow.log")
        self.await_line("follow.log", "safe to switch")
        peer.many([("SET", "k0", "new")])
        self.finish(follower)
        self.assert_equal_keys(peer, region)

        for node in peer.nodes:
            node("FLUSHALL")
        self.shell(f"meridian export {SOURCE}")
        self.assert_equal_keys(peer, region)

        for node in peer.nodes:
            node("SELECT", 3)
        peer.many([("SET", "far", 1)])
        self.assertIn("database 3, key far", self.shell(f"meridian import {url}", 1))
        for node in peer.nodes:
            node("ACL", "SETUSER", "mover", "-select")
        self.assertIn("may not SELECT", self.shell(f"meridian import {url}", 2))


class KvrocksTest(PeerCases, SandboxTest):
    program = "kvrocks-2/bin/kvrocks"
    options = "--dir kvrocks --workers 1"
    has_databases = False

    def url(self, *servers: Connection) -> str:
        servers[0]("CONFIG", "SET", "requirepass", "secret")
        servers[0]("AUTH", "secret")
        return "redis://secret@127.0.0.1:7390"

    def test_a_scan_goes_on_when_its_cursor_is_forgotten(self) -> None:
        self.sandbox()
        peer, region = self.server(), self.connect(7131)
        peer.many([("SET", f"k{number}", 1) for number in range(8000)])
        copy = self.start(f"meridian import {SOURCE}", "import.log")
        eventually(lambda: region("EXISTS", "k2000"))
        copy.send_signal(signal.SIGSTOP)
        for _ in range(17):
            peer.many([("SCAN", 0, "COUNT", 1)] * 1000)
        copy.send_signal(signal.SIGCONT)
        self.assertEqual(copy.wait(120), 0)
        self.assertIn("copied 8,000 keys", (self.folder / "import.log").read_text())


if __name__ == "__main__":
    unittest.main()
