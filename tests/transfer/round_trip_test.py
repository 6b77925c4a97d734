"""Backs up, restores and exports seeded data of all types and their extremes. SEED varies it."""

import os
import random
import signal
import unittest

from tests.harness.case import SandboxTest
from tests.harness.checks import wait_until
from tests.harness.layout import region_of, topology_text
from tests.harness.resp import Connection
from tests.harness.web import fetch_json, fetch_metrics

SEED = int(os.environ.get("SEED", "1"))
TOP, STEP = 2**63 - 1, 2**53
NUMBERS = [0, 1, -1, STEP, STEP + 1, -STEP - 1, 1_700_000_000_000_000_000, TOP - 1, TOP, -TOP - 1]
SCORES = ["0", "0.1", "inf", "-inf", "5e-324", "-1.7976931348623157e308", str(STEP + 1)]
NAMES = [b"a", b"\x00", b"\xff\r\n", b"{tag}", b"n" * 1000]
TEXTS = [b"", b"ten", b"007", b"\x00\xff", str(TOP).encode(), str(TOP + 1).encode()]
DEADLINES = [None, None, 2**41 + 2**40, 2**62]


def writes(dice: random.Random) -> list[tuple]:
    """Returns the commands that make the keys. Each call gives the same keys the same types."""
    commands = [("SET", "large", dice.randbytes(1 << 20)), ("SET", b"k" * 1024, dice.random())]
    numbers = dice.sample(NUMBERS, len(NUMBERS))
    for place, number in enumerate(numbers):
        key, name = b"%d" % place + NAMES[place % len(NAMES)], NAMES[place % 3]
        base = dice.randrange(1, 100) * (-1 if number > 0 else 1)
        for prefix, *steps in (
            (b"text", ("SET", dice.choice(TEXTS))),
            (b"count", ("INCRBY", number)),
            (b"sum", ("SET", base), ("INCRBY", number)),
            (b"swap", dice.choice([("SET", number), ("INCRBY", number)])),
            (b"field", ("HINCRBY", name, number)),
            (
                b"hash",
                ("HSET", "text", dice.choice(TEXTS), name, base),
                ("HINCRBY", name, number),
                dice.choice([("HSET", "swap", number), ("HINCRBY", "swap", number)]),
            ),
            (b"set", ("SADD", *NAMES)),
            (b"zset", ("ZADD", dice.choice(SCORES), name), ("ZINCRBY", dice.random(), "added")),
            (b"bits", ("SETBIT", dice.randrange(30_000), 1)),
            (b"geo", ("GEOADD", dice.uniform(-180, 180), dice.uniform(-85, 85), name)),
            (b"sketch", ("PFADD", *range(place * place * 200))),
        ):
            commands += [(command, prefix + key, *rest) for command, *rest in steps]
            if deadline := DEADLINES[place % len(DEADLINES)]:
                commands.append(("PEXPIREAT", prefix + key, deadline))
    return commands


def contents(client: Connection) -> tuple[dict, dict]:
    """Returns the value of each key, and its deadline."""
    values, deadlines = {}, {}
    for key in client("KEYS", "*").items:
        kind = client("TYPE", key).text
        if kind == b"+string":
            values[key] = client("GET", key)
        elif kind == b"+set":
            values[key] = set(client("SMEMBERS", key).items)
        elif kind == b"+hash":
            items = client("HGETALL", key).items
            values[key] = dict(zip(items[::2], items[1::2], strict=True))
        else:
            items = client("ZRANGE", key, 0, -1, "WITHSCORES").items
            values[key] = dict(zip(items[::2], map(float, items[1::2]), strict=True))
        deadlines[key] = client("PEXPIRETIME", key)
    return values, deadlines


class RoundTripTest(SandboxTest):
    def assert_holds(self, client: Connection, wanted: tuple, left_out: tuple = ()) -> None:
        """A restore by writes sends the time that is left, so a deadline moves by its delay."""
        values, deadlines = contents(client)
        self.assertEqual(values.keys() ^ wanted[0].keys(), set(left_out), f"seed {SEED}")
        for key, value in values.items():
            self.assertEqual(value, wanted[0][key], f"seed {SEED}, key {key[:20]}")
            self.assertLess(abs(deadlines[key] - wanted[1][key]), 600_000, key[:20])

    def new_system(self, *settings: str) -> Connection:
        self.sandbox(settings=settings)
        return self.connect(7131)

    def test_all_that_is_stored_comes_back(self) -> None:
        dice = random.Random(SEED)
        self.sandbox()
        region = self.connect(7131)
        region.many(writes(dice))
        wanted = contents(region)
        self.assertEqual(len(wanted[0]), 2 + 11 * len(NUMBERS))
        self.shell("meridian backup saved")

        redis = self.redis(7390)
        self.shell("meridian export redis://127.0.0.1:7390")
        self.assertEqual(contents(redis), wanted)

        for commands in ([], writes(dice), writes(dice)):
            region.many([("FLUSHDB",), *commands])
            self.shell("meridian restore saved -n cache" + ("" if commands else " --undelete"))
            self.assert_holds(region, wanted)
        self.assertRegex(self.shell("meridian restore saved -n cache"), "(^|\n)0 rewritten")

        region = self.new_system("partitions: 16")
        self.assertIn("holds the backup", self.shell("meridian restore saved"))
        self.assertEqual(contents(region), wanted)

        region = self.new_system("partitions: 32", "limits: {value_bytes: 4096}")
        told = self.shell("meridian restore saved", 1)
        self.assertIn("namespace cache, key large: the value has", told)
        self.assertIn("1 keys were not restored", told)
        self.assert_holds(region, wanted, (b"large",))

    def test_a_counter_without_a_value_is_kept_or_corrected(self) -> None:
        self.sandbox()
        region = self.connect(7131)
        for key in "same", "changed":
            region.many([("INCRBY", key, 5), ("HINCRBY", f"hash-{key}", "field", 5)])
        wanted = contents(region)
        self.shell("meridian backup saved")
        region.many([("INCR", "changed"), ("HINCRBY", "hash-changed", "field", 1)])
        self.assertIn("2 rewritten, 2 unchanged", self.shell("meridian restore saved -n cache"))
        self.assertEqual(contents(region), wanted)

    def test_a_counted_field_loses_a_ttl_that_it_got_after_the_backup(self) -> None:
        self.sandbox()
        region = self.connect(7131)
        region.many([("HINCRBY", "account", "balance", 5), ("EXPIRE", "account", 9000)])
        self.shell("meridian backup saved")
        for later in (0, 2):
            region("HEXPIRE", "account", 500, "FIELDS", 1, "balance")
            region("HINCRBY", "account", "balance", later)
            self.says("meridian restore saved -n cache --key account", 0, "1 rewritten")
            self.assertEqual(region("HGET", "account", "balance"), b"5")
            self.assertEqual(region("HTTL", "account", "FIELDS", 1, "balance").items, (-1,))
            self.assertGreater(region("TTL", "account"), 8000)
        self.says("meridian restore saved -n cache --key account", 0, "0 rewritten, 1 unchanged")

    def test_a_second_backup_brings_no_deleted_key_back_by_name(self) -> None:
        self.sandbox()
        region = self.connect(7131)
        region.many([("SET", "gone", 1), ("SET", "kept", 1)])
        self.shell("meridian backup early && redis-cli -p 7131 del gone && meridian backup late")
        region = self.new_system("partitions: 32")
        self.shell("meridian restore late && meridian restore late")
        self.says("meridian restore early", 1, "deleted keys could return")
        self.assertEqual(region("KEYS", "*").items, (b"kept",))
        self.shell("meridian restore early --force")
        self.assertEqual(region("GET", "gone"), b"1")

    def test_the_empty_key_comes_back_by_name(self) -> None:
        self.sandbox()
        region = self.connect(7131)
        saved = []
        for commands in (
            [("SET", "", "text")],
            [("SET", "", 5), ("INCRBY", "", TOP - 5)],
            [("HSET", "", "text", "a"), ("HINCRBY", "", "count", 7)],
            [("ZADD", "", 1.5, "ada"), ("PEXPIREAT", "", DEADLINES[2])],
        ):
            region.many([("DEL", ""), *commands])
            saved.append(contents(region))
            self.shell("meridian backup saved")
        region = self.new_system("partitions: 32")
        for number, wanted in enumerate(saved, 1):
            self.assertEqual(list(wanted[0]), [b""])
            region("DEL", "")
            self.shell(f"meridian restore saved --backup {number} -n cache --undelete")
            self.assert_holds(region, wanted)
        region("ZINCRBY", "", 1, "ada")
        self.shell("meridian restore saved -n cache")
        self.assert_holds(region, saved[-1])
        self.says("meridian put '' text -n cache", 2, "empty")

    def test_a_deleted_hyperloglog_joins_what_was_added_since(self) -> None:
        self.sandbox()
        region = self.connect(7131)
        region.many([("PFADD", "seen", *range(5000)), ("PFADD", "union", *range(6000))])
        self.shell("meridian backup saved")
        region.many([("DEL", "seen"), ("PFADD", "seen", *range(5000, 6000))])
        since = region("GET", "seen")
        self.shell("meridian restore saved -n cache")
        self.assertEqual(region("GET", "seen"), since)
        self.shell("meridian restore saved -n cache --undelete")
        self.assertEqual(region("GET", "seen"), region("GET", "union"))

    def test_fields_come_back_with_their_own_deadlines(self) -> None:
        self.sandbox()
        region = self.connect(7131)
        deadline = DEADLINES[2]
        region("HSET", "hash", "ends", 1, "stays", 2, "counted", 3)
        region("HPEXPIREAT", "hash", deadline, "FIELDS", 2, "ends", "counted")
        region("HINCRBY", "hash", "counted", 4)
        wanted = contents(region)
        self.shell("meridian backup saved")
        for change, option in (
            (("HEXPIRE", "hash", 500, "FIELDS", 3, "ends", "stays", "counted"), ""),
            (("DEL", "hash"), " --undelete"),
        ):
            region(*change)
            self.shell("meridian restore saved -n cache" + option)
            self.assertEqual(contents(region), wanted)
            fields = ("FIELDS", 3, "ends", "counted", "stays")
            *ends, stays = region("HPEXPIRETIME", "hash", *fields).items
            self.assertLess(max(abs(end - deadline) for end in ends), 600_000)
            self.assertEqual(stays, -1)

    def test_large_counters_come_back_where_redis_would_refuse_them(self) -> None:
        self.sandbox()
        for space in ("default", "cache"):
            self.shell(f"meridian put beside text -n {space}")
            self.shell(f"meridian map put beside field text -n {space}")
        paths = {
            f"/ns/{space}/{path}": amount
            for space in ("default", "cache")
            for path, amount in (
                ("counter/alone", STEP),
                ("counter/beside", -STEP),
                ("map/beside/field", STEP - 1),
            )
        }

        def add(times: int) -> None:
            for path, amount in paths.items():
                for _ in range(abs(times)):
                    fetch_json(7101, path, {"by": amount if times > 0 else -amount})

        add(5)
        self.shell("meridian backup saved")
        add(-8)
        for space in ("default", "cache"):
            self.shell(f"meridian restore saved -n {space}")
            self.assertEqual(fetch_json(7101, f"/ns/{space}/kv/beside")["value"], "text")
            self.assertEqual(fetch_json(7101, f"/ns/{space}/map/beside/field")["value"], "text")
        for path, amount in paths.items():
            body = fetch_json(7101, path)
            self.assertEqual(int(body["count" if "/map/" in path else "value"]), 5 * amount)

    def test_a_restore_gives_up_on_a_region_that_is_down(self) -> None:
        self.sandbox(nodes=3)
        self.connect(7131).many([("SET", number, 1) for number in range(100)])
        self.shell("meridian backup saved")
        self.shell("meridian dev kill us-east-2 && meridian dev kill us-east-3")
        told = self.shell("meridian restore saved -n cache", 4)
        self.assertIn("namespace cache, key ", told)
        self.assertIn("the remaining keys were not tried", told)


class CountedOnceTest(SandboxTest):
    def balances(self):
        self.shell("for r in us-east eu-west; do meridian region check $r --wait 90 || exit; done")
        return {self.connect(port)("GET", number) for port in (7131, 7231) for number in range(200)}

    def restore_at_once(self, *arguments):
        """Like those on different machines, they share no folder for temporary files."""
        runs = [self.start(f"env TMPDIR=$(mktemp -d -p .) meridian restore {one}", f"{place}.log")
                for place, one in enumerate(arguments)]
        for place, run in enumerate(runs):
            self.assertEqual(run.wait(), 0, (self.folder / f"{place}.log").read_text())

    def test_restores_by_writes_in_two_regions(self):
        self.sandbox(regions=2)
        self.balances()
        self.connect(7131).many([("INCRBY", number, 100) for number in range(200)])
        self.shell("for r in us-east eu-west; do meridian backup $r -r $r || exit; done")
        self.sandbox(regions=2, settings=["partitions: 32"])
        self.shell("meridian dev kill us-east-gw-1")
        for region in ("us-east", "eu-west"):
            self.says(f"meridian restore {region}", 2, "Start all gateways")
        self.shell("meridian dev up")
        self.assertEqual([repr(reply) for reply in self.balances()], ["$-1"])
        self.restore_at_once("us-east", "eu-west")
        self.assertEqual(self.balances(), {b"100"})
        self.connect(7131).many([("DECRBY", number, 60) for number in range(200)])
        self.balances()
        self.restore_at_once("us-east -n cache", "eu-west -n cache", "eu-west -n cache")
        self.assertEqual(self.balances(), {b"100"})

        self.connect(7131)("DECRBY", 7, 60)
        self.balances()
        self.shell("meridian dev kill us-east-gw-1")
        self.shell("meridian restore us-east -n cache --key 7 --force")
        self.says("meridian restore eu-west -n cache", 1, "key 7: its counter could count twice")
        self.shell("meridian dev up")
        self.assertEqual(self.balances(), {b"100"})

    def test_a_restore_that_has_lost_its_lock_stops(self):
        self.sandbox()
        self.connect(7131).many([command for number in range(200) for command in (
            ("INCRBY", number, 100), ("SET", f"ballast{number}", "x" * 10_000))])
        self.shell("meridian backup saved")
        self.connect(7131).many([("DECRBY", number, 60) for number in range(200)])

        def counts():
            return set(self.connect(7131).many([("GET", number) for number in range(200)]))

        restore = "meridian restore saved -n cache --mb-per-second 0.1"
        first = self.start(restore, "first.log")
        wait_until(lambda: b"100" in counts(), "the first restore to write")
        first.send_signal(signal.SIGSTOP)
        # A node that restarts forgets its leases, as it does when they end.
        self.shell("meridian dev kill us-east-1 && meridian dev up")
        self.connect(7131).many([("DECRBY", number, 1) for number in range(200)])
        second = self.start(restore, "second.log")
        wait_until(lambda: b"100" in counts(), "the second restore to write")
        second.send_signal(signal.SIGSTOP)
        first.send_signal(signal.SIGCONT)
        self.assertEqual(first.wait(), 5)
        self.assertIn("lost its lock", (self.folder / "first.log").read_text())
        second.kill()

    def test_rows_do_not_follow_writes_into_a_new_system(self):
        self.sandbox()
        self.shell("meridian counter add visits 7 && meridian backup saved")
        self.shell("meridian counter add visits 1 && meridian restore saved --key visits")
        self.shell("meridian restore saved")
        self.sandbox()
        self.shell("meridian restore saved -n default")
        self.says("meridian restore saved", 2, "its counters would count twice")
        self.assertEqual(self.shell("meridian counter get visits"), "7\n")


class CoverageTest(SandboxTest):
    def backed_up(self, port):
        prefix = "meridian_node_placement_backed_up"
        return {name.split('"')[1]: value for name, value in fetch_metrics(port).items()
                if name.startswith(prefix)}

    def test_what_a_backup_or_an_export_lacks_is_named(self):
        self.up(topology_text(
            "test", None, [*region_of("us-east", 7100, 1), *region_of("eu-west", 7200, 1)],
            {"cache": "policy: lww", "default": "policy: siblings"},
            ["europe: {id: 2, replicas: {eu-west: 1}}",
             "queues: {id: 3, replicas: {us-east: 1}, home: us-east}"],
            ["customers: {id: 3, placement: europe, policy: lww}",
             "jobs: {id: 4, placement: queues}"]))
        self.shell("meridian put cart milk -n cache && meridian region check eu-west --wait 90")
        lack = "namespace customers, held only in eu-west"
        self.says("meridian backup saved", 2, lack)
        self.assertEqual(list(self.folder.glob("saved/*/*")), [])
        self.says("meridian backup saved -r us-east --without-homes", 0, f"left out: {lack}")
        self.says("meridian restore saved --check", 0, f"it lacks {lack}")
        self.assertEqual(self.backed_up(7101), {"everywhere": 1, "queues": 0})
        self.shell("meridian backup saved -r us-east")
        self.assertEqual(self.backed_up(7101), {"everywhere": 1, "queues": 1})
        self.assertEqual(self.backed_up(7201), {"everywhere": 0, "europe": 0})
        self.assertEqual(fetch_json(7201, "/status")["backups"]["europe"], {"exists": False})

        redis = self.redis(7390)
        self.says("meridian export redis://127.0.0.1:7390", 1, "customers is not held in us-east")
        export = "meridian export redis://127.0.0.1:7390 --without customers"
        self.shell(f"{export} && meridian put note text")
        self.says(export, 1, "namespace default has keys but is no Redis database")
        self.says(f"{export} --follow", 2, "--without default")
        self.says(f"{export} --without typo", 2, "no namespace 'typo'")
        self.shell(f"{export} --without default && {export} --match 'c*' && {export} --db 0")
        self.assertEqual(redis("GET", "cart"), b"milk")

        self.shell("meridian dev cut us-east eu-west && meridian put bag tea -n cache -r eu-west")
        self.says(f"{export} --db 0", 1, "us-east lacks 1 ")
        redis("SET", "bag", "salt")
        self.says("meridian import redis://127.0.0.1:7390/0 --db 0", 2, "us-east lacks 1 ")
        self.assertEqual(self.connect(7131)("EXISTS", "bag"), 0)

    def test_one_wiped_disk_among_others_is_a_loss_too(self):
        text = topology_text("test", None, region_of("us-east", 7100, 2, gateways=0),
                             {"default": "policy: lww"})
        self.up(text.replace("{us-east: 2}", "{us-east: 1}"))
        self.connect(7131).many([("SET", number, 1) for number in range(200)])
        self.shell("meridian backup saved && meridian dev kill us-east-2")
        self.shell("rm -r home/data/us-east-2 && meridian dev up")
        for option in ("", "--full"):
            self.says(f"meridian backup saved {option}", 2, "lost writes that backup 1 holds")
        self.shell("meridian restore saved")
        self.says("meridian backup saved", 0, ": 200 rows")


if __name__ == "__main__":
    unittest.main()
