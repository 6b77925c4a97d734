"""Asks the regions how far they are and whether clients should come.

It asks only while calls are made: a client at rest costs nobody anything.
"""

import random
import threading
import time
from math import inf

from .regions import Node, Region, Regions
from .transport import Message, NoAnswer, Transport

ASK_EVERY_SECONDS = 5.0
GOOD_FOR_SECONDS = 30.0  # what is older is waited for
PATIENCE_SECONDS = 1.0
WAIT_FOR_OTHERS_SECONDS = 0.1  # after the first region has answered


class Round:
    """What was asked of all regions at one time."""

    def __init__(self, regions: int) -> None:
        self._left = regions
        self._first_yes = threading.Event()  # or all have answered
        self._all = threading.Event()
        self._lock = threading.Lock()

    def end_one(self, is_ready: bool) -> None:
        with self._lock:
            self._left -= 1
            if self._left == 0:
                self._all.set()
            if is_ready or self._left == 0:
                self._first_yes.set()

    def wait(self, patience: float) -> None:
        """Until soon after the first region has said yes, or until none has."""
        if self._first_yes.wait(patience):
            self._all.wait(WAIT_FOR_OTHERS_SECONDS)


class Survey:
    def __init__(self, regions: Regions, transport: Transport) -> None:
        self._regions = regions
        self._transport = transport
        self._lock = threading.Lock()
        self._asked_at = -inf
        self._answered_at = -inf
        self._round = Round(0)

    def refresh(self, now: float, patience: float) -> None:
        """Begins a round if it is time for one. Waits for it only where nothing is known."""
        with self._lock:
            if now - self._asked_at >= ASK_EVERY_SECONDS:
                self._asked_at = now
                self._begin()
        if now - self._answered_at >= GOOD_FOR_SECONDS:
            self._round.wait(patience)

    def _begin(self) -> None:
        self._round = Round(len(self._regions.all))
        for region in self._regions.all:
            threading.Thread(target=self._ask_region, args=(region, self._round), daemon=True).start()

    def _ask_region(self, region: Region, asked: Round) -> None:
        """Until one of its nodes says yes. Then those that were silent are asked, for they may be back."""
        silent = [node for node in region.nodes if node.is_suspect]
        others = [node for node in region.nodes if not node.is_suspect]
        is_ready = any(self._ask_node(node) for node in random.sample(others, len(others)) + silent)
        region.hear(is_ready, time.monotonic())
        if is_ready:
            self._answered_at = time.monotonic()
        asked.end_one(is_ready)
        for node in silent:
            if is_ready and node.is_suspect:
                self._ask_node(node)

    def _ask_node(self, node: Node) -> bool:
        is_first = node.region.distance == inf
        begun = time.monotonic()
        try:
            answer = self._transport.send(Message("GET", node.address, "/ready/region", PATIENCE_SECONDS))
        except NoAnswer:
            node.fail()
            return False
        node.region.measure(time.monotonic() - begun)
        node.is_suspect = False
        return self._ask_node(node) if is_first else answer.status == 200  # the first time includes connecting
