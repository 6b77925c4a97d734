"""Records what became of each job under faults, and judges that by the promises of a home."""

import collections
import math
from dataclasses import dataclass, field

# A node confirms a delivery within 10 ms and a round trip. The rest is for a busy machine.
JUST_BEFORE_SECONDS = 3


@dataclass
class Outage:
    """These nodes died or were cut off for a minute, so they may not have confirmed some pops."""
    nodes: list
    began: float
    ended: float = math.inf

    def excuses(self, node, when):
        return node in self.nodes and self.began - JUST_BEFORE_SECONDS <= when <= self.ended


@dataclass
class JobLedger:
    """Threads may append to the lists. A job that is in neither of the first two was refused."""
    acknowledged: list = field(default_factory=list)
    uncertain: list = field(default_factory=list)
    deliveries: list = field(default_factory=list)  # Each is a job, a node and a time.
    outages: list = field(default_factory=list)

    def deliveries_by_job(self):
        by_job = collections.defaultdict(list)
        for job, node, when in sorted(self.deliveries, key=lambda delivery: delivery[2]):
            by_job[job].append((node, when))
        return by_job

    def lost(self):
        return set(self.acknowledged) - {job for job, _, _ in self.deliveries}

    def violations(self):
        found = [f"job {job} was lost" for job in sorted(self.lost())]
        pushed = {*self.acknowledged, *self.uncertain}
        for job, deliveries in self.deliveries_by_job().items():
            if job not in pushed:
                found.append(f"job {job} was refused or never pushed, and has run")
            if not all(any(outage.excuses(*delivery) for outage in self.outages)
                       for delivery in deliveries[:-1]):
                found.append(f"job {job} has run again without an excuse: {deliveries}")
        return found

    def summary(self):
        by_job = self.deliveries_by_job()
        return (f"{len(self.acknowledged)} jobs were acknowledged, and {len(self.lost())} lost; "
                f"{sum(len(each) > 1 for each in by_job.values())} ran more than once; "
                f"{sum(job in by_job for job in self.uncertain)} of {len(self.uncertain)} "
                "with an unknown outcome ran")
