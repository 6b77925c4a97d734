"""Which node gets a request. Pure: whoever uses it says what time it is, in seconds.

A region is open if one of its nodes says that clients should come (/ready/region). It closes when they say
no or none answers, and opens again when they have said yes for a while: what was written elsewhere
meanwhile has to arrive first.

Clients stay where they are unless another open region is clearly nearer. Of regions that are about as near
the one that was named first is taken.

Threads may share it: each change is one assignment.
"""

import itertools
from collections.abc import Mapping, Sequence
from functools import reduce
from math import inf

CLEARLY_NEARER_SECONDS = 0.01
CLEARLY_NEARER_TIMES = 1.25
ROUND_TRIPS_KEPT = 5
TRIES_IN_A_REGION = 2  # of one call, before another region gets it


class Node:
    def __init__(self, region: "Region", address: str) -> None:
        self.region = region
        self.address = address
        self.is_suspect = False  # it did not answer the last time

    def fail(self) -> None:
        self.is_suspect = True
        if all(node.is_suspect for node in self.region.nodes):
            self.region.is_ready = False


class Region:
    def __init__(self, name: str, addresses: Sequence[str]) -> None:
        self.name = name
        self.nodes = [Node(self, address) for address in addresses]
        self.is_ready = True
        self._ready_since = -inf
        self._round_trips: list[float] = []

    def hear(self, is_ready: bool, now: float) -> None:
        if is_ready and not self.is_ready:
            self._ready_since = now
        self.is_ready = is_ready

    def measure(self, round_trip: float) -> None:
        """The shortest of the last ones counts: others had to wait for something."""
        self._round_trips = [*self._round_trips, round_trip][-ROUND_TRIPS_KEPT:]

    @property
    def distance(self) -> float:
        return min(self._round_trips, default=inf)

    def is_open(self, now: float, return_after: float) -> bool:
        return self.is_ready and now - self._ready_since >= return_after


def nearer(best: Region, other: Region) -> Region:
    """The other one only if it is clearly nearer."""
    is_nearer = other.distance + CLEARLY_NEARER_SECONDS < best.distance
    return other if is_nearer and other.distance * CLEARLY_NEARER_TIMES < best.distance else best


def by_distance(regions: Sequence[Region]) -> list[Region]:
    rest, ordered = list(regions), []
    while rest:
        ordered.append(reduce(nearer, rest))
        rest.remove(ordered[-1])
    return ordered


class Regions:
    def __init__(self, addresses: Mapping[str, Sequence[str]], return_after: float) -> None:
        self.all = [Region(name, nodes) for name, nodes in addresses.items()]
        self._return_after = return_after
        self._home = self.all[0]
        self._turns = itertools.count()

    def order(self, now: float) -> list[Region]:
        """Best first."""
        listed = sorted(self.all, key=lambda region: region is not self._home)
        opened = [region for region in listed if region.is_open(now, self._return_after)]
        ordered = by_distance(opened) + by_distance([region for region in listed if region not in opened])
        if opened:
            self._home = ordered[0]
        return ordered

    def pick(self, tried: Sequence[Node], now: float, among: Sequence[str] = ()) -> Node:
        """The node for the next attempt of a call that has already tried some. `among` names known regions."""
        order = [region for region in self.order(now) if not among or region.name in among]
        turn = next(self._turns)

        def rank(node: Node) -> tuple[int, bool, bool, int, int]:
            nodes = node.region.nodes
            return (
                tried.count(node),
                node.is_suspect,
                sum(other.region is node.region for other in tried) >= TRIES_IN_A_REGION,
                order.index(node.region),
                (nodes.index(node) + turn) % len(nodes),
            )

        return min((node for region in order for node in region.nodes), key=rank)
