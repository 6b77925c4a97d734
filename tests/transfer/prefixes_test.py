"""Runs the command line on a Redis database that prefixes divide, and whose keys move."""

import json
import re
import shutil
import signal
import unittest
from collections.abc import Sequence

from tests.harness.case import SandboxTest
from tests.harness.checks import PATIENCE_SECONDS, wait_until
from tests.harness.layout import REGIONS, region_of, topology_text
from tests.harness.resp import Connection, RedisError, plain

ADMIN = "home/credentials/admin.keys"
EAST, WEST = 7131, 7231
OUTSIDE, BACK = "redis://127.0.0.1:7390", "redis://127.0.0.1:7391"
LATER = 2**42
IN_HOME = "placement: ordered, database: 0, allow_flush: true"
MERGED = "placement: everywhere, policy: lww, database: 0, allow_flush: true"
APP = f"app: {{id: 2, {IN_HOME}}}"


def sessions(*prefixes: str) -> str:
    return f"sessions: {{id: 3, {MERGED}, prefixes: {json.dumps(prefixes)}}}"


def topology(*namespaces: str, regions: int = 1, system: str = "test",
             partitions: int = 16) -> str:
    processes = [process for name, port in list(REGIONS.items())[:regions]
                 for process in region_of(name, port, 1, gateways=int(regions > 1))]
    homes = [f"{name}: {{id: {number}, replicas: {{us-east: 1}}, home: us-east}}"
             for number, name in enumerate(("ordered", "second"), 2)]
    return topology_text(system, None, processes, {"default": "policy: siblings"}, homes,
                         namespaces, [f"partitions: {partitions}"])


def fill(client: Connection, prefixes: Sequence[str] = ("sess:", "rl:", "user:")) -> None:
    """Gives each prefix five keys, and adds a list and a stream under `q:`."""
    for prefix in prefixes:
        client.many([("SET", f"{prefix}text", "a", "PXAT", LATER), ("INCRBY", f"{prefix}n", 7),
                     ("HSET", f"{prefix}hash", "a", 1), ("SADD", f"{prefix}set", "a", "b"),
                     ("ZADD", f"{prefix}zset", 2, "a")])
    client.many([("RPUSH", "q:list", "b", "a"), ("XADD", "q:stream", "1-1", "a", 1)])


def scanned(client: Connection) -> list[str]:
    cursor, keys = client.text("SCAN 0")
    while cursor != "0":
        cursor, page = client.text(f"SCAN {cursor}")
        keys += page
    return sorted(keys)


def contents(client: Connection) -> dict:
    """Returns each key's value, and whether it expires."""
    readers = {"string": "GET {}", "hash": "HGETALL {}", "set": "SMEMBERS {}",
               "zset": "ZRANGE {} 0 -1 WITHSCORES", "list": "LRANGE {} 0 -1",
               "stream": "XRANGE {} - +"}
    found = {}
    for key in scanned(client):
        kind = client.text(f"TYPE {key}")
        value = client.text(readers[kind].format(key))
        found[key] = (kind, sorted(value) if kind == "set" else value, client("PTTL", key) > 0)
    return found


class PrefixesTest(SandboxTest):
    def system(self, text: str, options: str = "") -> None:
        self.up(text, f"--no-wan-emulation {options}")
        self.box.await_newest_format()

    def edit(self, text: str) -> None:
        (self.folder / "next.yaml").write_text(text)

    def move(self, text: str) -> None:
        self.edit(text)
        self.shell("meridian topology apply next.yaml --yes --watch --timeout 60")

    def lose_disks(self, text: str) -> None:
        """The nodes start empty, and wait for a restore if the file has a later epoch."""
        self.box.run("dev", "down", "--purge")
        self.box.topology.write_text(text)
        self.box.try_run("dev", "up", "--topology", "topology.yaml", "--no-wan-emulation")

    def test_a_backup_after_a_move_gives_the_database_back_whole(self) -> None:
        self.system(topology(APP, sessions("sess:")))
        client = self.connect(EAST)
        fill(client)
        wanted = contents(client)
        self.assertEqual(len(wanted), 17)
        self.shell("meridian backup backups")
        moved = topology(APP, sessions("sess:", "rl:"))
        self.move(moved)
        self.shell("meridian backup backups")

        client.many([("SET", "rl:text", "b"), ("DEL", "sess:hash", "user:set")])
        self.says("meridian restore backups -n app --key rl:text", 0, "1 rewritten")
        self.shell("meridian restore backups -n sessions --undelete")
        self.shell("meridian restore backups -n app --replace")
        self.assertEqual(plain(client("GET", "rl:text")), "a")
        self.assertEqual(scanned(client), sorted(wanted))
        self.says("meridian restore backups --backup 1 -n app --replace", 2,
                  'prefix "rl:" belongs to namespace sessions now')

        self.says("meridian restore backups --backup 1 -n sessions --exact --yes", 1,
                  "keys are not deleted, because their prefix belonged to another namespace")
        self.assertEqual(scanned(client), sorted(wanted))
        self.says("meridian restore backups -n app --match 'rl:*' --exact --dry-run", 0,
                  "no key of namespace sessions would change")
        self.says("meridian restore backups -n app --replace --dry-run", 2, "only as a whole")

        saved = self.box.run("restore", "backups", "--show-topology")
        self.lose_disks(saved)
        self.shell("meridian restore backups")
        self.assertEqual(contents(self.connect(EAST)), wanted)

        self.system(topology(APP, sessions("sess:", "rl:"), partitions=32))
        self.says("meridian restore backups", 0, "written by name")
        self.assertEqual(contents(self.connect(EAST)), wanted)

    def test_an_older_backup_loses_no_moved_key_silently(self) -> None:
        self.system(topology(APP, sessions("sess:", "rl:", "user:")))
        client = self.connect(EAST)
        fill(client)
        wanted = contents(client)
        self.shell("meridian backup backups")
        moved = topology(APP, sessions("sess:"), f'limits: {{id: 4, {MERGED}, prefixes: ["rl:"]}}')
        self.move(moved)
        self.assertEqual(contents(client), wanted)

        client("DEL", "sess:text", "rl:text")
        told = self.shell("meridian restore backups -n sessions --undelete", 1)
        for name in ("limits", "app"):
            self.assertIn(f"5 saved keys are not restored, because they belong to namespace {name}",
                          told)
        self.shell("meridian restore backups -n limits --renamed sessions=limits --key rl:text"
                   " --undelete")
        self.says("meridian restore backups --home ordered --replace", 2,
                  'prefix "user:" belonged to namespace sessions in the backup')
        self.assertEqual(contents(client), wanted)

        self.system(moved)
        self.says("meridian restore backups", 2, "saved keys of namespace sessions would be lost")
        self.assertEqual(self.connect(EAST)("DBSIZE"), 0)

    def test_a_backup_that_a_move_overtakes_fails(self) -> None:
        self.system(topology(APP, sessions("sess:")))
        client = self.connect(EAST)
        fill(client)
        client.many([("SET", f"sess:{number}", "x" * 20_000) for number in range(30)])
        backup = self.start("meridian backup backups --mb-per-second 0.1", "backup.log")
        wait_until((self.folder / "backups/1").exists, "the backup to begin")
        backup.send_signal(signal.SIGSTOP)
        self.move(topology(APP, sessions("sess:", "rl:")))
        backup.send_signal(signal.SIGCONT)
        self.assertEqual(backup.wait(), 4)
        self.assertIn("a move of keys", (self.folder / "backup.log").read_text())
        self.assertFalse((self.folder / "backups/1/manifest").exists())

    def test_a_plan_counts_keys_and_refuses_what_cannot_move(self) -> None:
        self.system(topology(APP, sessions("sess:")))
        client = self.connect(EAST)
        fill(client, ("sess:", "a[b:", "a[b:stays:"))
        client.many([("SET", f"page:{number}", "x" * 1000) for number in range(2500)])
        self.edit(topology(f"app: {{id: 2, {IN_HOME}}}", sessions("page:", "a[b:s", "none:")))
        self.says("meridian topology validate next.yaml", 0,
                  'database 0, prefixes: ["a[b:s", "none:", "page:"]')
        self.says("meridian topology show", 0, 'prefixes: ["sess:"]')
        moved = json.loads(self.box.run("topology", "plan", "next.yaml", "--json"))["moved_keys"]
        self.assertEqual([(one["prefix"], one["to"], one["keys"]) for one in moved],
                         [("a[b:s", "sessions", 6), ("none:", "sessions", 0),
                          ("page:", "sessions", 2500), ("sess:", "app", 5)])
        self.assertAlmostEqual(moved[2]["bytes"], 2500 * client("MEMORY", "USAGE", "page:1000"),
                               delta=25_000)
        self.assertRegex(self.shell("meridian topology plan next.yaml"),
                         r'"page:" .* 2,500 keys, about .* MB \(estimated from 1,000 of them\)')
        self.edit(topology(APP, sessions("sess:", "a[b:")))
        self.says("meridian topology plan next.yaml", 0, "to sessions: 10 keys, about")

        self.edit(topology(APP, sessions("sess:", "q:")))
        for command in ("plan next.yaml", "apply next.yaml --yes"):
            told = self.shell(f"meridian topology {command}", 1)
            self.assertIn("has 1 list, which only a home can hold: 'q:list'", told)
            self.assertIn("has 1 stream, which only a home can hold: 'q:stream'", told)
        self.edit(topology(APP, sessions("sess:"),
                           'jobs: {id: 4, placement: second, database: 0, prefixes: ["q:"]}'))
        self.says("meridian topology plan next.yaml", 0, "to jobs: 2 keys, about")

    def test_a_move_that_waits_is_shown_and_keeps_copies_from_starting(self) -> None:
        self.system(topology(APP, sessions("sess:"), regions=2))
        self.redis(7390)("SET", "other", 1)
        client = self.connect(EAST)
        fill(client)
        wanted = contents(client)
        self.says("meridian get sess:text -n app", 0, "belongs to namespace sessions\na\n")
        self.says("meridian where rl:hash -n sessions --json", 0, '"type": "hash"')
        self.shell("meridian backup backups && meridian backup west --region eu-west")

        self.box.run("dev", "kill", "eu-west-1")
        self.edit(topology(APP, sessions("rl:"), regions=2))
        self.says("meridian topology plan next.yaml", 0, "node eu-west-1 does not answer")
        self.says("meridian topology apply next.yaml --yes", 0, "to sessions: 5 keys")
        route = 'prefix "rl:" of database 0 moves from namespace app to sessions'
        wait_until(lambda: re.search(f"move of keys: copying; 0 keys .* waits for .*\n  {route}",
                                     self.shell("meridian topology status", 1)), "the progress")
        self.says("meridian backup backups --region us-east", 4, route)
        self.says(f"meridian import {OUTSIDE} --yes", 2, "keys of database 0 are moving")
        self.says("meridian restore backups -n app --replace", 2, "while keys of its database move")
        self.says("meridian where rl:hash -n sessions", 0, "belongs to namespace app")

        self.box.run("dev", "up")
        self.shell("meridian topology status --watch --timeout 60")
        self.assertEqual(contents(self.connect(WEST)), wanted)

        # The other region has the keys that have moved, so an older backup will do.
        for name in ("eu-west-gw-1", "eu-west-1"):
            self.box.run("dev", "kill", name)
        shutil.rmtree(self.box.disk("eu-west-1"))
        self.shell("meridian dev restart eu-west-1 && meridian restore west && meridian dev up")
        self.shell("meridian region check eu-west --wait 30")
        client = self.connect(WEST)
        self.assertEqual((contents(client), client("DBSIZE")), (wanted, 17))

    def test_import_and_export_cover_a_home_that_has_only_a_prefix(self) -> None:
        self.system(topology(f"app: {{id: 2, {MERGED}}}",
                             f'jobs: {{id: 3, {IN_HOME}, prefixes: ["q:", "user:"]}}', regions=2))
        outside, back = self.redis(7390), self.redis(7391)
        fill(outside)
        wanted = contents(outside)
        outside("RPUSH", "misplaced", "a")
        told = self.shell(f"meridian import {OUTSIDE} --region eu-west", 1)
        self.assertIn("key misplaced", told)
        self.assertIn("copied 17 keys; 1 are", told)
        self.assertEqual(contents(self.connect(WEST)), wanted)
        back("SET", "q:own", "a")
        self.says(f"meridian export {BACK} --without jobs --replace", 0, "copied 10 keys; 0 are")
        self.assertEqual(back("DEL", "q:own"), 1)
        self.says(f"meridian export {BACK}", 0, "copied 17 keys; 0 are")
        self.assertEqual(contents(back), wanted)

        follower = self.start(f"meridian export {BACK} --follow", "export.log")
        self.await_line("export.log", "behind")
        self.edit(self.box.topology.read_text().replace('"user:"', '"user:", "rl:"'))
        self.shell("meridian topology apply next.yaml --yes")
        self.assertEqual(follower.wait(PATIENCE_SECONDS), 1)
        self.assertIn("a move of keys has begun", (self.folder / "export.log").read_text())
        self.assertEqual(contents(back), wanted)

    def test_an_export_stops_if_the_home_of_a_prefix_loses_its_data(self) -> None:
        self.system(topology(f"app: {{id: 2, {MERGED}}}",
                             f'jobs: {{id: 3, {IN_HOME}, prefixes: ["q:"]}}'))
        back = self.redis(7391)
        fill(self.connect(EAST))
        follower = self.start(f"meridian export {BACK} --follow", "export.log")
        self.await_line("export.log", "safe to switch")
        self.box.run("dev", "kill", "us-east-1")
        shutil.rmtree(self.box.disk("us-east-1"))
        self.box.run("dev", "up")
        self.assertEqual(follower.wait(PATIENCE_SECONDS), 1)
        self.assertIn("has lost its data", (self.folder / "export.log").read_text())
        self.assertEqual(back("DBSIZE"), 17)

    def test_the_lines_of_advise_can_be_planned(self) -> None:
        self.system(topology(APP, sessions("old:"), regions=2))
        client = self.connect(WEST)
        run = self.start("meridian advise --seconds 1 --json > report", "advise.log")
        while run.poll() is None:
            client.many([("SET", "sess:17", "a", "EX", 600), ("SET", "sess:18", "a", "EX", 600)])
        lines = json.loads((self.folder / "report").read_text())["lines"].splitlines()[1:]
        kept = [] if any(line.startswith("  sessions:") for line in lines) else [sessions("old:")]
        self.edit(topology(APP, *kept, *map(str.strip, lines), regions=2))
        self.assertRegex(self.shell("meridian topology plan next.yaml"),
                         r'prefix "sess:" of database 0 moves from namespace app to .*: 2 keys')

    def test_a_token_covers_only_the_prefixes_of_its_namespace(self) -> None:
        self.system(topology(APP, sessions("sess:")), "--encrypted")
        full, tenant = self.connect(EAST, ADMIN), self.connect(EAST, ADMIN)
        for client, words in ((full, "web"), (tenant, "pages --namespace sessions")):
            token = self.box.run("credentials", "token", "--role", "write", *words.split())
            client("AUTH", token.strip())
        fill(full)
        own = [key for key in scanned(full) if key.startswith("sess:")]
        self.assertEqual((scanned(tenant), tenant("DBSIZE"), len(own)), (own, 5, 5))
        self.assertEqual(tenant("GET", "sess:text"), b"a")
        for words in (("GET", "rl:text"), ("SET", "other", 1), ("MGET", "sess:text", "rl:text"),
                      ("DEL", "sess:text", "rl:text")):
            with self.assertRaisesRegex(RedisError, "^NOPERM"):
                tenant(*words)

        back = self.redis(7391)
        export = f"meridian export {BACK}/0 --db 0 --credentials home/credentials/pages.keys"
        self.says(export, 2, "the token does not cover namespace app")
        self.shell(f"{export} --match 'sess:*'")
        self.assertEqual(scanned(back), own)

        tenant("FLUSHDB")
        self.assertEqual((tenant("DBSIZE"), full("DBSIZE")), (0, 12))


if __name__ == "__main__":
    unittest.main()
