"""The steps of a rolling upgrade of three regions, and what must hold at each."""

import json
import time
from pathlib import Path

from . import old_clients
from .checks import require, wait_until
from .layout import region_names, region_of, topology_text
from .ledger import Ledger
from .load import COUNTER, MEMBERS, Load
from .system import System

# In us-east, some requests are forwarded, and one gateway can take over from the other.
PROCESSES = [*region_of("us-east", 18100, nodes=4, gateways=2),
             *region_of("eu-west", 18200, nodes=3), *region_of("ap-south", 18300, nodes=3)]
REGIONS = region_names(PROCESSES)
NAMESPACES = {"default": "policy: siblings", "latest": "policy: lww", **old_clients.NAMESPACES}
OLD_FORMAT, NEW_FORMAT = 2, 3
REPLICATION_SECONDS = 60
COMPLAINTS_SHOWN = 10
# The previous release logs these when it meets a finalized disk or system.
DISK_REFUSAL = f"format version {NEW_FORMAT} is newer"
GATEWAY_REFUSAL = "does not speak this version of the protocol"


class Rollout:
    def __init__(self, folder: Path, previous: Path, binaries: Path) -> None:
        """`previous` is the kept build of the previous release, and `binaries` are today's."""
        self.system = System(folder, PROCESSES)
        self.ledger = Ledger()
        self._previous = previous
        self._old = previous / "bin"
        self._new = binaries
        self._load: Load

    def run(self, with_credentials: bool, plants_loss: bool) -> None:
        """Raises Failure unless everything held."""
        try:
            self._start_old_system(with_credentials)
            self._load = Load(self.system, self.ledger)
            try:
                with self._load:
                    self._upgrade()
                    self._finalize()
                    self._refuse_old_node("eu-west-1")
                    self._refuse_old_gateway("us-east-gw-2")
            finally:
                self._report(f"load: {self._load.summary()}", self._load.failures())
                self.ledger.save(self.system.folder / "ledger.json")
            if plants_loss:
                self._plant_loss()
            self._check_ledger()
            require(not self._load.failures(), "requests failed")
            self._check_old_clients()
            self.system.stop(*self.system.processes)
        finally:
            self.system.kill_all()

    def _report(self, line: str, complaints: list[str] | None = None) -> None:
        print(f"{time.strftime('%T')}  {line}", flush=True)
        for complaint in (complaints or [])[:COMPLAINTS_SHOWN]:
            print(f"    {complaint}", flush=True)

    def _start_old_system(self, with_credentials: bool) -> None:
        system = self.system
        (system.folder / "topology.yaml").write_text(
            topology_text("upgrade", 1, PROCESSES, NAMESPACES))
        if with_credentials:
            system.create_credentials(self._old)
        else:
            system.create_secret()
        system.start(self._old, system.processes)
        for region in REGIONS:
            wait_until(lambda: system.page(f"{region}-1", "/ready/region"), f"{region} to serve")
        self._report(f"{len(PROCESSES)} processes run {self._previous.name}, "
                     f"{'with' if with_credentials else 'without'} credentials")

    def _replace(self, binaries: Path, *names: str) -> None:
        """Restarts each process as an operator would, and lets the load use it."""
        for name in names:
            self.system.stop(name)
            self._start(binaries, name)

    def _start(self, binaries: Path, name: str) -> None:
        self.system.start(binaries, [name])
        is_new = "format" in self.system.status(name)
        require(is_new == (binaries == self._new), f"{name} does not run the intended release")
        self._load.await_operations(3)

    def _upgrade(self) -> None:
        self._load.await_operations(12)
        # The gateway comes last in us-east, first in eu-west, and between the nodes in ap-south.
        self._replace(self._new, "us-east-1", "us-east-2", "us-east-3", "us-east-4",
                      "us-east-gw-1", "us-east-gw-2")
        self._report("us-east is upgraded")
        self._require_refusal("upgrading", "eu-west-gw-1", "two regions are old")
        self._replace(self._new, "eu-west-gw-1", "eu-west-1", "eu-west-2", "eu-west-3")
        self._report("eu-west is upgraded")
        self._replace(self._new, "ap-south-1", "ap-south-gw-1", "ap-south-2", "ap-south-3")
        self._report("ap-south is upgraded")
        for name in ("eu-west-2", "ap-south-gw-1"):
            self._replace(self._old, name)
            self._require_refusal("upgrading", name, f"{name} is back on the old release")
            self._replace(self._new, name)
        for name in ("ap-south-3", "us-east-gw-1"):
            self.system.stop(name)
            self._require_refusal("unknown", name, f"{name} is down")
            self._start(self._new, name)

    def _require_state(self, state: str, exit_status: int) -> None:
        done = self.system.try_meridian(self._new, "upgrade", "status", "--json")
        require(done.returncode == exit_status and json.loads(done.stdout)["state"] == state,
                f"`upgrade status` should say {state}, but exited with {done.returncode}: "
                f"{done.stdout}{done.stderr}")

    def _require_format(self, expected: int, without: str = "") -> None:
        for name in self.system.processes.keys() - {without}:
            shown = self.system.status(name).get("format")
            if shown is None and expected == OLD_FORMAT:
                continue  # The previous release does not show its format.
            require(shown and shown["in_force"] == expected and shown["known"] <= expected,
                    f"{name} should have format {expected}, but shows {shown}")

    def _require_refusal(self, state: str, obstacle: str, reason: str) -> None:
        self._require_state(state, exit_status=1)
        done = self.system.try_meridian(self._new, "upgrade", "finalize")
        require(done.returncode == 1 and obstacle in done.stderr,
                f"finalize should be refused while {reason}, but exited with {done.returncode}: "
                f"{done.stdout}{done.stderr}")
        self._require_format(OLD_FORMAT, without=obstacle)
        self._report(f"finalize is refused while {reason}")

    def _finalize(self) -> None:
        self._require_state("ready", exit_status=0)
        self._require_format(OLD_FORMAT)
        self.system.meridian(self._new, "upgrade", "finalize")
        self._require_state("finalized", exit_status=0)
        self._require_format(NEW_FORMAT)
        self._load.await_operations(12)
        self._report(f"finalized: every process has format {NEW_FORMAT}")

    def _launch_old(self, name: str) -> int:
        """Returns the place in the process's log where the old release begins."""
        self.system.stop(name)
        logged = len(self.system.log(name))
        self.system.launch(self._old, name)
        return logged

    def _refuse_old_node(self, name: str) -> None:
        logged = self._launch_old(name)
        status = self.system.await_exit(name)
        said = self.system.log(name)[logged:].strip()
        require(status == 2 and DISK_REFUSAL in said,
                f"the old meridiand should refuse the disk, but exited with {status}: {said}")
        self._start(self._new, name)
        self._report("the old meridiand refuses a finalized disk", [said])

    def _refuse_old_gateway(self, name: str) -> None:
        logged = self._launch_old(name)
        said = wait_until(lambda: [line for line in self.system.log(name)[logged:].splitlines()
                                   if GATEWAY_REFUSAL in line], f"{name} to log its refusal")
        self._load.await_operations(3)
        status = self.system.status(name)
        require(not status["ready"] and not any(link["messages_sent"] for link in status["links"]),
                f"the old gateway takes part: {status}")
        self._replace(self._new, name)
        wait_until(lambda: int(self.system.status(name)["format"]["in_force"]) == NEW_FORMAT,
                   f"{name} to learn the format")
        self._require_format(NEW_FORMAT)
        self._report("an old gateway is refused", said[:1])

    def _plant_loss(self) -> None:
        """Undoes one write of each kind without telling the ledger."""
        client = self.system.client(REGIONS[0])
        value = next(query for query in self.ledger.queries()
                     if "/kv/" in query and self.ledger.expected(query))
        client.http("DELETE", value)
        client.http("DELETE", f"{MEMBERS}/{self.ledger.expected(MEMBERS)[0]}")
        client.http("POST", COUNTER, {"by": -1})
        client.redis(f"SREM guests {self.ledger.expected('SMEMBERS guests')[0]}")
        self._report("planted the loss of a value, two members and an increment")

    def _check_ledger(self) -> None:
        deadline = time.monotonic() + REPLICATION_SECONDS
        total = 0
        for region in REGIONS:
            found = self.ledger.mismatches(self.system.client(region), deadline - time.monotonic())
            self._report(f"{region}: {len(self.ledger)} ledger entries, {len(found)} mismatches",
                         found)
            total += len(found)
        require(total == 0, f"{total} results differ from the ledger")

    def _check_old_clients(self) -> None:
        for language in old_clients.RUNNERS:
            cases = old_clients.check_client(self.system, self._previous, language, REGIONS[0],
                                             self.ledger)
            self._report(f"the old {language} client passes {cases} cases")
        old_clients.check_command_line(self.system, self._old, self.ledger)
        self.system.meridian(self._new, "restore", "backup", "--check")
        self._report("the old `meridian` command works, and the new one reads its backup")
