"""Judges whether a series of measurements keeps rising.

A run has four quarters. The first is left out, because caches fill in it and no garbage is old
enough to be collected. Each of the others gets one level.
"""

from collections.abc import Sequence
from dataclasses import dataclass

from tests.harness.checks import require

SAMPLES_OF_A_QUARTER_MIN = 5


@dataclass(frozen=True)
class Tolerance:
    """A rise counts if it exceeds both `share` of the earlier level and `amount`.

    A quarter's level is this quantile of its samples. A low one finds the floor of a sawtooth.
    """

    share: float
    amount: float
    quantile: float


def levels(series: Sequence[float], tolerance: Tolerance) -> list[float]:
    size = len(series) // 4
    require(size >= SAMPLES_OF_A_QUARTER_MIN,
            f"{len(series)} samples are too few to judge a trend: run for longer")
    starts = range(len(series) - 3 * size, len(series), size)
    return [sorted(series[start:start + size])[int(tolerance.quantile * size)] for start in starts]


def keeps_rising(series: Sequence[float], tolerance: Tolerance) -> bool:
    """It does if it rises twice in a row, or doubles at the end. One smaller step is no trend."""
    def rises(earlier: float, later: float, share: float) -> bool:
        return later - earlier > max(share * earlier, tolerance.amount)

    second, third, fourth = levels(series, tolerance)
    return (rises(second, third, tolerance.share) and rises(third, fourth, tolerance.share)
            or rises(max(second, third), fourth, 1))
