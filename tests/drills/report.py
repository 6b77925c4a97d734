"""What a drill has measured, as a table."""

from collections.abc import Sequence
from dataclasses import dataclass, field

from .writes import Write

HEADING = ("step", "announced window", "measured window", "unreplicated", "lost", "writes resumed",
           "recovered")
LEGEND = """\
announced window  how far back from the incident `region check` or the backup allowed for a loss
measured window   how far back the oldest acknowledged write lay that no survivor held
unreplicated      those writes; lost: the writes that were in no region at the end
writes resumed    until every survivor had acknowledged a write at global_quorum again
recovered         until the step's last command had succeeded and its claim had been checked"""
OUTAGE_HEADING = ("step", "status told", "clients served", "whole again")
OUTAGE_LEGEND = """\
status told       from the fault until `status` exited with 1 and named it
clients served    from the fault until the end of the last request that failed or took over 2 s
whole again       from the end of the fault until no disk was slow and every region was safe"""


def seconds(start: float | None, end: float | None) -> str:
    return "-" if start is None or end is None else f"{max(0, end - start) / 1000:.2f} s"


@dataclass
class Measurement:
    step: str
    began_ms: float
    announced_ms: float | None = None  # Writes acknowledged after this time might be lost.
    unreplicated: list[Write] = field(default_factory=list)
    resumed_ms: float | None = None
    ended_ms: float | None = None
    lost: int | None = None

    def cells(self) -> tuple[str, ...]:
        is_incident = self.announced_ms is not None
        oldest = min((write.acknowledged_ms for write in self.unreplicated), default=self.began_ms)
        return (self.step, seconds(self.announced_ms, self.began_ms),
                seconds(oldest if is_incident else None, self.began_ms),
                str(len(self.unreplicated)) if is_incident else "-",
                "?" if self.lost is None else str(self.lost),
                seconds(self.began_ms, self.resumed_ms), seconds(self.began_ms, self.ended_ms))


@dataclass
class Outage:
    step: str
    began_ms: float
    told_ms: float | None = None
    served_ms: float | None = None
    mended_ms: float | None = None
    whole_ms: float | None = None

    def cells(self) -> tuple[str, ...]:
        return (self.step, seconds(self.began_ms, self.told_ms),
                seconds(self.began_ms, self.served_ms), seconds(self.mended_ms, self.whole_ms))


def table(measurements: Sequence[Measurement]) -> str:
    return _aligned([HEADING, *(measurement.cells() for measurement in measurements)])


def outage_table(outages: Sequence[Outage]) -> str:
    return _aligned([OUTAGE_HEADING, *(outage.cells() for outage in outages)])


def _aligned(rows: Sequence[Sequence[str]]) -> str:
    widths = [max(map(len, column)) for column in zip(*rows)]
    return "\n".join("  ".join([row[0].ljust(widths[0]), *map(str.rjust, row[1:], widths[1:])])
                     for row in rows)
