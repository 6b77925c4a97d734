"""Starts this release on what releases 0.2 to 0.5 have written (tests/fixtures/README.md).

    tests/run tests/upgrade/fixtures_test.py BIN_DIR [TEST_CLASS...]
"""

import json
import shutil
import subprocess
import sys
import tempfile
import time
import unittest
from pathlib import Path

import fixture
import fixture_homes
from fixture import FIRST_PROCESSES, PROCESSES, REGIONS, SURVIVORS
from fixture_homes import DATABASES, ENCRYPTED, MERGED_KEY, WITH_STANDBYS, names_in
from tests.harness.checks import wait_until
from tests.harness.endpoint import Endpoint, Login
from tests.harness.programs import isolate_network
from tests.harness.queries import read, values_in
from tests.harness.resp import Connection, leaves
from tests.harness.system import System
from tests.upgrade.rolling import homes
from tests.upgrade.rolling.releases import FINALIZE, NEWEST_FORMAT, OLDEST_RUN_FORMAT, RELEASES

DISCARDS_KEPT_DAYS = 7
FEED_RETENTION_DAYS = 365
VALIDITY_DAYS = 3650


class FixtureTest(unittest.TestCase):
    binaries = None
    release = None
    maxDiff = None

    def unpack(self, processes, archive="system.tar.xz", expected="expected.json"):
        source = fixture.folder_of(self.release)
        self.expected = json.loads((source / expected).read_text())
        self.age_days = (time.time() - self.expected["written_at"]) / 86400
        self.assertTrue(0 <= self.age_days < VALIDITY_DAYS,
                        "by this clock the fixture's certificates are not valid; see the README")
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="meridian-")))
        subprocess.run(["tar", "--extract", "--no-same-owner", "--touch", "--file",
                        source / archive], cwd=self.folder, check=True)
        self.system = System(self.folder, processes)
        self.addCleanup(self.system.kill_all)
        self.system.log_in(self.expected["tokens"]["writer"])
        self.east, self.west = map(self.system.client, REGIONS)

    def meridian(self, *arguments):
        return self.system.meridian(self.binaries, *arguments)

    def start_new_system(self, topology):
        shutil.rmtree(self.folder / "data")
        (self.folder / "data").mkdir()
        (self.folder / "topology.yaml").write_text(topology + "merge: loose\n")
        self.start_all()

    def start_all(self, without=()):
        self.system.start(self.binaries, self.system.processes.keys() - set(without))

    def start_without(self, silent):
        """Disks of a retired format wait for the silent processes until they are told not to."""
        names = sorted(self.system.processes.keys() - set(silent))
        for name in names:
            self.system.launch(self.binaries, name)
        if self.release.format < OLDEST_RUN_FORMAT:
            node = next(self.system.processes[name] for name in names if "-gw-" not in name)
            wait_until(lambda: "not reached" in self.system.status(node.name)["why_loading"],
                       "the silent processes to be named")
            self.assertEqual(self.system.status(node.name)["format"]["known"], self.release.format)
            self.system.try_meridian(self.binaries, "region", "undrain", "--force", node.region)
        for name in names:
            wait_until(lambda: self.system.status(name)["format"]["known"] == OLDEST_RUN_FORMAT,
                       f"{name} to run")

    def assert_results(self, results):
        for client in (self.east, self.west):
            self.assertEqual(fixture.mismatches(client, results), [])

    def assert_expiries(self):
        for client in (self.east, self.west):
            for query, expires_at in self.expected["expiries"].items():
                before = time.time()
                left = fixture.time_left(client, query)
                self.assertTrue(before - 5 < expires_at - left < time.time() + 5, (query, left))

    def restart(self):
        self.system.stop(*self.system.processes)
        for client in (self.east, self.west):
            client.disconnect()
        self.start_all()
        for region in REGIONS:
            wait_until(lambda: self.system.page(f"{region}-1", "/ready/region"), region)

    def await_state(self, state):
        def has_state():
            done = self.system.try_meridian(self.binaries, "upgrade", "status", "--json")
            return done.returncode == 0 and json.loads(done.stdout)["state"] == state

        wait_until(has_state, f"the upgrade to be {state}")

    def answer_to(self, token, method, path, body=None):
        node = Endpoint(PROCESSES[0], Login(self.system.login.authority, token))
        self.addCleanup(node.close)
        return node.http(method, path, body, {"Timeout-Ms": "20000"}).status

    def formats(self):
        return {self.system.status(name)["format"]["in_force"] for name in self.system.processes}


class OldDisks:
    """Each release's subclass runs this test."""

    def test_everything_holds_before_and_after_finalizing_and_after_a_restart(self):
        self.unpack(PROCESSES)
        self.results = dict(self.expected["results"])
        self.new_changes = {}
        self.start_survivors_and_find_hints()
        self.start_all(without=SURVIVORS)
        self.check_session()
        self.await_hints_and_votes()
        self.check_everything("upgraded")
        self.restart()
        self.await_state("ready")
        self.meridian(*FINALIZE)
        self.check_everything("finalized")
        self.restart()
        self.await_state("finalized")
        self.check_everything("restarted")
        self.system.stop(*self.system.processes)

    def hints(self, field):
        return sum(self.system.status(name)["hints"][field] for name in SURVIVORS)

    def start_survivors_and_find_hints(self):
        self.start_without(self.system.processes.keys() - set(SURVIVORS))
        wait_until(lambda: self.hints("rows") == self.expected["hints"], "the old hints to load")

    def await_hints_and_votes(self):
        """Reads in eu-west cannot repair us-east, so the nodes there finish the votes unasked."""
        wait_until(lambda: self.hints("rows") == 0, "the hints to be delivered")
        self.assertEqual(self.hints("handed_over"), self.expected["hints"])
        for kind in ("conditional", "transaction"):
            results = self.expected["only_in_open_votes"][kind]
            self.assertEqual(fixture.mismatches(self.west, results), [])

    def check_everything(self, stage):
        self.assert_results(self.results)
        self.assert_expiries()
        self.check_topology()
        self.check_credentials(stage)
        self.check_session()
        self.check_increment_ids()
        self.check_contexts(stage)
        self.check_cursors(stage)
        self.check_restore_of_a_key()
        self.assertEqual(self.formats(),
                         {OLDEST_RUN_FORMAT if stage == "upgraded" else NEWEST_FORMAT})

    def check_topology(self):
        for process in PROCESSES:
            if not process.is_gateway:
                status = self.system.status(process.name)
                self.assertEqual((status["epoch"], status["stage"], status["member"]),
                                 (2, "stable", True), process.name)

    def check_credentials(self, stage):
        reader, plain = self.expected["tokens"]["reader"], "/ns/default/kv/plain"
        self.assertEqual(self.answer_to(reader, "GET", plain), 200)
        self.assertEqual(self.answer_to(reader, "PUT", plain, {"value": "x"}), 403)
        self.assertEqual(self.answer_to(reader, "GET", "/ns/latest/kv/last"), 403)
        self.assertEqual(self.answer_to(reader[:-8], "GET", plain), 401)
        issued = self.meridian("credentials", "token", stage).strip()
        self.assertEqual(self.answer_to(issued, "GET", plain), 200)

    def check_session(self):
        """The session's write had not left us-east when the fixture was taken."""
        session = self.expected["session"]
        answer = self.west.http("GET", session["path"], None,
                                {"X-Meridian-Session": session["token"], "Timeout-Ms": "60000"})
        self.assertEqual(values_in(answer.body), [session["value"]])

    def check_increment_ids(self):
        stock = "/ns/default/counter/stock"
        self.east.http("POST", stock, {"by": 7, "id": "0.order-17"})
        self.west.redis("MERIDIAN.INCRBY hits 30 ID 0.once")
        self.assert_results({query: self.results[query] for query in (stock, "GET hits")})

    def check_contexts(self, stage):
        (value, of_value), (field, of_field), (lock, of_lock) = (
            self.expected["contexts"][stage][kind] for kind in ("value", "field", "lock"))
        self.west.http("PUT", value, {"value": "new", "context": of_value})
        self.east.http("DELETE", field, headers={"X-Meridian-Context": of_field})
        self.east.http("PUT", lock, {"value": "renewed"}, {"If-Match": of_lock})
        self.east.http("PUT", lock, {"value": "stale"}, {"If-Match": of_lock}, accept=[412])
        written = {value: ["concurrent", "new"], lock: ["renewed"],
                   field.removesuffix("/field"): {"field": ["concurrent"]}}
        self.assert_results(written)
        self.results |= written

    def check_cursors(self, stage):
        """A cursor at the end misses nothing when the journal is trimmed, so it lasts longest."""
        self.east.http("PUT", f"/ns/feed/kv/{stage}", {"value": stage})
        self.new_changes[stage] = stage
        cursor = self.folder / "cursor"
        cursor.write_text(self.expected["cursors"]["at_end"])
        self.assertEqual(fixture.changes(self.system, self.binaries, cursor), self.new_changes)
        cursor.write_text(self.expected["cursors"]["behind"])
        if self.age_days < FEED_RETENTION_DAYS - 1:
            self.assertEqual(fixture.changes(self.system, self.binaries, cursor),
                             self.expected["unread_changes"] | self.new_changes)
        elif self.age_days > FEED_RETENTION_DAYS + 1:
            self.east.http("GET", f"/ns/feed/changes?after={cursor.read_text().strip()}",
                           accept=[410])

    def check_restore_of_a_key(self):
        path = "/ns/default/kv/replaced"
        context = self.east.http("GET", path).body["context"]
        self.east.http("PUT", path, {"value": "mistake", "context": context})
        self.assertEqual(read(self.east, path), ["mistake"])
        self.meridian("restore", "backup", "--namespace", "default", "--key", "replaced")
        self.assert_results({path: self.results[path]})


class DisksOf02(OldDisks, FixtureTest):
    release = RELEASES["0.2"]

    def test_a_stopped_system_opens_in_one_step(self):
        self.unpack(PROCESSES)
        self.start_all()
        wait_until(lambda: self.formats() == {OLDEST_RUN_FORMAT}, "every process to take a format")
        self.assertEqual(self.east.redis("INCR opened"), 1)
        self.assert_results(self.expected["results"])
        self.system.stop(*self.system.processes)


class DisksOf03(OldDisks, FixtureTest):
    release = RELEASES["0.3"]

    def check_everything(self, stage):
        super().check_everything(stage)
        path, etag = self.expected["etag"]
        self.assertEqual(fixture.etag(self.system, path), etag)
        self.assertEqual(self.answer_to(self.expected["tokens"]["revoked"], "GET", path), 401)
        self.assertEqual(self.system.client(REGIONS[0]).redis("SELECT 5", "GET cached"), "v")
        events = fixture.events(self.system, self.binaries)
        self.assertEqual([event for event in self.expected["events"] if event not in events], [])
        self.check_increments_add_to_old_counts()

    def check_increments_add_to_old_counts(self):
        for client in (self.east, self.west):
            client.redis("INCR wide", "ZINCRBY scores 1 ada")
        written = {query: str(int(self.results[query]) + 2)
                   for query in ("GET wide", "ZSCORE scores ada")}
        self.assert_results(written)
        self.results |= written


class DisksOf04(DisksOf03):
    release = RELEASES["0.4"]

    def check_everything(self, stage):
        super().check_everything(stage)
        self.west.redis(f"PFADD visitors a {stage}")
        self.results["PFCOUNT visitors"] += 1
        self.assert_results({"PFCOUNT visitors": self.results["PFCOUNT visitors"]})
        for client in (self.east, self.west):
            wait_until(lambda: client.redis("DBSIZE") == len(client.redis("KEYS *")),
                       f"the index of keys in {client.region} to agree with the rows")


class DisksOf05(DisksOf04):
    release = RELEASES["0.5"]


class BackupTest(FixtureTest):
    def start_empty_system(self, partitions=16):
        self.unpack(FIRST_PROCESSES)
        text = (self.folder / "first-topology.yaml").read_text()
        self.start_new_system(text.replace("partitions: 16", f"partitions: {partitions}"))

    def await_newest_format(self):
        wait_until(lambda: self.formats() == {NEWEST_FORMAT}, "the empty disks to take a format")
        self.assertEqual(read(self.east, "/ns/default/kv/plain"), [])

    def assert_restored(self):
        results = self.expected["results"]
        self.assert_results({query: results[query] for query in self.expected["in_backup"]})
        self.assert_expiries()

    def assert_chain_continues(self):
        self.meridian("backup", "backup")
        self.assertIn("the Merkle roots of all", self.meridian("restore", "backup", "--check"))


class BackupOf02(BackupTest):
    release = RELEASES["0.2"]

    def test_it_restores_into_a_new_system_of_the_newest_format(self):
        self.start_empty_system()
        self.await_newest_format()
        self.assertIn("verified checksums only", self.meridian("restore", "backup", "--check"))
        self.assertIn("id 1 -> namespace default", self.meridian("restore", "backup"))
        self.assert_restored()
        self.assert_chain_continues()
        self.system.stop(*self.system.processes)

    def test_with_its_topology_file_it_restores_into_another_partition_count(self):
        self.start_empty_system(partitions=32)
        refused = self.system.try_meridian(self.binaries, "restore", "backup")
        self.assertEqual(refused.returncode, 2)
        self.assertIn("--saved-topology", refused.stderr)
        self.meridian("restore", "backup", "--saved-topology", "first-topology.yaml")
        self.assert_restored()
        self.system.stop(*self.system.processes)


class BackupOf05(BackupTest):
    release = RELEASES["0.5"]

    def test_it_restores_into_a_new_system_of_the_newest_format(self):
        self.start_empty_system()
        self.await_newest_format()
        self.assertIn("the Merkle roots of all", self.meridian("restore", "backup", "--check"))
        self.meridian("restore", "backup")
        self.assert_restored()
        self.assert_chain_continues()
        self.system.stop(*self.system.processes)


class BackupOf03(BackupOf05):
    release = RELEASES["0.3"]

    def test_it_restores_into_another_partition_count(self):
        self.start_empty_system(partitions=32)
        self.await_newest_format()
        self.meridian("restore", "backup")
        self.assert_restored()
        self.system.stop(*self.system.processes)


class BackupOf04(BackupOf03):
    release = RELEASES["0.4"]


class HomesOf04(FixtureTest):
    release = RELEASES["0.4"]

    def setUp(self):
        self.unpack(fixture_homes.PROCESSES, "homes.tar.xz", "homes.json")
        self.results = self.expected["results"]
        self.last_delivered = 3

    def client(self, home, region="eu-west"):
        return homes.DatabaseClient(self.system, region, DATABASES[home])

    def assert_home(self, home):
        client = self.client(home)
        self.assertEqual(fixture.mismatches(client, self.results[home]), [])
        wait_until(lambda: client.redis("DBSIZE") == len(client.redis("KEYS *")),
                   f"the count of keys in {home} to agree with the rows")

    def assert_every_copy(self):
        for home, regions in (("queues", fixture_homes.REGIONS), ("sessions", REGIONS)):
            for region in reversed(regions):
                homes.move(self.system, self.binaries, home, region)
                self.assert_home(home)
                if home == "queues":
                    self.assert_expiries()
                    self.write_to_old_keys()
        self.assert_home("alone")
        self.assert_results({MERGED_KEY: ["v"]})

    def write_to_old_keys(self):
        """The group goes on where it was, and the list's pages take another element."""
        client, results = self.client("queues"), self.results["queues"]
        self.last_delivered += 1
        entry = [f"{self.last_delivered}-1", ["n", str(self.last_delivered)]]
        self.assertEqual(client.redis("XREADGROUP GROUP workers ada COUNT 1 STREAMS stream >"),
                         [["stream", [entry]]])
        self.assertEqual(client.redis(f"XACK stream workers {entry[0]}"), 1)
        results["LLEN long-list"] += 1
        self.assertEqual(client.redis("RPUSH long-list new"), results["LLEN long-list"])

    def assert_discarded_write(self):
        writes = self.expected["discarded"]
        days = (time.time() - writes[0]["undone_ms"] / 1000) / 86400
        allowed = [writes] * (days < DISCARDS_KEPT_DAYS) + [[]] * (days > DISCARDS_KEPT_DAYS - 1)
        listed = json.loads(self.meridian("home", "discarded", "sessions", "--json"))
        self.assertIn(listed["writes"], allowed)

    def assert_notifications(self):
        login = self.system.login
        with Connection.to_port(PROCESSES[0].redis_port, login.authority) as subscriber:
            subscriber("AUTH", login.token)
            subscriber("SUBSCRIBE", "__keyspace@0__:renamed")
            self.client("queues").redis("SET renamed v")
            self.assertEqual(leaves(subscriber.read())[-1], b"set")

    def test_every_copy_holds_before_and_after_finalizing_and_after_a_restart(self):
        # Of these two only us-east can be elected, so it commits what it never answered, and the
        # popped element can come back only from its receipt.
        self.start_without(names_in("ap-south"))
        self.results["queues"]["GET unanswered"] = "<unanswered>"
        self.assert_home("queues")
        self.system.start(self.binaries, names_in("ap-south"))
        self.assert_every_copy()
        self.assert_discarded_write()
        self.assertEqual(self.formats(), {OLDEST_RUN_FORMAT})
        self.await_state("ready")
        self.meridian(*FINALIZE)
        self.assert_every_copy()
        self.assert_notifications()
        self.restart()
        self.await_state("finalized")
        self.assert_every_copy()
        self.assert_discarded_write()
        self.assertEqual(self.formats(), {NEWEST_FORMAT})
        self.system.stop(*self.system.processes)

    def test_the_standbys_take_over_and_the_old_home_undoes_what_they_lack(self):
        self.start_without(names_in("us-east"))
        wait_until(lambda: homes.status(self.system, self.binaries, "queues")["serves"],
                   "the standbys to elect a home")
        self.results["queues"]["GET unanswered"] = None
        self.assert_home("queues")
        self.meridian("home", "promote", "sessions", "eu-west", "--force", "--yes")
        self.results["sessions"]["LRANGE late 0 -1"] = []
        self.assert_home("sessions")
        self.system.start(self.binaries, names_in("us-east"))
        self.assert_every_copy()
        self.assertIn("<late>", self.meridian("home", "discarded", "sessions"))
        self.system.stop(*self.system.processes)

    def test_its_backups_restore_into_a_new_system_of_the_newest_format(self):
        self.start_new_system((self.folder / "topology.yaml").read_text())
        self.await_state("finalized")
        self.results = {home: {query: self.results[home][query] for query in queries}
                        for home, queries in self.expected["in_backup"].items()}
        for home in WITH_STANDBYS:
            homes.await_standbys(self.system, self.binaries, home)
        self.assertEqual(self.system.try_meridian(self.binaries, "restore", "sealed").returncode, 2)
        partly = self.system.try_meridian(self.binaries, "restore", *ENCRYPTED)
        self.assertEqual(partly.returncode, 1, partly.stderr)
        self.assertEqual(self.answer_to(self.expected["tokens"]["revoked"], "GET", MERGED_KEY), 401)
        for home in WITH_STANDBYS:
            self.assertIn(f"`--home {home}`", partly.stderr)
            self.meridian("restore", *ENCRYPTED, "--home", home)
        saved = dict(self.results["queues"])
        self.assert_every_copy()
        self.meridian("restore", "backup", "--home", "queues", "--replace")
        self.results["queues"] = saved
        self.assert_home("queues")
        self.meridian("backup", *ENCRYPTED, "--region", "us-east")
        self.assertIn("the Merkle roots of all", self.meridian("restore", *ENCRYPTED, "--check"))
        self.system.stop(*self.system.processes)


class HomesOf05(HomesOf04):
    release = RELEASES["0.5"]

    def assert_every_copy(self):
        super().assert_every_copy()
        self.assertEqual(self.system.page("eu-west-1", "/topology")["links"],
                         [{"between": ["us-east", "eu-west"], "paused": False, "mbit": 200}])
        login = self.system.login
        with Connection.to_port(PROCESSES[0].sentinel_port, login.authority) as sentinel:
            sentinel("AUTH", login.token)
            _, port = sentinel.text("SENTINEL GET-MASTER-ADDR-BY-NAME us-east")
        self.assertIn(int(port), [process.redis_port for process in fixture_homes.PROCESSES])

    def assert_notifications(self):
        super().assert_notifications()
        self.assert_cache()

    def assert_cache(self):
        """It has kept its keys, reads them from the nearest copy, and goes on evicting."""
        east, west = (homes.DatabaseClient(self.system, region, fixture_homes.CACHE_DATABASE)
                      for region in REGIONS)
        for cache in (east, west):
            self.assertEqual(fixture.mismatches(
                cache, {"GET newest": "v", f"EXISTS {' '.join(self.expected['evicted'])}": 0}), [])
        metrics = self.system.metrics("eu-west-1")
        self.assertGreater(metrics["meridian_node_nearest_reads_total"], 0)
        fixture_homes.overfill_cache(east, "later")
        wait_until(lambda: fixture_homes.has_shrunk(east), "the cache to evict")


if __name__ == "__main__":
    if len(sys.argv) < 2 or sys.argv[1].startswith("-"):
        sys.exit(__doc__)
    FixtureTest.binaries = Path(sys.argv.pop(1)).resolve()
    isolate_network()
    unittest.main()
