"""Has an earlier release write the fixture of its format into a new folder.

It needs `ldb` (Debian's rocksdb-tools), and builds the release unless scripts/upgrade-test has.
No two runs give the same bytes. tests/fixtures/README.md describes the result.
"""

import argparse
import itertools
import json
import shutil
import signal
import tempfile
import threading
import time
from pathlib import Path

import fixture
import fixture_data as data
import fixture_disks as disks
from fixture import ADDED_NODE, FIRST_PROCESSES, PROCESSES, REGIONS, STAGES, SURVIVORS
from fixture_data import LATEST, SIBLINGS, put
from fixture_home_generator import HomeGenerator
from tests.harness.checks import Failure, require, wait_until
from tests.harness.endpoint import transaction
from tests.harness.failover import RegionClient, RequestFailed
from tests.harness.layout import nodes_of, topology_text
from tests.harness.programs import isolate_network
from tests.harness.system import System
from tests.upgrade.rolling import releases

FIRST_NAMESPACES = {"default": "policy: siblings", "latest": "policy: lww",
                    "feed": "policy: lww, changes: 365d"}
FORMAT3_NAMESPACES = {"cache": "policy: lww, database: 5, allow_flush: true"}
# These TTLs end after the last process has been killed, and before the generator returns.
RESTING_TTL = 60
PROPOSERS = 24


class Generator:
    def __init__(self, folder, binaries, release):
        self.format = release.format
        self.namespaces = FIRST_NAMESPACES | (FORMAT3_NAMESPACES if self.format >= 3 else {})
        self.settings = [*releases.SETTINGS, *([data.FORMAT5_LIMITS] if self.format >= 5 else [])]
        self.system = System(folder, PROCESSES)
        self.folder = folder
        self.binaries = binaries
        self.results = {}
        self.facts = {"written_at": int(time.time())}

    def meridian(self, *arguments):
        return self.system.meridian(self.binaries, *arguments)

    def topology(self, epoch, processes, namespaces):
        return topology_text("fixture", epoch, processes, namespaces, settings=self.settings,
                             merge=None)

    def clients(self, names):
        return RegionClient([self.system.endpoint(name) for name in names])

    def await_results(self, *clients):
        for client in clients:
            found = fixture.mismatches(client, self.results)
            require(not found, "\n".join(found))

    def run(self):
        self.start()
        self.write_first_epoch()
        self.back_up()
        if self.format >= 4:
            self.leave_blob_files()
        self.change_topology()
        self.save_contexts()
        self.save_cursors()
        if self.format >= 3:
            self.save_format3_state()
        expires_at = time.time() + RESTING_TTL
        resting = data.write_with_ttl(self.east, "resting", RESTING_TTL, expires=True)
        self.await_results(self.east, self.west)
        self.system.stop(*(name for name in self.system.processes if name not in SURVIVORS))
        self.leave_hints()
        self.leave_open_votes()
        require(time.time() < expires_at, "the machine was too slow; run this again")
        self.results |= resting
        self.check_files()
        time.sleep(expires_at + 10 - time.time())

    def start(self):
        system, topology = self.system, self.folder / "topology.yaml"
        # The node that joins later gets its credentials now.
        topology.write_text(self.topology(1, PROCESSES, self.namespaces))
        system.create_credentials(self.binaries)
        self.facts["tokens"] = {
            "writer": system.login.token,
            "reader": system.create_token(self.binaries, "reader", "--namespace", "default")}
        first = self.topology(1, FIRST_PROCESSES, self.namespaces)
        topology.write_text(first)
        (self.folder / "first-topology.yaml").write_text(first)
        system.start(self.binaries, (process.name for process in FIRST_PROCESSES))
        if self.format >= 3:
            wait_until(self.has_format, f"the new system to take format {self.format}")
        for process in FIRST_PROCESSES:
            wait_until(lambda: not system.status(process.name).get("why_loading"),
                       f"{process.name} to end loading")
        # Counters without ids must not be sent twice, so each client has only one node.
        self.east, self.west = (self.clients([f"{region}-1"]) for region in REGIONS)

    def has_format(self):
        return all(self.system.status(process.name)["format"]["in_force"] == self.format
                   for process in FIRST_PROCESSES)

    def write_first_epoch(self):
        if self.format >= 3:
            self.results |= data.write_format3(self.east, self.west)
        timed = data.ttl_queries("long")
        if self.format >= 4:
            self.results |= data.write_format4(self.east, self.west)
            timed += data.FORMAT4_TTL_QUERIES
        if self.format >= 5:
            self.results |= data.write_format5(self.east)
        for write in (data.write_values, data.write_counters, data.write_collections):
            self.results |= write(self.east, self.west)
        self.results |= data.write_with_ttl(self.east, "expired", 5, expires=True)
        self.results |= data.write_with_ttl(self.east, "long", data.LONG_TTL, expires=False)
        self.await_results(self.east, self.west)
        self.facts["expiries"] = fixture.expiries(self.east, timed)

    def back_up(self):
        """The second backup is incremental, and has a delete of something in the first."""
        path = f"{SIBLINGS}/kv/deleted-between-backups"
        put(self.east, path, "gone")
        self.meridian("backup", "backup")
        self.east.http("DELETE", path)
        self.results |= {path: [], **data.write_through_redis(self.east, self.west)}
        self.await_results(self.east, self.west)
        self.meridian("backup", "backup")
        self.facts["in_backup"] = list(self.results)

    def leave_blob_files(self):
        """Only a running node writes them, so one key is overwritten until the memtables fill."""
        def have_blob_files():
            put(self.east, path, "x" * 1_000_000, {"Consistency": "each_quorum"})
            return all(any(disk.glob("*.blob")) for disk in (self.folder / "data").iterdir())

        path = f"{LATEST}/kv/filler"
        wait_until(have_blob_files, "blob files")
        self.east.http("DELETE", path)
        self.results[path] = []
        self.await_results(self.east, self.west)
        # A restart empties the large write-ahead log. change_topology restarts the other nodes.
        self.system.stop("us-east-2")
        self.system.start(self.binaries, ["us-east-2"])

    def change_topology(self):
        """The restart before the change moves the first writes from the log into table files."""
        def await_epoch(processes, condition):
            for name in (process.name for process in processes):
                wait_until(lambda: (status := self.system.status(name))["epoch"] == 2
                           and condition(status), f"epoch 2 at {name}")

        for name in ("us-east-1", "us-east-3", "eu-west-1"):
            self.system.stop(name)
            self.system.start(self.binaries, [name])
        (self.folder / "topology.yaml").write_text(
            self.topology(2, PROCESSES, self.namespaces | {"added": "policy: siblings"}))
        self.meridian("topology", "apply", "topology.yaml", "--version", "2", "--yes")
        # In release 0.2 a node never dials again if a peer has refused its key as unknown.
        await_epoch(FIRST_PROCESSES, lambda status: True)
        self.system.launch(self.binaries, ADDED_NODE)
        await_epoch(nodes_of(PROCESSES, "us-east"), lambda status: status["stage"] == "stable")
        self.east, self.west = (self.clients([f"{region}-1"]) for region in REGIONS)
        put(self.west, "/ns/added/kv/new", "epoch 2")
        self.results["/ns/added/kv/new"] = ["epoch 2"]

    def save_contexts(self):
        """Each context covers one of two siblings, or is the condition of the next write."""
        self.facts["contexts"] = {}
        for stage in STAGES:
            value, field, lock = (f"{SIBLINGS}/{path}" for path in (
                f"kv/context-{stage}", f"map/context-{stage}/field", f"kv/lock-{stage}"))
            put(self.east, value, "covered")
            self.facts["contexts"][stage] = {
                "value": [value, self.east.http("GET", value).body["context"]],
                "field": [field, put(self.east, field, "covered")],
                "lock": [lock, put(self.east, lock, "held", {"If-None-Match": "*"})]}
            put(self.west, value, "concurrent", {"Consistency": "each_quorum"})
            put(self.east, field, "concurrent")

    def save_cursors(self):
        def write(key):
            put(self.east, f"/ns/feed/kv/{key}", key, {"Consistency": "all"})

        def read_feed():
            fixture.changes(self.system, self.binaries, cursor)
            return cursor.read_text()

        cursor = self.folder / "cursor"
        write("read")
        write("deleted")
        behind = read_feed()
        write("unread")
        self.east.http("DELETE", "/ns/feed/kv/deleted", headers={"Consistency": "all"})
        self.facts["cursors"] = {"behind": behind, "at_end": read_feed()}
        self.facts["unread_changes"] = {"unread": "unread", "deleted": None}

    def save_format3_state(self):
        """Revokes a token, and notes an ETag and the audit log, which has that revocation."""
        revoked = self.system.create_token(self.binaries, "revoked")
        self.meridian("credentials", "revoke", revoked)
        self.facts["tokens"]["revoked"] = revoked
        self.facts["events"] = fixture.events(self.system, self.binaries)
        path = f"{SIBLINGS}/kv/plain"
        self.facts["etag"] = [path, fixture.etag(self.system, path)]

    def leave_hints(self):
        """Half of the partitions now have only one replica. Nothing reaches eu-west any more."""
        client = self.clients(SURVIVORS)
        written = {f"{SIBLINGS}/kv/late-{number}": f"<late-{number}>" for number in range(24)}
        for path, value in written.items():
            put(client, path, value, {"Timeout-Ms": "2000"})
            self.results[path] = [value]
        hints = [hint for name in SURVIVORS for hint in self.scan(name, "hint")]
        hinted = disks.values_in(hints, written.values())
        require(hinted, "no write has left a hint")
        self.facts["hints"] = len(hints)
        self.facts["hinted"] = [path for path, value in written.items() if value in hinted]
        # Sessions and votes need two replicas, so they use keys that have left no hint.
        self.quorum_keys = [path.split("/")[-1] for path, value in written.items()
                            if value not in hinted]
        path = f"{SIBLINGS}/kv/%7B{self.quorum_keys[0]}%7Dsession"
        answer = client.http("PUT", path, {"value": "mine"}, {"X-Meridian-Session": "new"})
        self.facts["session"] = {"path": path, "token": answer.session, "value": "mine"}
        self.results[path] = ["mine"]

    def scan(self, name, column):
        return disks.scan(self.folder / "data" / name, column).values()

    def propose(self, number, proposed):
        """Makes conditional writes or transactions until the nodes are killed."""
        client = self.clients([SURVIVORS[number // 2 % 2]])
        tag = self.quorum_keys[number % len(self.quorum_keys)]
        for attempt in itertools.count():
            key, value = f"vote-{number}-{attempt}", f"<vote-{number}-{attempt}>"
            try:
                if number % 2:
                    path = f"{LATEST}/kv/%7B{tag}%7D{key}"
                    proposed[value] = ("conditional", {path: [value]})
                    put(client, path, value, {"If-None-Match": "*"})
                else:
                    key = f"{{{tag}}}{key}"
                    proposed[value] = ("transaction", {f"GET {key}": value, f"GET {key}-n": "5"})
                    client.redis(*transaction([f"SET {key} {value}", f"INCRBY {key}-n 5"]))
            except RequestFailed:
                if self.is_killed:
                    return

    def only_in_votes(self, values):
        """Returns the values that a majority has accepted and that no replica has as a row."""
        for name in SURVIVORS:
            values = disks.values_in(disks.open_votes(self.folder / "data" / name), values)
            values -= disks.values_in(self.scan(name, "data"), values)
        return values

    def leave_open_votes(self):
        """Pauses both nodes under load, until that catches both kinds of write half done."""
        proposed = {}
        self.is_killed = False
        threads = [threading.Thread(target=self.propose, args=(number, proposed), daemon=True)
                   for number in range(PROPOSERS)]
        for thread in threads:
            thread.start()

        def has_caught_both_kinds():
            for name in SURVIVORS:
                self.system.send_signal(name, signal.SIGSTOP)
            if len({proposed[value][0] for value in self.only_in_votes(list(proposed))}) == 2:
                return True
            for name in SURVIVORS:
                self.system.send_signal(name, signal.SIGCONT)
            return False

        wait_until(has_caught_both_kinds, "open votes")
        self.is_killed = True
        for name in SURVIVORS:
            self.system.send_signal(name, signal.SIGKILL)
        for thread in threads:
            thread.join()
        votes = self.facts["only_in_open_votes"] = {}
        for value in sorted(self.only_in_votes(list(proposed))):
            kind, results = proposed[value]
            votes.setdefault(kind, {}).update(results)
            self.results |= results
        require(len(votes) == 2, "the votes were closed before the kill; run this again")

    def check_files(self):
        disk = self.folder / "data" / SURVIVORS[0]
        require(any(disk.glob("*.sst")), f"{disk} has no table file")
        require(self.format < 4 or any(disk.glob("*.blob")), f"{disk} has no blob file")
        require(any(b"<late-" in log.read_bytes() for log in disk.glob("*.log")),
                f"the last writes are not in the write-ahead log of {disk}")

    def save(self, output):
        fixture.pack(self.folder, output / "system.tar.xz", "first-topology.yaml")
        (output / "expected.json").write_text(
            json.dumps({**self.facts, "results": self.results}, indent=1) + "\n")


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("release", choices=releases.RELEASES)
    parser.add_argument("output", type=Path, help="a folder that does not exist yet")
    parser.add_argument("--old-bin", type=Path, metavar="DIR",
                        help="use these programs instead of building the release")
    arguments = parser.parse_args()
    output, release = arguments.output, releases.RELEASES[arguments.release]
    if output.exists():
        parser.error(f"{output} exists already")
    binaries = releases.programs_of(release, arguments.old_bin)
    isolate_network()
    folder = Path(tempfile.mkdtemp(prefix="meridian-fixture-"))
    # The wait at the end of Generator also outlasts the short TTL in the homes.
    generators = [HomeGenerator(folder / "homes", binaries, release)] if release.format >= 4 else []
    generators.append(Generator(folder / "system", binaries, release))
    for generator in generators:
        try:
            generator.run()
        except Failure as failure:
            raise SystemExit(f"make_fixtures.py: {failure}\nlogs and disks are in {folder}")
        finally:
            generator.system.kill_all()
    output.mkdir(parents=True)
    for generator in generators:
        generator.save(output)
    shutil.rmtree(folder)


if __name__ == "__main__":
    main()
