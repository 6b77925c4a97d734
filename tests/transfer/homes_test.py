"""Moves lists and streams into and out of a home, and runs the other commands that meet one."""

import json
import re
import shutil
import signal
import unittest

from tests.harness import ROOT
from tests.harness.case import SandboxTest
from tests.harness.checks import eventually, wait_until
from tests.harness.resp import Connection, Many

SOURCE, BACK = "redis://127.0.0.1:7390", "redis://127.0.0.1:7391"
TOP = 2**64 - 1
LATER = 2**42


def fill(source: Connection) -> None:
    """Writes each type, and the states of a stream that no single command makes."""
    commands: list[tuple] = [
        ("SET", "text", "a", "PXAT", LATER),
        ("HSET", "hash", *range(2000)),
        ("SADD", "set", *range(1000)),
        ("ZADD", "zset", *range(2000)),
        ("RPUSH", "short", "", b"\x00\xff", "same", "same"),
        ("PEXPIREAT", "short", LATER),
        ("RPUSH", "}" + "k" * 1023, *range(8)),
        ("RPUSH", "long", *range(30_000)),
        # The page that meets the large elements is more than a home replies with.
        ("RPUSH", "heavy", *range(8)),
        *[("RPUSH", "heavy", *[b"x" * 900_000] * 5)] * 4,
        ("XGROUP", "CREATE", "unused", "early", "$", "MKSTREAM"),
        ("XADD", "emptied", "MAXLEN", 0, "5-5", "a", 1),
        ("XADD", "full", f"{TOP}-{TOP}", "a", 1, "a", 2),
        ("PEXPIREAT", "full", LATER),
    ]
    for key, count in (("events", 3000), ("trimmed", 9)):
        commands += [("XADD", key, f"{number}-1", "n", number) for number in range(1, count + 1)]
        commands += [
            ("XGROUP", "CREATE", key, "workers", 0),
            ("XGROUP", "CREATE", key, "late", "7-1"),
            ("XGROUP", "CREATECONSUMER", key, "workers", "idle"),
            ("XREADGROUP", "GROUP", "workers", "ann", "COUNT", count // 2, "STREAMS", key, ">"),
            ("XREADGROUP", "GROUP", "workers", "bob", "COUNT", 2, "STREAMS", key, ">"),
            ("XACK", key, "workers", "2-1"),
            ("XCLAIM", key, "workers", "bob", 0, "4-1", "IDLE", 3_600_000, "RETRYCOUNT", 7),
            ("XTRIM", key, "MINID", 4),
        ]
    source.many([*commands, ("XDEL", "events", "9-1", "3000-1")])


def fields(reply: Many, *names: bytes) -> list:
    found = dict(zip(reply.items[::2], reply.items[1::2], strict=True))
    return [found[name] for name in names]


def stream(client: Connection, key: bytes) -> list:
    header = client("XINFO", "STREAM", key)
    state = [
        client("XRANGE", key, "-", "+"),
        fields(header, b"length", b"last-generated-id", b"entries-added", b"max-deleted-entry-id"),
    ]
    for group in client("XINFO", "GROUPS", key).items:
        name, *rest = fields(group, b"name", b"last-delivered-id", b"entries-read")
        consumers = client("XINFO", "CONSUMERS", key, name).items
        pending = [row.items for row in client("XPENDING", key, name, "-", "+", 10_000).items]
        state += [
            (name, rest, [fields(one, b"name", b"pending") for one in consumers]),
            [(entry, owner, idle // 3_600_000, count) for entry, owner, idle, count in pending],
        ]
    return state


def contents(client: Connection) -> dict:
    """Returns the deadline of each key, with a hash of its value."""
    readers = {
        b"+string": lambda key: client("GET", key),
        b"+hash": lambda key: sorted(client("HGETALL", key).items),
        b"+set": lambda key: sorted(client("SMEMBERS", key).items),
        b"+zset": lambda key: client("ZRANGE", key, 0, -1, "WITHSCORES"),
        b"+stream": lambda key: stream(client, key),
        b"+list": lambda key: [client("LRANGE", key, *ends) for ends in ((0, 15), (16, -1))],
    }
    return {
        key: (client("PEXPIRETIME", key), hash(repr(readers[client("TYPE", key).text](key))))
        for key in client("KEYS", "*").items
    }


class HomesTest(SandboxTest):
    def with_home(self, regions: int = 1) -> None:
        """Database 2, the namespace jobs, has a home in us-east."""
        self.sandbox(regions, options="--no-wan-emulation", has_home=True)

    def test_all_types_move_in_and_out_through_another_region(self) -> None:
        self.with_home(regions=2)
        source, back, home = self.redis(7390), self.redis(7391), self.connect(7131)
        home("SELECT", 2)
        fill(source)
        wanted = contents(source)
        move_in = f"meridian import {SOURCE}/0 --db 2 --region eu-west"
        self.assertIn(f"copied {len(wanted)} keys; 0 are", self.shell(move_in))
        self.assertEqual(contents(home), wanted)
        self.shell(f"{move_in} --verify")
        self.shell(f"meridian export {BACK}/0 --db 2 --region eu-west")
        self.assertEqual(contents(back), wanted)

        source.many(
            [
                ("LSET", "long", 20_000, "other"),
                ("RPUSH", "short", "more"),
                ("XACK", "events", "workers", "1200-1"),
                ("XSETID", "emptied", "6-0"),
                ("XSETID", "unused", "0-0", "ENTRIESADDED", 4),
                ("PERSIST", "full"),
            ]
        )
        told = self.shell(f"{move_in} --verify", 1)
        for text in (
            "key long: its elements differ",
            "key short: its length differs",
            "key events: its groups, consumers or pending entries differ",
            "key emptied: its last ID differs",
            "key unused: its counters differ",
            "key full: its TTL differs",
            "; 6 differences",
        ):
            self.assertIn(text, told)
        self.assertIn("--replace would overwrite the key", self.shell(f"{move_in} --yes", 1))
        self.assertEqual(home("LLEN", "short"), 4)
        self.shell(f"{move_in} --replace")
        self.assertEqual(contents(home), contents(source))

        told = self.shell(f"meridian import {SOURCE}/0 --db 1 --match '[el][vo]*'", 1)
        for key, kind in (("long", "list"), ("events", "stream")):
            self.assertRegex(told, f"key {key}: its type, {kind}, .* a home would take it")

    def test_a_list_that_fails_halfway_leaves_the_target_as_it_was(self) -> None:
        self.with_home()
        source, home = self.redis(7390), self.connect(7131)
        home.many([("SELECT", 2), ("RPUSH", "jobs", "old")])
        source("RPUSH", "jobs", *range(100), "x" * (2 << 20))
        told = self.shell(f"meridian import {SOURCE}/0 --db 2 --replace", 1)
        self.assertIn("key jobs: the target refuses RPUSH", told)
        self.assertEqual([home("DBSIZE"), home("LRANGE", "jobs", 0, -1).items], [1, (b"old",)])

    def test_follow_notices_changes_of_groups_which_redis_does_not_report(self) -> None:
        self.with_home()
        source, home = self.redis(7390), self.connect(7131)
        home("SELECT", 2)
        source.many([("XADD", "events", "1-1", "a", 1), ("RPUSH", "jobs", *range(100))])
        follower = self.start(f"meridian import {SOURCE}/0 --db 2 --follow", "follow.log")
        eventually(lambda: home("EXISTS", "events", "jobs") == 2)
        for command in (
            ("XGROUP", "CREATE", "events", "workers", 0),
            ("XREADGROUP", "GROUP", "workers", "ann", "STREAMS", "events", ">"),
            ("LMOVE", "jobs", "active", "LEFT", "RIGHT"),
        ):
            source(*command)
            eventually(lambda: stream(home, b"events") == stream(source, b"events"))
        source("XACK", "events", "workers", "1-1")
        follower.send_signal(signal.SIGINT)
        self.assertEqual(follower.wait(60), 0, (self.folder / "follow.log").read_text())
        self.assertEqual(contents(home), contents(source))

    def test_followers_copy_a_drained_home_but_stop_at_one_that_has_lost_its_data(self) -> None:
        self.with_home(regions=2)
        home = self.connect(7231)
        home.many([("SELECT", 2), *[("RPUSH", f"queue{n}", n) for n in range(30)]])
        copies = [self.redis(7390), self.redis(7391)]
        followers = [
            self.start(f"meridian export {url}/0 --db 2 --region {region} --follow", region)
            for url, region in ((SOURCE, "eu-west"), (BACK, "us-east"))
        ]
        by_url = "meridian import redis://127.0.0.1:7231/2 --db 1 --region eu-west --follow"
        importer = self.start(by_url, "import")
        start_again = "meridian dev up --topology topology.yaml --no-wan-emulation"

        def signal_followers(number: signal.Signals) -> None:
            for follower in followers:
                follower.send_signal(number)

        eventually(lambda: all(copy("DBSIZE") == 30 for copy in copies))
        eventually(lambda: "key queue0" in (self.folder / "import").read_text())
        signal_followers(signal.SIGSTOP)
        self.shell(f"meridian dev kill us-east-1 && {start_again}")
        home.many([("LPOP", f"queue{n}") for n in range(30)])
        signal_followers(signal.SIGCONT)
        eventually(lambda: all(copy("DBSIZE") == 0 for copy in copies))
        home("RPUSH", "jobs", "a", "b")
        wanted = contents(home)
        eventually(lambda: all(copy("EXISTS", "jobs") for copy in copies))
        eventually(lambda: all(contents(copy) == wanted for copy in copies))

        # The new database has made more keys than the old one, and has the name of its only key.
        signal_followers(signal.SIGSTOP)
        self.shell("meridian dev kill us-east-1")
        shutil.rmtree(self.folder / "home/data/us-east-1")
        self.shell(start_again)
        wait_until(lambda: "give-up" in self.shell("meridian home status", None), "it to close")
        self.shell("meridian home give-up queues --yes")
        home.many([("RPUSH", "jobs", "new"), *[("SET", n, n) for n in range(100)]])
        signal_followers(signal.SIGCONT)
        for follower, copy, log in zip(followers, copies, ("eu-west", "us-east"), strict=True):
            eventually(lambda one=follower, to=copy: one.poll() or contents(to) != wanted)
            self.assertEqual(contents(copy), wanted)
            self.assertEqual(follower.wait(), 1)
            self.assertIn("database 2 has lost its data", (self.folder / log).read_text())
        self.assertEqual(importer.wait(90), 1)
        self.assertIn("database 2 has lost its data", (self.folder / "import").read_text())

    def test_a_dead_region_is_removed_and_its_home_replaced_under_the_same_number(self) -> None:
        self.with_home(regions=2)
        copy, client = self.redis(7390), self.connect(7231)
        client.many([("SELECT", 2), ("RPUSH", "jobs", "old")])
        self.shell(f"meridian export {SOURCE}/0 --db 2 --region eu-west")
        self.shell("meridian dev kill us-east-1 && meridian dev kill us-east-gw-1")
        self.shell("meridian topology take-over eu-west --alone")
        remove = "meridian region remove us-east --dead --out removed.yaml"
        self.assertIn("take its namespaces out", self.shell(remove, 2))

        text = re.sub(r"(?m)^epoch:.*\n", "", self.shell("meridian topology show"))
        text = re.sub(r"(?m)^  jobs:.*", "  jobs2: {id: 5, placement: queues2, database: 2}", text)
        home = "  queues2: {id: 3, replicas: {eu-west: 1}, home: eu-west}\nnamespaces:"
        (self.folder / "next.yaml").write_text(text.replace("namespaces:", home))
        told = self.shell("meridian topology apply next.yaml --yes")
        self.assertIn("namespace jobs is removed", told)
        self.shell(remove)
        epoch = re.findall(r"epoch: (\d+)", (self.folder / "removed.yaml").read_text())[0]
        told = self.shell(f"meridian topology apply removed.yaml --version {epoch} --yes --watch")
        self.assertIn("placement queues loses its last replicas", told)

        self.shell("meridian dev restart eu-west-1")
        self.shell("meridian put a 1 --region eu-west --level each_quorum")
        client = self.connect(7231)
        self.assertEqual(client.many([("SELECT", 2), ("DBSIZE",)])[1], 0)
        self.shell(f"meridian import {SOURCE}/0 --db 2 --region eu-west")
        self.assertEqual(contents(client), contents(copy))

    def test_a_backup_brings_a_home_back_from_nothing_and_replaces_keys_only_if_told(self) -> None:
        self.with_home()
        self.connect(7131)("SET", "a", 1)
        home = self.connect(7131)
        home("SELECT", 2)
        fill(home)
        wanted = contents(home)
        saved = self.shell("meridian backup saved")
        self.assertIn(f"home queues: {len(wanted)} keys as of", saved)
        self.assertNotIn("restore", self.shell("meridian events"))
        self.assertIn("queues: left out", self.shell("meridian backup saved --without-homes"))
        self.assertIn("holds nothing", self.shell("meridian restore saved -n jobs", 2))
        self.assertIn("holds no home", self.shell("meridian restore saved --home queues", 2))
        first = "meridian restore saved --backup 1"
        self.assertIn("unlike the saved", self.shell(
            f"{first} -n cache --renamed cache=jobs --renamed jobs=cache", 2))
        self.assertIn("only as a whole", self.shell(f"{first} -n jobs --key long", 2))

        home.many([("DEL", "long"), ("SET", "later", 1)])
        self.assertIn("has lost nothing", self.shell(first))
        self.assertIn("--replace", self.shell(f"{first} --home queues", 2))
        self.assertEqual(home("GET", "later"), b"1")
        self.shell(f"{first} -n jobs --replace")
        self.assertIn("restore: of a home", self.shell("meridian events"))
        self.assertEqual(contents(home), wanted)

        self.with_home()
        self.assertIn("home queues holds the snapshot", self.shell(first))
        home = self.connect(7131)
        self.assertEqual(home.many([("GET", "a"), ("SELECT", 2)])[0], b"1")
        self.assertEqual(contents(home), wanted)
        self.assertEqual(home("RPUSH", "long", "more"), 30_001)

        (self.folder / "saved/1/2-home.zst").write_bytes(b"damaged")
        for options in ("--check", "--home queues --replace"):
            self.assertIn("2-home.zst is damaged", self.shell(f"{first} {options}", 1))
        self.assertEqual(home("LLEN", "long"), 30_001)

    def test_a_home_on_an_earlier_copy_of_its_disk_is_known_to_have_lost_writes(self) -> None:
        self.with_home()
        home = "redis-cli -p 7131 -n 2"
        self.shell(f"{home} set early 1 && meridian dev down && cp -a home/data copy")
        self.shell(f"meridian dev up && {home} incrby id 100 && meridian backup saved")
        self.shell("meridian dev down && rm -r home/data && mv copy home/data && meridian dev up")
        self.shell(f"for n in 1 2 3 4 5; do {home} set other$n 1; done")
        self.says("meridian backup saved --keep 1", 2, "lost writes that backup 1 holds of jobs")
        self.says("meridian restore saved", 1, "`--home queues --replace`")
        self.shell("meridian restore saved --home queues --replace")
        self.assertEqual(self.shell(f"{home} get id"), "100\n")
        self.says("meridian restore saved", 0, "has lost nothing")
        self.shell("meridian backup saved --keep 1")

    def test_the_sample_runs_a_job_across_regions_and_the_commands_know_its_home(self) -> None:
        self.addCleanup(self.shell, "meridian dev down --purge")
        self.assertIn("leave --topology out", self.shell("meridian dev up --home -t x.yaml", 2))
        lines = self.shell("meridian dev up --home").splitlines()
        (queues, push), (takes, pop) = (line.split(": ") for line in lines[-2:])
        self.assertEqual([queues, takes], ["queue a job in eu-west", "take it in ap-south"])
        self.assertEqual(self.shell(push), "1\n")
        where = json.loads(self.shell("meridian where jobs -n db0 --json"))
        self.assertEqual(
            (where["region"], where["partition"], len(where["replicas"]), where["type"]),
            ("us-east", 2, 3, "list"),
        )
        self.assertEqual(self.shell(pop), "jobs\nhello\n")
        self.assertIn("none", self.shell("meridian where jobs -n db0", 1))

        self.shell("meridian put a 1 -n packages -r eu-west && meridian put a 1")
        (self.folder / "rows.csv").write_text("key,value\na,1\n")
        for command in ("get a", "put a 1", "keys", "load rows.csv", "demo rows.csv", "changes"):
            self.assertIn("client with database 3", self.shell(f"meridian {command} -n db3", 2))
        for command in ("meridian-bench --namespace db3", "meridian ring a -n db3"):
            self.assertIn("is in a home", self.shell(command, 2))

        for region, text in (("us-east", "lost with the region"), ("eu-west", "are forwarded")):
            self.assertRegex(self.shell(f"meridian region check {region}"), f"Home queues.*{text}")
        self.assertIn("is the home of", self.shell("meridian region remove us-east", 2))
        told = self.shell("meridian region add sa-east --like us-east --out next.yaml")
        self.assertIn("sa-east forwards to us-east", told)
        told = self.shell("meridian topology validate next.yaml")
        self.assertIn("db0       lww, sync; us-east x3, home queues", told)
        told = self.shell("meridian region drain us-east --timeout 0", 1)
        self.assertIn("home queues stays in us-east", told)
        self.assertEqual(told.count("has no copy outside us-east"), 1)
        self.assertEqual(self.shell(push), "1\n")

        plain = f"meridian dev up -t '{ROOT}/config/topologies/three-regions.yaml'"
        self.assertIn("holds the data of system sandbox-home", self.shell(plain, 1))


if __name__ == "__main__":
    unittest.main()
