"""The steps of an upgrade of three regions, and what must hold at each."""

import json
import time
from pathlib import Path

from tests.harness.checks import require, wait_until
from tests.harness.layout import region_names, region_of, topology_text
from tests.harness.system import System

from . import homes, old_clients
from .ledger import Ledger
from .load import CACHE_DATABASE, COUNTER, HOME_DATABASE, MEMBERS, Load
from .releases import (
    FINALIZE,
    NEWEST_FORMAT,
    OLDEST_RUN_FORMAT,
    PREVIOUS,
    SETTINGS,
    Release,
    held_to_protocol,
    version_of,
)

# In us-east, some requests are forwarded, and one gateway can take over from the other.
PROCESSES = [*region_of("us-east", 18100, nodes=4, gateways=2),
             *region_of("eu-west", 18200, nodes=3), *region_of("ap-south", 18300, nodes=3)]
REGIONS = region_names(PROCESSES)
NAMESPACES = {"default": "policy: siblings", "latest": "policy: lww", **old_clients.NAMESPACES}
HOME = "queues"
HOME_PLACEMENT = (f"{HOME}: {{id: 2, replicas: {{us-east: 3, eu-west: 3, ap-south: 3}}, "
                  "home: us-east, survives: region}")
HOME_NAMESPACE = f"jobs: {{id: 20, placement: {HOME}, database: {HOME_DATABASE}}}"
CACHE_PLACEMENT = ("cache: {id: 3, replicas: {us-east: 3, eu-west: 3, ap-south: 3}, "
                   "evict_above: 256K}")
CACHE_NAMESPACE = (f"pages: {{id: 21, placement: cache, policy: lww, database: {CACHE_DATABASE}, "
                   "read_level: one}")
FORMAT5_SETTINGS = ["limits: {key_bytes: 4096}",
                    "links: [{between: [us-east, eu-west], mbit: 200}]"]
REPLICATION_SECONDS = 60
COMPLAINTS_SHOWN = 10
# A release of an older format logs these when it meets a finalized disk or system.
DISK_REFUSALS = (f"format version {NEWEST_FORMAT} is newer", f"has format {NEWEST_FORMAT}, and")
OLD_FORMAT_REFUSAL = "stop all processes of the system"
GATEWAY_REFUSAL = "does not speak this version of the protocol"


def report(line: str, complaints: list[str] | None = None) -> None:
    print(f"{time.strftime('%T')}  {line}", flush=True)
    for complaint in (complaints or [])[:COMPLAINTS_SHOWN]:
        print(f"    {complaint}", flush=True)


class Rollout:
    def __init__(self, folder: Path, release: Release, first_format: int, source: Path, old: Path,
                 new: Path) -> None:
        """`source` has the clients of `release` and `old` its programs; `new` has today's."""
        self.system = System(folder, PROCESSES)
        self.ledger = Ledger()
        self.home_ledger = Ledger()
        self._release = release
        self._format = first_format
        self._has_home = first_format >= 4
        self._source = source
        self._old = old
        self._new = new
        self._new_version = version_of(new)
        self._load: Load

    def run(self, with_credentials: bool, plants_loss: bool) -> None:
        """Raises Failure unless everything held."""
        try:
            self._start_old_system(with_credentials)
            self._load = Load(self.system, self.ledger, self.home_ledger, self._format)
            try:
                if self._format < OLDEST_RUN_FORMAT:
                    self._restart_whole_system()
                else:
                    with self._load:
                        self._upgrade()
                        self._roll_back()
                        self._finalize()
                        self._refuse_old_processes()
            finally:
                report(f"load: {self._load.summary()}", self._load.failures())
                self.ledger.save(self.system.folder / "ledger.json")
                self.home_ledger.save(self.system.folder / "home-ledger.json")
            if plants_loss:
                self._plant_loss()
            self._check_ledger()
            require(not self._load.failures(), "requests failed")
            if self._release.name == PREVIOUS:
                self._check_old_clients()
            require((self.system.folder / "topology.yaml").read_text() == self._topology(),
                    "the topology file was edited")
            self.system.stop(*self.system.processes)
        finally:
            self.system.kill_all()

    def _topology(self) -> str:
        placements = [HOME_PLACEMENT] if self._has_home else []
        namespaces = [HOME_NAMESPACE] if self._has_home else []
        settings = [*SETTINGS]
        if self._format >= 5:
            placements.append(CACHE_PLACEMENT)
            namespaces.append(CACHE_NAMESPACE)
            settings += FORMAT5_SETTINGS
        return topology_text("upgrade", 1, PROCESSES, NAMESPACES, placements, namespaces, settings,
                             merge=None)

    def _start_old_system(self, with_credentials: bool) -> None:
        system = self.system
        (system.folder / "topology.yaml").write_text(self._topology())
        if with_credentials:
            system.create_credentials(self._old)
        else:
            system.create_secret()
        if self._format < self._release.format:
            self._start_all(held_to_protocol(self._old, self._format, system.folder / "held"))
            system.stop(*system.processes)
        self._start_all(self._old)
        if self._has_home:
            homes.await_standbys(system, self._old, HOME)
        report(f"{len(PROCESSES)} processes run release {self._release.name} in format "
               f"{self._format}, {'with' if with_credentials else 'without'} credentials")

    def _start_all(self, binaries: Path) -> None:
        system = self.system
        system.start(binaries, system.processes)
        for region in REGIONS:
            wait_until(lambda: system.page(f"{region}-1", "/ready/region"), f"{region} to serve")
        for name in system.processes:
            wait_until(lambda: self._formats(name)[0] == self._format,
                       f"{name} to take format {self._format}")
            wait_until(lambda: not system.status(name).get("why_loading"), f"{name} to end loading")

    def _move_home(self, binaries: Path, region: str) -> None:
        if self._has_home:
            homes.move(self.system, binaries, HOME, region)
            self._load.await_operations(6)
            report(f"the home serves in {region}")

    def _restart_whole_system(self) -> None:
        with self._load:
            self._load.await_operations(12)
            for name in ("us-east-2", "eu-west-gw-1"):
                self._require_giving_up(name)
        self.system.stop(*self.system.processes)
        # Every connection has ended, and a client asks each node only once.
        for worker in self._load.workers:
            worker.client.disconnect()
        self.system.start(self._new, self.system.processes)
        for name in self.system.processes:
            wait_until(lambda: self._formats(name)[0] == OLDEST_RUN_FORMAT,
                       f"{name} to take format {OLDEST_RUN_FORMAT}")
        if self._has_home:
            homes.await_standbys(self.system, self._new, HOME)
        report(f"the stopped system has started in format {OLDEST_RUN_FORMAT}")
        with self._load:
            self._finalize()
            self._refuse_old_processes()

    def _refuse_old_processes(self) -> None:
        self._refuse_old_node("eu-west-1")
        self._refuse_old_gateway("us-east-gw-2")

    def _require_giving_up(self, name: str) -> None:
        """The old release must then run on as if nothing had happened."""
        logged = self._launch(self._new, name)
        status = self.system.await_exit(name)
        said = self.system.log(name)[logged:].strip()
        require(status == 2 and OLD_FORMAT_REFUSAL in said,
                f"{name} should give up beside an old format, but exited with {status}: {said}")
        self._start(self._old, name)
        self._require_format(self._format)
        report(f"a new {name} gives up beside format {self._format}", said.splitlines()[-2:])

    def _replace(self, binaries: Path, *names: str) -> None:
        """Restarts each process as an operator would, and lets the load use it."""
        for name in names:
            self.system.stop(name)
            self._start(binaries, name)

    def _start(self, binaries: Path, name: str) -> None:
        self.system.start(binaries, [name])
        is_new = self.system.status(name).get("version") == self._new_version
        require(is_new == (binaries == self._new), f"{name} does not run the intended release")
        self._load.await_operations(3)

    def _upgrade(self) -> None:
        self._load.await_operations(12)
        # The gateway comes last in us-east, first in eu-west, and between the nodes in ap-south.
        self._replace(self._new, "us-east-1", "us-east-2", "us-east-3", "us-east-4",
                      "us-east-gw-1", "us-east-gw-2")
        report("us-east is upgraded")
        self._require_unfinished("upgrading", "two regions are old")
        # Each release hands the home to the other, and follows the other's log.
        self._move_home(self._new, "ap-south")
        self._replace(self._new, "eu-west-gw-1", "eu-west-1", "eu-west-2", "eu-west-3")
        report("eu-west is upgraded")
        self._move_home(self._old, "eu-west")
        self._replace(self._new, "ap-south-1", "ap-south-gw-1", "ap-south-2", "ap-south-3")
        report("ap-south is upgraded")

    def _roll_back(self) -> None:
        """The old release writes on what the new one has stored, which then takes over again."""
        for names in (["ap-south-gw-1"], ["eu-west-2", "eu-west-1", "eu-west-gw-1", "eu-west-3"]):
            self._replace(self._old, *names)
            self._require_unfinished("upgrading", f"{', '.join(names)} went back")
            self._move_home(self._new, "eu-west")
            self._load.await_operations(12)
            self._replace(self._new, *names)
        for name in ("ap-south-3", "us-east-gw-1"):
            self.system.stop(name)
            self._require_unfinished("unknown", f"{name} is down")
            self._start(self._new, name)

    def _require_state(self, state: str, exit_status: int) -> None:
        done = self.system.try_meridian(self._new, "upgrade", "status", "--json")
        require(done.returncode == exit_status and json.loads(done.stdout)["state"] == state,
                f"`upgrade status` should say {state}, but exited with {done.returncode}: "
                f"{done.stdout}{done.stderr}")

    def _formats(self, name: str) -> tuple[int, int]:
        """Returns the format in force and the highest known. Release 0.2 shows neither."""
        status = self.system.status(name)
        if "format" not in status and status.get("version") != self._new_version:
            return 2, 2
        return status["format"]["in_force"], status["format"]["known"]

    def _require_format(self, expected: int) -> None:
        for name in self.system.processes:
            in_force, known = self._formats(name)
            require(in_force == expected and known <= expected,
                    f"{name} should have format {expected}, but has {in_force} and knows {known}")

    def _require_unfinished(self, state: str, reason: str) -> None:
        self._require_state(state, exit_status=1)
        done = self.system.try_meridian(self._new, *FINALIZE)
        require(done.returncode == 1, f"`upgrade finalize` should refuse while {reason}")
        report(f"`upgrade status` and `finalize` exit 1 while {reason}")

    def _finalize(self) -> None:
        self._require_state("ready", exit_status=0)
        self._require_format(OLDEST_RUN_FORMAT)
        if self._release.name == PREVIOUS:
            self.system.meridian(self._old, "backup", "backup")
        self.system.meridian(self._new, *FINALIZE)
        self._require_state("finalized", exit_status=0)
        self._require_format(NEWEST_FORMAT)
        self._load.await_operations(12)
        report(f"finalized: every process has format {NEWEST_FORMAT}")

    def _launch(self, binaries: Path, name: str) -> int:
        """Returns the place in the process's log where that release begins."""
        self.system.stop(name)
        logged = len(self.system.log(name))
        self.system.launch(binaries, name)
        return logged

    def _refuse_old_node(self, name: str) -> None:
        logged = self._launch(self._old, name)
        status = self.system.await_exit(name)
        said = self.system.log(name)[logged:].strip()
        require(status == 2 and any(refusal in said for refusal in DISK_REFUSALS),
                f"the old meridiand should refuse the disk, but exited with {status}: {said}")
        self._start(self._new, name)
        report("the old meridiand refuses a finalized disk", [said])

    def _refuse_old_gateway(self, name: str) -> None:
        logged = self._launch(self._old, name)
        said = wait_until(lambda: [line for line in self.system.log(name)[logged:].splitlines()
                                   if GATEWAY_REFUSAL in line], f"{name} to log its refusal")
        self._load.await_operations(3)
        status = self.system.status(name)
        require(not status["ready"] and not any(link["messages_sent"] for link in status["links"]),
                f"the old gateway takes part: {status}")
        self._replace(self._new, name)
        wait_until(lambda: int(self.system.status(name)["format"]["in_force"]) == NEWEST_FORMAT,
                   f"{name} to learn the format")
        self._require_format(NEWEST_FORMAT)
        report("an old gateway is refused", said[:1])

    def _plant_loss(self) -> None:
        """Undoes one write of each kind without telling the ledger."""
        client = self.system.client(REGIONS[0])
        value = next(query for query in self.ledger.queries()
                     if "/kv/" in query and self.ledger.expected(query))
        client.http("DELETE", value)
        client.http("DELETE", f"{MEMBERS}/{self.ledger.expected(MEMBERS)[0]}")
        client.http("POST", COUNTER, {"by": -1})
        client.redis(f"SREM guests {self.ledger.expected('SMEMBERS guests')[0]}")
        report("planted the loss of a value, two members and an increment")
        if self._has_home:
            homes.DatabaseClient(self.system, REGIONS[0], HOME_DATABASE).redis("DEL lock-0")
            report("planted the loss of a lock in the home")

    def _check_ledger(self) -> None:
        deadline = time.monotonic() + REPLICATION_SECONDS
        total = 0
        for region in REGIONS:
            found = self.ledger.mismatches(self.system.client(region), deadline - time.monotonic())
            report(f"{region}: {len(self.ledger)} ledger entries, {len(found)} mismatches", found)
            total += len(found)
        for region in REGIONS if self._has_home else []:
            homes.move(self.system, self._new, HOME, region)
            client = homes.DatabaseClient(self.system, region, HOME_DATABASE)
            found = self.home_ledger.mismatches(client, seconds=0)
            report(f"the home in {region}: {len(self.home_ledger)} ledger entries, "
                   f"{len(found)} mismatches", found)
            total += len(found)
        require(total == 0, f"{total} results differ from the ledger")

    def _check_old_clients(self) -> None:
        for language in old_clients.RUNNERS:
            cases = old_clients.check_client(self.system, self._source, self._old, language,
                                             REGIONS[0], self.ledger)
            report(f"the old {language} client passes {cases} cases on the upgraded system")
        old_clients.check_command_line(self.system, self._old, self.ledger)
        old_clients.check_backups(self.system, self._old, self._new)
        report("the old `meridian` works but for backups, and the new one continues its chain")
