"""Has a release write the fixture's system with homes. make_fixtures.py runs it."""

import json
import os
import secrets
import subprocess
import time
from unittest import mock

import fixture
import fixture_disks as disks
import fixture_homes as data
from fixture_data import put, write_format5
from fixture_homes import DATABASES, names_in
from tests.harness.checks import require, wait_until
from tests.harness.resp import Connection
from tests.harness.system import System
from tests.upgrade.rolling import homes

EAST_NODES = ["us-east-1", "us-east-2", "us-east-3"]
# This TTL ends after the last process has been killed.
RESTING_TTL = 30


def without_creation_times(folder):
    """Programs that start in this context see a file system that records no creation times.

    Otherwise the nodes would recognize the unpacked disks as copies, and distrust their homes.
    """
    library = folder / "no_statx.so"
    subprocess.run(["cc", "-shared", "-fPIC", "-o", library, "-xc", "-"], check=True,
                   input=b"#include <errno.h>\nint statx() { errno = ENOSYS; return -1; }")
    return mock.patch.dict(os.environ, LD_PRELOAD=str(library))


class HomeGenerator:
    def __init__(self, folder, binaries, release):
        self.format = release.format
        self.system = System(folder, data.PROCESSES)
        self.folder = folder
        self.binaries = binaries
        self.results = {home: {} for home in DATABASES}
        self.facts = {"written_at": int(time.time())}

    def meridian(self, *arguments):
        return self.system.meridian(self.binaries, *arguments)

    def client(self, home, region="us-east"):
        return homes.DatabaseClient(self.system, region, DATABASES[home])

    def check_results(self):
        for home, results in self.results.items():
            found = fixture.mismatches(self.client(home), results)
            require(not found, "\n".join(found))

    def await_standbys(self):
        for home in data.WITH_STANDBYS:
            homes.await_standbys(self.system, self.binaries, home)

    def holds(self, name, *words):
        """Says whether one row of the node has all the words."""
        rows = disks.scan(self.folder / "data" / name, "data").values()
        return any(all(word.encode() in row for word in words) for row in rows)

    def run(self):
        with without_creation_times(self.folder):
            self.start()
            self.write()
            if self.format >= 5:
                self.leave_evicted_keys()
            self.leave_a_discarded_write()
        self.back_up()
        self.leave_a_standby_behind()
        expires_at = time.time() + RESTING_TTL
        self.client("queues").redis(f"SET resting v EX {RESTING_TTL}")
        self.results["queues"]["GET resting"] = None
        self.leave_unanswered_requests()
        require(time.time() < expires_at, "the machine was too slow; run this again")

    def start(self):
        (self.folder / "topology.yaml").write_text(data.topology(self.format))
        self.system.create_credentials(self.binaries)
        self.facts["tokens"] = {"writer": self.system.login.token,
                                "revoked": self.system.create_token(self.binaries, "revoked")}
        self.system.start(self.binaries, self.system.processes)
        self.await_standbys()

    def write(self):
        """Each region leaves receipts, and the log gets several terms."""
        for region, write in (("eu-west", data.write_small_keys), ("us-east", data.write_stream),
                              ("ap-south", data.write_large_keys)):
            self.results["queues"] |= write(self.client("queues", region))
            homes.move(self.system, self.binaries, "queues", region)
        if self.format >= 5:
            self.results["queues"] |= write_format5(self.client("queues"))
        for home in ("sessions", "alone"):
            self.results[home] |= data.write_list(self.client(home), home)
        put(self.system.client("us-east"), data.MERGED_KEY, "v", {"Consistency": "each_quorum"})
        self.check_results()
        self.facts["expiries"] = fixture.expiries(self.client("queues"), data.TTL_QUERIES)

    def leave_evicted_keys(self):
        cache = homes.DatabaseClient(self.system, "us-east", data.CACHE_DATABASE)
        keys = data.overfill_cache(cache, "page")
        wait_until(lambda: data.has_shrunk(cache), "the cache to evict")
        self.facts["evicted"] = sorted(set(keys) - set(cache.redis("KEYS *")))
        cache.redis("SET newest v")

    def leave_a_discarded_write(self):
        """The restarts also move the rows from the write-ahead log into table files."""
        wait_until(lambda: self.holds("us-east-1", "<sessions>"), "the standby to follow")
        self.system.stop("eu-west-gw-1")
        self.client("sessions", "eu-west").redis("SET discarded v")
        self.system.stop("eu-west-1")
        self.meridian("home", "promote", "sessions", "us-east", "--force", "--yes")
        self.system.stop("us-east-3")
        self.system.start(self.binaries, ["us-east-3", *names_in("eu-west")])
        self.await_standbys()
        self.results["sessions"]["GET discarded"] = None
        writes = json.loads(self.meridian("home", "discarded", "sessions", "--json"))["writes"]
        require(len(writes) == 1 and writes[0]["commands"], f"these were discarded: {writes}")
        self.facts["discarded"] = writes

    def back_up(self):
        homes.move(self.system, self.binaries, "queues", "us-east")
        self.meridian("credentials", "revoke", self.facts["tokens"]["revoked"])
        key = self.folder / "backup.key"
        key.touch(mode=0o600)
        key.write_text(secrets.token_hex(32))
        self.meridian("backup", *data.ENCRYPTED, "--region", "us-east")
        self.meridian("backup", "backup", "--region", "ap-south")
        self.facts["in_backup"] = {home: list(results) for home, results in self.results.items()}

    def leave_a_standby_behind(self):
        self.system.stop(*names_in("eu-west"))
        for home in DATABASES:
            self.results[home] |= data.write_list(self.client(home), "late")
        self.results["queues"] |= data.write_list(self.client("queues"), "owed")
        self.check_results()
        require(not self.holds("eu-west-1", "<late>"), "eu-west lacks nothing")

    def leave_unanswered_requests(self):
        """Without standbys the home runs requests for a few seconds, but cannot answer them."""
        login, port = self.system.login, data.PROCESSES[0].redis_port
        with (Connection.to_port(port, login.authority) as popper,
              Connection.to_port(port, login.authority) as writer):
            popper("AUTH", login.token)
            writer("AUTH", login.token)
            self.system.kill(*names_in("ap-south"))
            popper.send(["LPOP", "owed"])
            writer.send(["SET", "unanswered", "<unanswered>"])
            # Only the receipt has the command that puts the element back.
            wait_until(lambda: all(self.holds(name, "<unanswered>")
                                   and self.holds(name, "lpush", "<owed>") for name in EAST_NODES),
                       "the home to store both requests", RESTING_TTL)
            self.system.kill(*names_in("us-east"))

    def save(self, output):
        fixture.pack(self.folder, output / "homes.tar.xz", "sealed", "backup.key")
        (output / "homes.json").write_text(
            json.dumps({**self.facts, "results": self.results}, indent=1) + "\n")
