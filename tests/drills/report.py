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
        def seconds(start: float | None, end: float | None) -> str:
            return "-" if start is None or end is None else f"{max(0, end - start) / 1000:.2f} s"

        is_incident = self.announced_ms is not None
        oldest = min((write.acknowledged_ms for write in self.unreplicated), default=self.began_ms)
        return (self.step, seconds(self.announced_ms, self.began_ms),
                seconds(oldest if is_incident else None, self.began_ms),
                str(len(self.unreplicated)) if is_incident else "-",
                "?" if self.lost is None else str(self.lost),
                seconds(self.began_ms, self.resumed_ms), seconds(self.began_ms, self.ended_ms))


def table(measurements: Sequence[Measurement]) -> str:
    rows = [HEADING, *(measurement.cells() for measurement in measurements)]
    widths = [max(map(len, column)) for column in zip(*rows)]
    return "\n".join("  ".join([row[0].ljust(widths[0]), *map(str.rjust, row[1:], widths[1:])])
                     for row in rows)
