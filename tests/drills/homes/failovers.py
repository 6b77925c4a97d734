"""The incidents that befall a home's region, what must hold after each, and the report."""

import datetime
import itertools
import json
import random
import re
import time
from collections.abc import Sequence
from pathlib import Path

from tests.harness.checks import require, wait_until

from ..writes import now_ms
from . import history
from .clients import Application, Client, Locker, Producer, Teller, Worker
from .history import Call, Transfer
from .regions import HOME, HomeRegions

GOAL_SECONDS = 10
CUTS = ("cut both ways", "cut outbound", "cut inbound")
# Under `node` each begins with a cut, to leave writes that no standby has.
FATES = ("killed", "stays cut off", "destroyed")
LONGEST_PAUSE_SECONDS = 3
LONGEST_CUT_SECONDS = 8  # This is longer than the home's lease.


class HomeDrill:
    def __init__(self, sandbox: HomeRegions, kinds: Sequence[type[Client]], seed: int) -> None:
        self._sandbox = sandbox
        self._application = Application(sandbox, kinds)
        self._history = self._application.history
        self._random = random.Random(seed)
        self._excused: set[Transfer] = set()

    def incidents(self, count: int) -> list[str]:
        raise NotImplementedError

    def suffer(self, incident: str, victim: str) -> str:
        """Returns a line for the report, once the system is whole again."""
        raise NotImplementedError

    def summary(self) -> str:
        raise NotImplementedError

    def _pause(self, longest_seconds: float = LONGEST_PAUSE_SECONDS) -> None:
        time.sleep(self._random.uniform(0, longest_seconds))

    def _cut(self, victim: str, how: str = CUTS[0]) -> None:
        outbound = [(victim, other) for other in self._sandbox.others(victim)]
        inbound = [(other, victim) for other in self._sandbox.others(victim)]
        self._sandbox.cut(dict(zip(CUTS, (outbound + inbound, outbound, inbound)))[how])

    def _await_whole(self) -> str:
        home = self._sandbox.await_standbys()
        self._application.await_service(self._application.clients + self._application.auditors)
        return home

    def _acknowledged(self) -> dict[Transfer, Call]:
        return {transfer: call for transfer, call in list(self._history.transfers)
                if transfer not in self._excused}

    def _check(self, regions: Sequence[str]) -> None:
        for region in regions:
            pushed, acknowledged = list(self._history.pushed), self._acknowledged()
            balances, journal, waiting = self._application.read(region)
            history.check_jobs(pushed, waiting, list(self._history.deliveries),
                               list(self._history.finished))
            history.check_books(balances, journal, region)
            lost = history.lost_transfers(acknowledged, journal)
            require(not lost, f"acknowledged transfers were lost: {history.some(lost)}")
        history.check_lock(list(self._history.holds))
        self._application.require_sound()

    def run(self, count: int, plants_loss: bool) -> None:
        try:
            self._sandbox.start()
            self._application.start()
            self._await_whole()
            for number, incident in enumerate(self.incidents(count), 1):
                self._pause()
                victim = self._sandbox.await_standbys()
                self._sandbox.note(f"incident {number}: {victim} {incident}")
                outcome = self.suffer(incident, victim)
                print(f"{number:3}  {victim:9} {incident:14} {outcome}", flush=True)
                self._check(self._sandbox.regions)
            self._application.stop()
            if plants_loss:
                self._application.undo_a_transfer()
            self._check(self._sandbox.regions)
            print(self.summary(), flush=True)
        finally:
            self._application.stop()
            self._sandbox.stop()
            (self._sandbox.folder / "history.json").write_text(json.dumps(vars(self._history)))


class RegionDrill(HomeDrill):
    """Until all clients are served again, it runs no command."""

    def __init__(self, folder: Path, binaries: Path, nodes: int, seed: int) -> None:
        super().__init__(HomeRegions(folder, binaries, 3, nodes, "region"),
                         [Producer, Worker, Locker, Teller], seed)
        self._gaps: dict[str, list[float]] = {}

    def incidents(self, count: int) -> list[str]:
        incidents = ["destroyed"] * count + list(itertools.islice(itertools.cycle(CUTS), count))
        self._random.shuffle(incidents)
        return incidents

    def suffer(self, incident: str, victim: str) -> str:
        began_ms = now_ms()
        if incident in CUTS:
            self._cut(victim, incident)
        else:
            self._sandbox.kill(victim)
            self._sandbox.wipe(victim)
        self._application.await_service(self._application.clients)
        self._check(self._sandbox.others(victim))
        self._pause()
        self._sandbox.mend()
        home, ended_ms = self._await_whole(), now_ms()
        gaps = {client.name: history.longest_gap_ms([call.answered_ms for call in client.calls],
                                                    began_ms, ended_ms) / 1000
                for client in self._application.clients}
        longest = max(gaps, key=gaps.__getitem__)
        self._gaps.setdefault(incident, []).append(gaps[longest])
        return (f"now in {home:9} gaps of {min(gaps.values()):4.1f} to {gaps[longest]:4.1f} s "
                f"({longest}); whole after {(ended_ms - began_ms) / 1000:.0f} s")

    def summary(self) -> str:
        done = self._history
        require(done.finished and done.holds and done.transfers, "a kind of client did nothing")
        lines = [f"{len(done.pushed)} jobs and {len(done.transfers)} transfers were acknowledged, "
                 f"and none lost; the lock had {len(done.holds)} holders, one at a time"]
        lines += [f"{incident}, {len(gaps)} times: the longest gap was {min(gaps):.1f} to "
                  f"{max(gaps):.1f} s" for incident, gaps in sorted(self._gaps.items())]
        gaps = list(itertools.chain(*self._gaps.values()))
        lines.append(f"longest gap that a client saw: {max(gaps):.1f} s; the goal of "
                     f"{GOAL_SECONDS} s was missed in {sum(gap > GOAL_SECONDS for gap in gaps)} "
                     f"of {len(gaps)} incidents")
        return "\n".join(lines)


def announced_ms(output: str) -> float:
    times = re.findall(r"any writes after (\S+ \S+) UTC, by the clock of \S+, are lost", output)
    require(times, f"`home promote` did not say which writes are lost: {output}")
    return datetime.datetime.fromisoformat(f"{times[0]}+00:00").timestamp() * 1000


class NodeDrill(HomeDrill):
    """A promotion may forget jobs and locks, so its clients only make transfers."""

    def __init__(self, folder: Path, binaries: Path, nodes: int, seed: int, regions: int) -> None:
        super().__init__(HomeRegions(folder, binaries, regions, nodes, "node"), [Teller], seed)
        self._needs_force = regions == 2
        self._losses_ms: list[float] = []

    def incidents(self, count: int) -> list[str]:
        return list(itertools.islice(itertools.cycle(FATES), count))

    def _discarded(self) -> list[str]:
        def complete_list() -> str | None:
            done = self._sandbox.try_run("home", "discarded", HOME, "--json")
            return done.stdout if done.returncode == 0 else None

        writes = json.loads(wait_until(complete_list, "`home discarded` to succeed"))["writes"]
        return [command for write in writes for command in write["commands"]]

    def suffer(self, incident: str, victim: str) -> str:
        heir = self._random.choice(self._sandbox.others(victim))
        self._cut(victim)
        self._pause(LONGEST_CUT_SECONDS)
        if incident != "stays cut off":
            self._sandbox.kill(victim)
        if incident == "destroyed":
            self._sandbox.wipe(victim)
        promoted_ms = now_ms()
        force = ["--force", "--yes"] if self._needs_force else []
        announced = announced_ms(self._sandbox.run("home", "promote", HOME, heir, *force))
        self._application.await_service(self._application.clients)
        self._pause()
        self._sandbox.mend()
        require(self._await_whole() == heir, f"the home has not stayed in {heir}")

        acknowledged = self._acknowledged()
        lost = history.lost_transfers(acknowledged, self._application.read(heir)[1])
        history.check_announcement(acknowledged, lost, announced, promoted_ms)
        if not self._needs_force:
            history.check_loss_is_bounded(lost.values())
        if incident != "destroyed":
            history.check_discarded(lost, self._discarded())
        self._excused.update(lost)
        self._losses_ms.append(history.loss_ms(lost.values()))
        return (f"now in {heir:9} lost {len(lost)} writes of {self._losses_ms[-1] / 1000:.1f} s, "
                f"as announced{'' if incident == 'destroyed' else ' and listed'}")

    def summary(self) -> str:
        return (f"{len(self._history.transfers)} transfers were acknowledged, and "
                f"{len(self._excused)} lost; the longest loss was "
                f"{max(self._losses_ms) / 1000:.1f} s")


def drill(folder: Path, binaries: Path, nodes: int, seed: int, survives: str, count: int,
          plants_loss: bool) -> None:
    if survives == "region":
        print("survives: region, in 3 regions", flush=True)
        RegionDrill(folder, binaries, nodes, seed).run(count, plants_loss)
        return
    for regions in (3, 2):
        print(f"survives: node, in {regions} regions", flush=True)
        NodeDrill(folder / f"{regions}-regions", binaries, nodes, seed,
                  regions).run(count, plants_loss)
