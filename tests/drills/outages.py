"""The steps in which something half works: a disk is full or hangs, or names get no answer.

They have a system of their own, because its home with standbys would keep regions from leaving.
Each strikes where the home is. Nothing may be lost, and no operator helps the clients.
"""

import contextlib
import json
import random
import re
import time
from collections.abc import Callable, Iterator, Sequence
from pathlib import Path
from typing import Any

from tests.harness.checks import require, wait_until
from tests.harness.faults import (MEBIBYTE, SILENT_LOOKUP_SECONDS, HostNames, SmallDisk, SyncGates,
                                  Unavailable)
from tests.harness.layout import topology_text
from tests.harness.sandbox import all_follow

from .report import Outage, outage_table
from .runbooks import Operator
from .traffic import HOME_SET
from .writes import NAMESPACES, now_ms, require_held

OUTAGE_STEPS = ("full-disk", "hung-disk", "silent-names")
HOME = "queues"
REPLICAS = 3
LOW_BYTES = 200 * MEBIBYTE  # This is between the default reserve and a quarter of it.
STREAK = 24  # A client is served once so many operations in a row needed no second attempt.
Fault = contextlib.AbstractContextManager[None]


def host_of(process: str) -> str:
    return f"{process}.drill.test"


class OutageDrill:
    def __init__(self, folder: Path, binaries: Path, nodes: int, seed: int) -> None:
        self.operator = Operator(folder, binaries, nodes)
        self._system = self.operator.system
        self._replicas = min(REPLICAS, nodes)
        self._random = random.Random(seed)
        self._outages: list[Outage] = []
        self._cleanup = contextlib.ExitStack()

    def run(self, steps: Sequence[str], plants_loss: bool) -> set[str]:
        """Returns the steps that this machine does not allow, and raises Failure if one fails."""
        with self._cleanup:
            actions = self._prepare(steps)
            if actions:
                self._start(has_names="silent-names" in actions)
                for step in self._random.sample(steps, len(steps)):
                    if step in actions:
                        actions[step]()
                self.operator.traffic.stop_all()
                if plants_loss:
                    self.operator.reader(self.operator.regions[0]).redis(f"SPOP {HOME_SET}")
                self._require_all_held()
        return set(steps) - set(actions)

    def _prepare(self, steps: Sequence[str]) -> dict[str, Callable[[], None]]:
        table = {"full-disk": (self._mount_disks, self.full_disk),
                 "hung-disk": (self._compile_gates, self.hung_disk),
                 "silent-names": (self._name_hosts, self.silent_names)}
        actions: dict[str, Callable[[], None]] = {}
        for step in dict.fromkeys(steps):
            prepare, action = table[step]
            try:
                prepare()
                actions[step] = action
            except Unavailable as reason:
                print(f"{step} was NOT RUN: {reason}", flush=True)
        return actions

    def _mount_disks(self) -> None:
        self._disks = {node: SmallDisk(self._system.folder / "data" / node, self._cleanup)
                       for region in self.operator.regions for node in self.operator.nodes(region)}

    def _compile_gates(self) -> None:
        self._gates = SyncGates(self._system.folder / "gates")
        self._system.settings |= self._gates.settings

    def _name_hosts(self) -> None:
        self._names = HostNames(self._system.folder / "etc", map(host_of, self._system.processes),
                                self._cleanup)

    def _start(self, has_names: bool) -> None:
        operator = self.operator
        replicas = ", ".join(f"{region}: {self._replicas}" for region in operator.regions)
        text = topology_text(
            "drill", 1, list(self._system.processes.values()), NAMESPACES,
            [f"{HOME}: {{id: 2, replicas: {{{replicas}}}, "
             f"home: {self._random.choice(operator.regions)}, survives: region}}"],
            [f"jobs: {{id: 10, placement: {HOME}, database: 0}}"])
        if has_names:
            text = re.sub(r"((\S+): {id: \d+), host:",
                          lambda entry: f"{entry[1]}, host: {host_of(entry[2])}, listen:", text)
        operator.use_file(text)
        operator.traffic.has_home = True
        self._cleanup.callback(self._finish)
        operator.start()

    def _finish(self) -> None:
        operator = self.operator
        operator.traffic.stop_all()
        self._system.kill_all()
        operator.ledger.save(self._system.folder / "ledger.jsonl")
        print(f"{outage_table(self._outages)}\n{len(operator.ledger.select())} writes were "
              f"acknowledged, and {len(operator.traffic.home_members)} more in the home",
              flush=True)

    def full_disk(self) -> None:
        """One disk has no byte left. Then all disks of a region fall below their reserve."""
        operator = self.operator
        self._strike_sequencer("full-disk", lambda node: self._disks[node].filled(0),
                               "is (nearly )?full")
        region = self._await_standbys()
        due = operator.ledger.owed(lambda write: write.region == region)
        with self._strike_region("full-disk", region,
                                 lambda node: self._disks[node].filled(LOW_BYTES),
                                 "is nearly full"):
            require_held(operator.reader(region), due, "a low disk serves reads")
            operator.reader(region).http("DELETE", "/ns/latest/kv/never-written")
            operator.back_up(region)

    def hung_disk(self) -> None:
        """No sync ends on one node, and then on all nodes of a region."""
        def hang(node: str) -> Fault:
            return self._gates.closed(self._system.pid(node))

        self._strike_sequencer("hung-disk", hang, "hangs")
        region = self._await_standbys()
        with self._strike_region("hung-disk", region, hang, "hangs"):
            for node in self.operator.nodes(region):
                require(self._system.page(node, "/health") is not None, f"{node} hangs as a whole")

    def silent_names(self) -> None:
        """A region is lost with its name servers, and the other regions' gateways restart."""
        operator = self.operator
        region = self._await_standbys()
        survivors = operator.others(region)
        lost = operator.nodes(region) + operator.gateways(region)
        gateways = [name for other in survivors for name in operator.gateways(other)]
        with self._outage(f"silent-names {region}", []):
            with self._names.silenced(map(host_of, lost)):
                operator.kill(lost + gateways)
                operator.launch(gateways)
                self._await_status([rf"{name} +\S+ +{'down' if name in lost else 'up +yes'}"
                                    for name in self._system.processes])
                self._await_clients(survivors)
                [standby] = set(survivors) - {self._await_home_outside(region)}
                self._run_despite_silence(1, "status")
                self._run_despite_silence(0, "home", "move", HOME, standby)
                require(self._names.has_unanswered_query(), "no lookup met the silence")
            operator.launch(lost)

    def _run_despite_silence(self, expected: int, *arguments: str) -> None:
        command, began = f"`meridian {' '.join(arguments)}`", time.monotonic()
        status, output, errors = self.operator.try_run(*arguments)
        took = time.monotonic() - began
        require(status == expected, f"{command} exited with {status}: {output}{errors}")
        require(took < SILENT_LOOKUP_SECONDS, f"{command} waited {took:.0f} s for silent names")

    def _strike_sequencer(self, step: str, fault: Callable[[str], Fault], symptom: str) -> None:
        if self._replicas < REPLICAS:
            return  # The region needs every node then, which _strike_region covers.
        node = self._sequencer(self._await_standbys())
        with self._outage(f"{step} {node}", [fault(node)]):
            self._await_status([f"problem: the disk of {node} {symptom}"])
            self._await_clients(self.operator.regions)
            self._await_refusal(node, "/ready/node")

    @contextlib.contextmanager
    def _strike_region(self, step: str, region: str, fault: Callable[[str], Fault],
                       symptom: str) -> Iterator[None]:
        nodes = self.operator.nodes(region)
        failovers = self._failovers()
        with self._outage(f"{step} {region}", [fault(node) for node in nodes]):
            self._await_status([f"problem: the disk of {node} {symptom}" for node in nodes])
            self._await_clients(self.operator.others(region))
            self._await_refusal(nodes[0], "/ready/region")
            self._await_home_outside(region)
            wait_until(lambda: self._failovers() > failovers, "`events` to show the failover")
            yield

    @contextlib.contextmanager
    def _outage(self, step: str, faults: Sequence[Fault]) -> Iterator[None]:
        """The faults last for the block. After it, the system must become whole by itself."""
        operator = self.operator
        step = f"{len(self._outages) + 1}. {step}"
        print(f"{time.strftime('%T')}  {step}", flush=True)
        operator.note(f"==== {step}")
        with contextlib.ExitStack() as lasting:
            for fault in faults:
                lasting.enter_context(fault)
            outage = Outage(step, now_ms())
            self._outages.append(outage)
            yield
        outage.mended_ms = now_ms()
        operator.note("the fault has ended")
        wait_until(lambda: operator.try_run("status")[0] == 0, "`status` to report no problem")
        operator.traffic.await_streaks(operator.regions, STREAK)
        self._await_standbys()
        for region in operator.regions:
            wait_until(lambda: bool(operator.verdict(region)["safe"]), f"{region} to be safe")
        outage.whole_ms = now_ms()

    def _await_status(self, lines: Sequence[str]) -> None:
        """Each pattern must match the beginning of a line."""
        def tells() -> bool:
            status, output, _ = self.operator.try_run("status")
            return status == 1 and all(re.search(f"(?m)^{line}", output) for line in lines)

        wait_until(tells, f"`status` to exit with 1 and say {lines}", pause=0.5)
        self._outages[-1].told_ms = now_ms()

    def _await_clients(self, regions: Sequence[str]) -> None:
        self._outages[-1].served_ms = self.operator.traffic.await_streaks(regions, STREAK)

    def _await_refusal(self, node: str, path: str) -> None:
        endpoint = self._system.endpoint(node)
        wait_until(lambda: endpoint.http("GET", path).status == 503, f"{node} to fail {path}")

    def _await_home(self, condition: Callable[[dict[str, Any]], bool], goal: str) -> str:
        def region() -> str | None:
            _, output, errors = self.operator.try_run("home", "status", HOME, "--json")
            require(output.startswith("{"), f"`home status` failed: {errors}")
            home = json.loads(output)[HOME]
            return str(home["home"]) if condition(home) else None

        return wait_until(region, goal, pause=0.5)

    def _await_standbys(self) -> str:
        """Returns the home's region, once no node is still avoided for an earlier fault."""
        wait_until(lambda: not any(self._system.status(name).get("disk_slow")
                                   for name in self._system.processes),
                   "every disk to keep up", pause=1)
        return self._await_home(all_follow, "every region to follow the home and vote")

    def _await_home_outside(self, region: str) -> str:
        return self._await_home(lambda home: bool(home["serves"] and home["home"] != region),
                                f"the home to leave {region}")

    def _failovers(self) -> int:
        return self.operator.try_run("events", "--limit", "10000")[1].count("home failover")

    def _sequencer(self, region: str) -> str:
        """Only the home's commands are ordered, so its sequencer runs the most batches."""
        def batches(node: str) -> float:
            return self._system.metrics(node)["meridian_node_sequencer_batches_total"]

        before = {node: batches(node) for node in self.operator.nodes(region)}
        self.operator.traffic.await_streaks([region], STREAK)
        return max(before, key=lambda node: batches(node) - before[node])

    def _require_all_held(self) -> None:
        operator = self.operator
        operator.require_all_held("an outage loses nothing", operator.regions)
        due = set(operator.traffic.home_members)
        for region in operator.regions:
            missing = due - set(operator.reader(region).redis(f"SMEMBERS {HOME_SET}"))
            require(not missing, f"asked through {region}, the home lacks {len(missing)} of "
                                 f"{len(due)} writes: {sorted(missing)[:5]}")
