"""Measures commands on a sorted set of a million members in turns with one of a thousand."""

import random
import time
from typing import Iterator

from tests.harness.usage import cpu_us

from .large_keys import MEMBERS_PER_COMMAND, cost, expect, key, report
from .load import connected, drive
from .systems import System

SIZES = (1000, 1_000_000)
TURNS = 9
CALLS = 300
BUSY_US_PER_SECOND = 50_000
# Each command, and the number of lines in its reply.
COMMANDS = (("ZADD {key} {score} m{member}", 1), ("ZINCRBY {key} 5 m{member}", 2),
            ("ZREVRANGE {key} 0 99 WITHSCORES", 401), ("ZREVRANK {key} m{member}", 1))


def fill(size: int, dice: random.Random) -> Iterator[bytes]:
    for first in range(0, size, MEMBERS_PER_COMMAND):
        pairs = (f"{dice.randrange(10**9)} m{number}"
                 for number in range(first, first + MEMBERS_PER_COMMAND))
        yield f"ZADD {key(size)} {' '.join(pairs)}\r\n".encode()


def drawn(command: str, size: int, dice: random.Random) -> list[str]:
    return [command.format(key=key(size), score=dice.randrange(10**9), member=dice.randrange(size))
            for _ in range(CALLS)]


def await_rest(system: System) -> None:
    """The compactions after the fill would count for both sizes, and hide a difference."""
    for _ in range(120):
        before = cpu_us(system.pids)
        time.sleep(1)
        if cpu_us(system.pids) - before < BUSY_US_PER_SECOND:
            return


def measure(system: System) -> None:
    """Prints the CPU of all servers per command. Members are drawn evenly from the whole set."""
    dice = random.Random(1)
    with connected(system.ports, 1) as (link,):
        for size in SIZES:
            drive([link], fill(size, dice), lines=1)
            expect(link, f"ZCOUNT {key(size)} -inf +inf", f":{size}")
        await_rest(system)
        print(f"{'us of CPU; members:':22}{SIZES[0]:10}{SIZES[1]:10}{'ratio':>8}")
        for command, lines in COMMANDS:
            report(command.split()[0],
                   [[cost(system, link, drawn(command, size, dice), lines) for size in SIZES]
                    for _ in range(TURNS)])
