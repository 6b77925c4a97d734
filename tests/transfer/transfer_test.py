"""Imports from real Redis servers, and exports to them. KEYS sets the size of the cluster."""

import binascii
import os
import pty
import random
import re
import signal
import threading
import time
import unittest

from tests.harness import ROOT
from tests.harness.case import SandboxTest
from tests.harness.checks import eventually
from tests.harness.layout import REGIONS

KEYS = int(os.environ.get("KEYS", "4000"))
CLUSTER_PORTS = (7390, 7391, 7392)
SOURCE = "redis://127.0.0.1:7390"


def write_of(number, value):
    """The number decides the key and its type."""
    return [
        ("SET", f"k{number}", value),
        ("HSET", f"k{number}", value % 5, value, "name", "Ada"),
        ("SADD", f"k{number}", value % 5, "tea"),
        ("ZADD", f"k{number}", value / 7, value % 5, "inf", "top"),
    ][number % 4]


def read_of(number):
    return [
        ("GET", f"k{number}"),
        ("HGETALL", f"k{number}"),
        ("SMEMBERS", f"k{number}"),
        ("ZRANGE", f"k{number}", 0, -1, "WITHSCORES"),
    ][number % 4]


def contents(ask, numbers):
    """Reads keys without the product's own comparison."""
    found = []
    for number, reply in zip(numbers, ask([read_of(number) for number in numbers]), strict=True):
        items = getattr(reply, "items", None)
        if items is not None and number % 2:
            items = list(zip(items[::2], items[1::2], strict=True))
        found.append(reply if items is None else sorted(items))
    return found, ask([("PEXPIRETIME", f"k{number}") for number in numbers])


class ClusterClient:
    def __init__(self, nodes):
        self.nodes = nodes

    def many(self, commands):
        """Requires the even split of slots that `redis-cli --cluster create` makes."""
        slots = [binascii.crc_hqx(words[1].encode(), 0) % 16384 for words in commands]
        owners = [(slot > 5460) + (slot > 10922) for slot in slots]
        replies = [
            iter(
                node.many(
                    [words for words, owner in zip(commands, owners, strict=True) if owner == place]
                )
            )
            for place, node in enumerate(self.nodes)
        ]
        return [next(replies[owner]) for owner in owners]


class TransferTest(SandboxTest):
    def tls_options(self):
        self.shell(
            "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 "
            "-subj /CN=redis -addext subjectAltName=IP:127.0.0.1 -keyout key.pem -out ca.pem"
        )
        return "--tls-cert-file ca.pem --tls-key-file key.pem --tls-ca-cert-file ca.pem"

    def cluster(self, options="", authority=None):
        nodes = [
            self.redis(
                port,
                f"--cluster-enabled yes --cluster-config-file {port}.conf " + options,
                authority,
            )
            for port in CLUSTER_PORTS
        ]
        tls = f"--tls --cacert {authority}" if authority else ""
        self.shell(
            f"redis-cli {tls} --cluster create --cluster-yes "
            + " ".join(f"127.0.0.1:{port}" for port in CLUSTER_PORTS)
        )
        eventually(lambda: all(b"cluster_state:ok" in node("CLUSTER", "INFO") for node in nodes))
        return ClusterClient(nodes)

    def write_until(self, source, stop):
        dice = random.Random(1)
        while not stop.wait(0.02):
            number, other = dice.randrange(KEYS), f"k{dice.randrange(KEYS)}"
            source.many(
                [
                    write_of(number, dice.randrange(1000)),
                    dice.choice([("DEL", other), ("EXPIRE", other, 9000), ("PERSIST", other)]),
                ]
            )

    def test_the_steps_of_the_manual_move_a_busy_cluster(self):
        page = (ROOT / "docs/import.md").read_text().split("## Move an application")[1]
        steps = re.findall(r"^ +\$ (.*)$", page.split("\n## ")[0], re.MULTILINE)
        user, export, follow, verify = (
            step.replace("old-cache:6379", "127.0.0.1:7390") for step in steps
        )
        source = self.cluster(
            self.tls_options() + " --tls-cluster yes --tls-auth-clients no", "ca.pem"
        )
        for port in CLUSTER_PORTS:
            self.assertEqual(self.shell(user.replace("7390", str(port))), "OK\n")
        for first in range(0, KEYS, 2000):
            numbers = range(first, first + 2000)
            source.many(
                [write_of(number, number) for number in numbers]
                + [("EXPIRE", f"k{number}", 90000) for number in numbers[::3]]
            )
        self.sandbox(regions=3, nodes=3 if "KEYS" in os.environ else 1, options="--encrypted")
        self.box.environment["REDISCLI_AUTH"] = export.split("=")[1]
        stop = threading.Event()
        writer = threading.Thread(target=self.write_until, args=(source, stop))
        self.addCleanup(writer.join)
        self.addCleanup(stop.set)
        writer.start()

        began = time.monotonic()
        follower = self.start(follow, "follow.log")
        self.await_line("follow.log", "the source is changing", 90 + KEYS / 100)
        self.assertTrue(writer.is_alive())
        stop.set()
        writer.join()
        stopped = time.monotonic()
        self.await_line("follow.log", "safe to switch")
        follower.send_signal(signal.SIGINT)
        self.assertEqual(follower.wait(60), 0, (self.folder / "follow.log").read_text())
        print(
            f"{KEYS} keys: copied in {stopped - began:.0f} s, "
            f"writes stopped for {time.monotonic() - stopped:.1f} s"
        )

        credentials = "home/credentials/admin.keys"
        token = self.shell("meridian credentials token app 2> token.log").strip()
        for region, port in REGIONS.items():
            self.assertIn(" 0 differences", self.shell(verify.replace("eu-west", region)))
            target = self.connect(port + 31, credentials)
            target("AUTH", token)
            for first in range(0, KEYS, 2000):
                numbers = range(first, first + 2000)
                self.assertEqual(contents(target.many, numbers), contents(source.many, numbers))

    def test_every_database_is_copied_and_what_is_not_is_named(self):
        self.sandbox()
        source, target = self.redis(7390), self.connect(7131)
        source.many(
            [
                ("SET", "a", 1),
                ("SET", "huge", "x" * (2 << 20)),
                ("RPUSH", "jobs", 1),
                ("SELECT", 1),
                ("SADD", b"\xff\n", "m"),
                ("SELECT", 5),
                ("SET", "far", 1),
            ]
        )
        told = self.shell(f"meridian import {SOURCE}", 1)
        for text in (
            "copied 2 keys; 3 are left out",
            "key huge: the target refuses SET",
            "key jobs: its type, list",
            "database 5, key far: its database has no",
        ):
            self.assertIn(text, told)
        self.assertEqual(
            target.many([("GET", "a"), ("SELECT", 1), ("SCARD", b"\xff\n")])[::2], [b"1", 1]
        )
        self.shell(f"meridian import {SOURCE}/5 --db 1 --merge")
        self.assertEqual(target("DBSIZE"), 2)

    def test_only_replace_removes_and_verify_writes_nothing(self):
        self.sandbox()
        source, target = self.redis(7390), self.connect(7131)
        members = [word for number in range(30000) for word in (number, f"m{number}")]
        source.many([("ZADD", "board", *members), ("SET", "kind", 1), ("SET", "gone", 1)])
        target.many([("SELECT", 1), ("SET", "unrelated", 1), ("SELECT", 0)])
        self.shell(f"meridian import {SOURCE}")
        source.many(
            [
                ("ZREM", "board", "m7"),
                ("DEL", "gone", "kind"),
                ("SADD", "kind", "a"),
                ("SET", "new", 1),
            ]
        )
        self.assertIn(
            "0 keys are equal; 4 differences", self.shell(f"meridian import {SOURCE} --verify", 1)
        )
        self.assertEqual(target("EXISTS", "new"), 0)
        self.assertIn("3 are left out", self.shell(f"meridian import {SOURCE}", 1))
        self.assertEqual(target.many([("ZCARD", "board"), ("EXISTS", "gone", "new")]), [30000, 2])
        self.shell(f"meridian import {SOURCE} --replace && meridian import {SOURCE} --verify")
        self.assertEqual(
            target.many([("ZCARD", "board"), ("EXISTS", "gone"), ("SELECT", 1), ("DBSIZE",)])[::3],
            [29999, 1],
        )

    def test_keys_from_elsewhere_are_changed_only_with_consent(self):
        self.sandbox()
        redis, region = self.redis(7390), self.connect(7131)
        redis.many([("SET", "balance", 10), ("HSET", "user", "name", "Ada"), ("SET", "same", 1)])
        self.shell(f"meridian import {SOURCE} && meridian import {SOURCE}")
        region.many([("SET", "balance", 500), ("HSET", "user", "name", "Bob"), ("SET", "order", 1)])
        redis("SET", "new", 1)

        def state():
            reads = [("GET", "balance"), ("HGET", "user", "name"), ("EXISTS", "order", "new")]
            return [side.many(reads) for side in (redis, region)]

        before = state()
        for verb in ("import", "export"):
            for option, count in (("", 2), ("--merge", 2), ("--follow", 3), ("--match 'b*'", 1)):
                told = self.shell(f"meridian {verb} {SOURCE} {option} < /dev/null", 2)
                self.assertRegex(told, f"(?s) {count} keys of the target.*key balance.*--yes")
        self.assertEqual(state(), before)

        keyboard, terminal = pty.openpty()
        self.addCleanup(os.close, keyboard)
        self.addCleanup(os.close, terminal)
        for answer, code, balance in ((b"n\n", 1, b"500"), (b"y\n", 0, b"10")):
            os.write(keyboard, answer)
            self.shell(f"meridian import {SOURCE} --merge <> {os.ttyname(terminal)} 2>&0", code)
            self.assertEqual(region("GET", "balance"), balance)
        region("SET", "balance", 7)
        self.shell(f"meridian export {SOURCE} --yes")
        self.assertEqual(redis.many([("GET", "balance"), ("EXISTS", "order")]), [b"7", 1])

    def test_follow_spares_keys_that_it_meets_later(self):
        self.sandbox()
        source, target = self.redis(7390), self.connect(7131)
        source("SET", "a", 1)
        target.many([("SELECT", 1), ("SET", "unrelated", 1), ("SELECT", 0)])
        follower = self.start(f"meridian import {SOURCE} --follow", "follow.log")
        self.await_line("follow.log", "safe to switch")
        target("SET", "early", "client")
        source.many([("DEL", "a"), ("SET", "early", "source"), ("SELECT", 1), ("SET", "b", 1)])
        self.await_line("follow.log", "do not switch: 2 keys")
        follower.send_signal(signal.SIGINT)
        self.assertEqual(follower.wait(60), 1)
        self.assertEqual(target.many([("EXISTS", "a"), ("GET", "early")]), [0, b"client"])
        self.assertEqual(target.many([("SELECT", 1), ("EXISTS", "unrelated", "b")])[1], 2)

    def test_verify_compares_hyperloglogs_by_their_registers(self):
        self.sandbox()
        source = self.redis(7390)
        source.many([("PFADD", "few", 1, 2), ("PFADD", "many", *range(9000))])
        self.shell(f"meridian import {SOURCE}")
        source.many([("PFCOUNT", "few"), ("PFCOUNT", "many")])
        self.shell(f"meridian import {SOURCE} --verify")
        source("PFADD", "few", 3)
        told = self.shell(f"meridian import {SOURCE} --verify", 1)
        self.assertIn("key few: its value differs", told)

    def test_follow_scans_again_when_it_may_have_missed_a_change(self):
        self.sandbox(nodes=3)
        source, target = self.redis(7390), self.connect(7133)
        settings = source("CONFIG", "GET", "*")
        source("SET", "a", 1)
        follower = self.start(f"meridian import {SOURCE} --follow", "follow.log")
        self.await_line("follow.log", "safe to switch")
        for hidden in (
            [("CLIENT", "KILL", "TYPE", "pubsub")],
            [("FLUSHALL",)],
            [("SELECT", 1), ("SET", "b", 2), ("SWAPDB", 0, 1), ("SELECT", 0)],
        ):
            source.many([("MULTI",), *hidden, ("INCR", "n"), ("EXEC",)])
            self.await_line("follow.log", "scanning again")
            self.await_line("follow.log", "safe to switch")
        self.shell("meridian dev kill us-east-1")
        source("SET", "last", 1)
        eventually(lambda: target("EXISTS", "last"))
        self.await_line("follow.log", "safe to switch")
        source("RPUSH", "jobs", 1)
        follower.send_signal(signal.SIGINT)
        self.assertEqual(follower.wait(60), 1)
        self.assertIn("; 1 differences", self.shell(f"meridian import {SOURCE} --verify", 1))
        self.assertEqual(source("CONFIG", "GET", "*"), settings)

    def test_follow_keeps_the_copy_when_the_source_restarts_empty(self):
        self.sandbox()
        source = self.redis(7390)
        source.many([("SET", number, 1) for number in range(100)])
        follower = self.start(f"meridian import {SOURCE} --follow", "follow.log")
        self.await_line("follow.log", "safe to switch")
        self.shell("redis-cli -p 7390 shutdown nosave")
        eventually(lambda: "held up" in (self.folder / "follow.log").read_text())
        source = self.redis(7390)
        self.assertEqual(follower.wait(60), 1)
        self.assertIn("restarted with 0 of its 100 keys", (self.folder / "follow.log").read_text())
        for option in ("--verify", "--replace"):
            self.assertIn("left alone", self.shell(f"meridian import {SOURCE} {option}", 1))
        self.assertEqual(self.connect(7131)("DBSIZE"), 100)

    def test_follow_keeps_the_copy_when_a_restarted_source_has_other_keys(self):
        self.sandbox()
        source = self.redis(7390)
        source.many([*[("SET", f"old{n}", 1) for n in range(200)], ("SAVE",), ("SELECT", 1)])
        source.many([("SET", number, 1) for number in range(100)])
        follower = self.start(f"meridian import {SOURCE}/1 --follow", "follow.log")
        self.await_line("follow.log", "safe to switch")
        self.shell("redis-cli -p 7390 shutdown nosave")
        eventually(lambda: "held up" in (self.folder / "follow.log").read_text())
        self.redis(7390)
        self.assertEqual(follower.wait(60), 1)
        self.assertIn("lacks 100 of the 100 keys", (self.folder / "follow.log").read_text())
        self.assertEqual(self.connect(7131)("DBSIZE"), 100)

    def test_follow_stops_when_the_source_becomes_a_replica(self):
        self.sandbox()
        source = self.redis(7390)
        source("SET", "a", 1)
        follower = self.start(f"meridian import {SOURCE} --follow", "follow.log")
        self.await_line("follow.log", "safe to switch")
        source("REPLICAOF", "127.0.0.1", 7391)
        self.assertEqual(follower.wait(60), 2)
        self.assertIn("is a replica", (self.folder / "follow.log").read_text())

    def test_export_fills_a_cluster_and_follows_by_scanning(self):
        self.sandbox()
        source, target = self.connect(7131), self.cluster()
        numbers = range(400)
        source.many([write_of(number, number) for number in numbers] + [("EXPIRE", "k3", 9000)])
        follower = self.start(f"meridian export {SOURCE} --follow", "follow.log")
        self.await_line("follow.log", "safe to switch")
        source.many([("DEL", "k1"), ("ZINCRBY", "k7", 0.1, "new")])
        follower.send_signal(signal.SIGINT)
        self.assertEqual(follower.wait(60), 0, (self.folder / "follow.log").read_text())
        self.assertEqual(contents(target.many, numbers), contents(source.many, numbers))

    def test_keys_are_found_while_their_slot_moves(self):
        self.sandbox()
        old, new, _ = self.cluster().nodes
        old.many([("SET", f"{{b}}{number}", number) for number in range(10)])
        slot = old("CLUSTER", "KEYSLOT", "b")
        new("CLUSTER", "SETSLOT", slot, "IMPORTING", old("CLUSTER", "MYID"))
        old("CLUSTER", "SETSLOT", slot, "MIGRATING", new("CLUSTER", "MYID"))
        old("MIGRATE", "127.0.0.1", CLUSTER_PORTS[1], "{b}3", 0, 5000)
        self.assertIn(
            "may have been missed: the source is moving slots",
            self.shell(f"meridian import {SOURCE}", 1),
        )
        self.assertEqual(self.connect(7131)("DBSIZE"), 10)

    def test_certificates_and_passwords_are_checked_and_never_shown(self):
        self.sandbox()
        self.start(
            f"redis-server --bind 127.0.0.1 --port 0 --tls-port 7390 {self.tls_options()} "
            "--save '' --requirepass se/cret",
            "redis.log",
        )
        eventually(lambda: "Ready to accept" in (self.folder / "redis.log").read_text())
        url, files = (
            "rediss://:se%2Fcret@127.0.0.1:7390",
            "--cacert ca.pem --cert ca.pem --key key.pem",
        )
        self.shell(f"meridian import {url} {files}")
        for line, code, text in (
            (url, 2, "certificate verify failed"),
            (f"{url.replace('127.0.0.1', 'localhost')} {files}", 2, "verify failed"),
            (f"{url} --cacert ca.pem", 4, "client certificate"),
            (f"{url.replace('se%', 'x%')} {files}", 2, "WRONGPASS"),
            (url.replace("rediss", "redis"), 4, "rediss://"),
            (f"{url}/x", 2, "invalid Redis URL"),
        ):
            told = self.shell(f"meridian import {line}", code)
            self.assertIn(text, told)
            self.assertNotIn("cret", told)

    def test_a_lone_word_in_the_url_is_a_password(self):
        self.sandbox()
        source = self.redis(7390)
        source("ACL", "SETUSER", "mover", "on", ">other", "~*", "+@all")
        source("ACL", "SETUSER", "guest", "on", "nopass", "~*", "+@all")
        source("CONFIG", "SET", "requirepass", "secret")
        for environment, word, code in (
            ("", "secret", 0),
            ("stale", "secret", 0),
            ("other", "mover", 2),
            ("other", "mover:", 0),
            ("", "guest:", 0),
            ("", "wrong", 2),
        ):
            line = f"REDISCLI_AUTH={environment} meridian import redis://{word}@127.0.0.1:7390"
            self.assertNotIn(word, self.shell(line, code))
        self.assertNotIn("secret", str(source("ACL", "LOG", 100)))

    def test_closed_connections_are_no_outage(self):
        self.sandbox()
        source, target = self.redis(7390), self.connect(7131)
        source("SET", "a", 1)
        follower = self.start(f"meridian import {SOURCE} --follow", "follow.log")
        self.await_line("follow.log", "safe to switch")
        for number in range(3):
            self.assertEqual(source("CLIENT", "KILL", "TYPE", "normal"), 1)
            source("SET", number, 1)
            eventually(lambda number=number: target("EXISTS", number))
        follower.send_signal(signal.SIGINT)
        self.assertEqual(follower.wait(60), 0)
        self.assertNotRegex((self.folder / "follow.log").read_text(), "again:|held up")

    def test_export_names_the_ttls_and_types_that_redis_cannot_hold(self):
        self.sandbox()
        target = self.redis(7390)
        for write in (
            "map put fields a 1 --ttl 9000",
            "set add members a --ttl 9000",
            "put mixed 1",
            "set add mixed a",
            "map put plain a 1",
        ):
            self.shell(f"meridian {write} -n cache")
        told = self.shell(f"meridian export {SOURCE}", 1)
        for text in (
            "key fields: the target does not take the TTLs of its fields",
            "key members: the target does not take the TTLs of its members",
            "key mixed: it is also a string",
            "copied 1 keys; 3 are left out",
        ):
            self.assertIn(text, told)
        self.assertEqual(target("DBSIZE"), 4)
        self.assertIn("; 3 differences", self.shell(f"meridian export {SOURCE} --verify", 1))
        self.assertIn("; 2 differences", self.shell(f"meridian import {SOURCE} --verify", 1))
        self.shell(f"meridian import {SOURCE} --yes && meridian import {SOURCE} --verify")

    def test_a_checkpoint_resumes(self):
        self.sandbox()
        self.redis(7390)("EVAL", "for i = 1, 30000 do redis.call('set', i, i) end", 0)
        line = f"meridian import {SOURCE} --checkpoint at"
        first = self.start(line, "first.log")
        eventually((self.folder / "at").exists)
        first.kill()
        first.wait()
        saved = (self.folder / "at").read_bytes()
        self.assertIn("resuming", self.shell(line))
        target = self.connect(7131)
        self.assertEqual(target("DBSIZE"), 30000)
        target("FLUSHDB")
        (self.folder / "at").write_bytes(saved)
        self.assertIn("copied 30,000 keys", self.shell(line))


if __name__ == "__main__":
    unittest.main()
