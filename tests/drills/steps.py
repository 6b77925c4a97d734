"""The incidents and changes of a drill. A seed decides their order, victims and pauses."""

import itertools
import random
import time
from collections.abc import Callable, Sequence
from pathlib import Path

from tests.harness.checks import PATIENCE_SECONDS, require, wait_until

from .report import Measurement, table
from .runbooks import Operator
from .writes import Write, missing_from, now_ms, require_held

STEPS = ("fail-back", "restore", "destroy", "rescue", "add", "remove", "restore-all")
# With fewer regions, global_quorum does not outlast a loss.
REGIONS_MIN = 3


class Drill:
    def __init__(self, folder: Path, binaries: Path, nodes: int, seed: int) -> None:
        self.operator = Operator(folder, binaries, nodes)
        self._random = random.Random(seed)
        self._new_names = (f"new-{number}" for number in itertools.count(1))
        self._measurements: list[Measurement] = []

    def run(self, steps: Sequence[str], plants_loss: bool) -> None:
        """Raises Failure unless everything held."""
        operator = self.operator
        actions: dict[str, Callable[[], None]] = {
            "fail-back": self.fail_back, "restore": self.restore, "destroy": self.destroy,
            "rescue": self.rescue, "add": self.add, "remove": self.remove,
            "restore-all": self.restore_all}
        try:
            operator.start()
            for step in self._random.sample(steps, len(steps)):
                if len(operator.regions) < REGIONS_MIN and step != "add":
                    self._take(self.add)
                self._take(actions[step])
            operator.traffic.stop_all()
            if plants_loss:
                self._plant_loss()
            self._settle()
        finally:
            operator.traffic.stop_all()
            operator.system.kill_all()
            operator.ledger.save(operator.system.folder / "ledger.jsonl")
            self._report()

    def _take(self, step: Callable[[], None]) -> None:
        self._pause(0.5, 3)
        step()
        self._measurements[-1].ended_ms = now_ms()

    def _pause(self, shortest: float, longest: float) -> None:
        time.sleep(self._random.uniform(shortest, longest))

    def _begin(self, step: str) -> Measurement:
        step = f"{len(self._measurements) + 1}. {step}"
        print(f"{time.strftime('%T')}  {step}", flush=True)
        self.operator.note(f"==== {step}")
        self._measurements.append(Measurement(step, now_ms()))
        return self._measurements[-1]

    def _victim(self) -> str:
        """The deciding region and the first one are the special cases, so they count twice."""
        operator = self.operator
        return self._random.choice(
            [*operator.regions, operator.deciding_region(), operator.regions[0]])

    def _lose(self, step: str, region: str) -> Measurement:
        """Follows docs/runbooks/a-region-is-lost.md."""
        operator = self.operator
        survivors = operator.others(region)
        decides = region == operator.deciding_region()
        is_cut_first = self._random.random() < 0.5
        measurement = self._begin(f"{step} {region}{', deciding' if decides else ''}"
                                  f"{', cut off first' if is_cut_first else ''}")
        if is_cut_first:
            # It goes on acknowledging writes that nobody else gets, and lacks the others' writes.
            operator.kill(operator.gateways(region))
            self._pause(0.2, 2)
            operator.is_safe(self._random.choice([region, *survivors]))
            operator.kill(operator.nodes(region))
        else:
            operator.kill(operator.gateways(region) + operator.nodes(region))
        measurement.began_ms = now_ms()
        measurement.announced_ms = max(operator.announced_bounds(region).values())
        measurement.unreplicated = self._missing_from_all(
            survivors, operator.ledger.owed(lambda write: write.region == region))
        require(not any(write.is_global for write in measurement.unreplicated),
                "no survivor holds these writes: " + "; ".join(
                    str(write) for write in measurement.unreplicated if write.is_global))
        if decides:
            operator.run("topology", "take-over", self._random.choice(survivors))
        measurement.resumed_ms = operator.await_writes(survivors, measurement.began_ms)
        return measurement

    def _missing_from_all(self, regions: Sequence[str], writes: list[Write]) -> list[Write]:
        for region in regions:
            writes = missing_from(self.operator.reader(region), writes)
        return writes

    def _excuse(self, measurement: Measurement, region: str, kept: Sequence[Write] = ()) -> None:
        """The region's disks are gone. Only its local writes after the announced time may be."""
        announced_ms = measurement.announced_ms or 0
        for write in set(self.operator.ledger.owed(
                lambda write: write.region == region and not write.is_global
                and write.acknowledged_ms > announced_ms)) - set(kept):
            write.excused_by = measurement.step

    def fail_back(self) -> None:
        """Follows docs/runbooks/a-region-returns.md. Nothing may be lost."""
        operator = self.operator
        region = self._victim()
        self._lose("fail-back", region)
        self._pause(0, 4)
        operator.launch(operator.nodes(region))
        operator.is_safe(region)
        operator.launch(operator.gateways(region))
        operator.await_safe(region)

    def restore(self) -> None:
        """Follows "Restore one region" of docs/backup.md."""
        operator = self.operator
        region = self._victim()
        saved = operator.back_up(region)
        self._pause(0, 3)
        measurement = self._lose("restore", region)
        operator.wipe(region)
        self._excuse(measurement, region, saved)
        operator.launch(operator.nodes(region))
        operator.restore(region, saved)
        operator.is_safe(region)
        operator.launch(operator.gateways(region))
        operator.await_safe(region)

    def destroy(self) -> None:
        """The region is lost for good, and is removed as docs/runbooks/remove-a-region.md says."""
        operator = self.operator
        region = self._victim()
        measurement = self._lose("destroy", region)
        operator.forget_region(region)
        operator.wipe(region)
        self._excuse(measurement, region)
        operator.apply(operator.write_next("remove", region, "--dead"))
        operator.require_all_held(f"{region} is removed, and no more loss was announced",
                                  operator.regions)

    def rescue(self) -> None:
        """The region is removed as dead, but its disks turn up again. Nothing may be lost."""
        operator = self.operator
        region = self._victim()
        self._lose("rescue", region)
        operator.forget_region(region)
        operator.apply(operator.write_next("remove", region, "--dead"))
        processes = operator.nodes(region) + operator.gateways(region)
        operator.launch(processes)
        operator.run("region", "rescue", region, "--timeout", str(int(PATIENCE_SECONDS)))
        self._retire(region, f"`region rescue {region}` succeeded")

    def _retire(self, region: str, claim: str) -> None:
        """Destroys a region whose writes the others are said to hold."""
        operator = self.operator
        operator.kill(operator.nodes(region) + operator.gateways(region))
        operator.wipe(region)
        self._require_shipped(region, operator.ledger.owed(lambda write: write.region == region),
                              claim)

    def _require_shipped(self, region: str, writes: Sequence[Write], claim: str) -> None:
        for other in self.operator.others(region):
            require_held(self.operator.reader(other), writes, claim)

    def add(self) -> None:
        """Follows docs/runbooks/add-a-region.md."""
        operator = self.operator
        region = next(self._new_names)
        self._begin(f"add {region}")
        text = operator.write_next("add", region, "--like", self._random.choice(operator.regions))
        operator.use_file(text)
        operator.enter_region(region, text)
        operator.launch(operator.nodes(region) + operator.gateways(region))
        operator.apply(text)
        operator.traffic.start(region)
        operator.await_safe(region)

    def remove(self) -> None:
        """Drains a region, and follows docs/runbooks/remove-a-region.md. Nothing may be lost."""
        operator = self.operator
        region = self._victim()
        decides = region == operator.deciding_region()
        self._begin(f"remove {region}{', deciding' if decides else ''}")
        operator.drain(region)
        self._require_shipped(region, operator.ledger.owed(lambda write: write.region == region),
                              f"`region drain {region}` succeeded")
        # Some clients never look at /ready/region, and go on writing while the region leaves.
        operator.traffic.start(region)
        operator.apply(operator.write_next("remove", region))
        operator.await_state(region, "left")
        operator.apply(operator.write_next("remove", region))
        operator.forget_region(region)
        self._retire(region, f"{region} had left")

    def restore_all(self) -> None:
        """Follows "Restore all regions from nothing" of docs/backup.md."""
        operator = self.operator
        regions = self._random.sample(operator.regions, len(operator.regions))
        # The writes of removed regions must have reached the regions that are saved.
        operator.require_all_held("every region runs", regions)
        first_backup_ms = now_ms()
        saved = {region: operator.back_up(region) for region in regions}
        self._pause(0, 2)
        measurement = self._begin("restore-all")
        measurement.announced_ms = first_backup_ms
        operator.kill([name for region in regions
                       for name in operator.nodes(region) + operator.gateways(region)])
        for region in regions:
            operator.wipe(region)
        operator.use_file(operator.run("restore", f"backups/{regions[-1]}", "--show-topology"))
        promised = set(itertools.chain(*saved.values()))
        later = operator.ledger.owed(lambda write: write.region in saved and write not in promised)
        for write in later:
            write.excused_by = measurement.step
        operator.launch([name for region in regions for name in operator.nodes(region)])
        for region in reversed(regions):
            operator.restore(region, saved[region])
        measurement.unreplicated = self._missing_from_all(regions, later)
        gateways_ms = now_ms()
        operator.launch([name for region in regions for name in operator.gateways(region)])
        measurement.resumed_ms = operator.await_writes(regions, gateways_ms)
        for region in regions:
            operator.await_safe(region)

    def _plant_loss(self) -> None:
        """Undoes a write without telling the ledger."""
        operator = self.operator
        write = operator.ledger.owed(
            lambda one: one.question["key"] == one.expected.get("value"))[0]
        operator.reader(operator.regions[0]).http(
            "DELETE", f"/ns/{write.namespace}/kv/{write.question['key']}",
            headers={"Consistency": "each_quorum"})

    def _settle(self) -> None:
        """Every region must hold all that is owed, and the regions must agree on the rest."""
        operator = self.operator
        operator.require_all_held("no such loss was announced", operator.regions)
        excused = operator.ledger.select(lambda write: write.excused_by)

        def agreed_loss() -> list[set[Write]] | None:
            lost = [set(missing_from(operator.reader(region), excused))
                    for region in operator.regions]
            return lost if all(one == lost[0] for one in lost) else None

        lost = wait_until(agreed_loss, "the regions to agree on what is lost")[0]
        for measurement in self._measurements:
            measurement.lost = sum(write.excused_by == measurement.step for write in lost)

    def _report(self) -> None:
        operator = self.operator
        writes = operator.ledger.select()
        print(f"{table(self._measurements)}\n{len(writes)} writes were acknowledged, "
              f"{sum(write.is_global for write in writes)} of them at global_quorum; "
              f"{operator.safe_verdicts} verdicts said safe and {operator.other_verdicts} did not",
              flush=True)
