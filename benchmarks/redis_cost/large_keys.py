"""Measures commands on a large key in turns with the same commands on a small one."""

import socket
import statistics
from typing import Iterator, Sequence

from tests.harness.checks import Failure
from tests.harness.usage import cpu_us

from .load import PATIENCE_S, connected, drive
from .systems import System

SIZES = (100, 50_000)
TURNS = 5
CALLS = 20
MEMBERS_PER_COMMAND = 500
# Each command, and the number of lines in its reply. {0} stands for the start of the key.
ON_LIVE_KEYS = (("SCARD {0}:set", 1), ("HLEN {0}:hash", 1), ("EXISTS {0}:set", 1),
                ("TYPE {0}:set", 1), ("SRANDMEMBER {0}:set", 2))
ON_DEAD_KEYS = (("SCARD {0}:set", 1), ("EXISTS {0}:set", 1), ("TYPE {0}:set", 1))


def key(size: int) -> str:
    """All keys have one hash tag, so that their commands take the same way to one sequencer."""
    return f"{{tag}}{size}"


def fill(size: int) -> Iterator[bytes]:
    for first in range(0, size, MEMBERS_PER_COMMAND):
        names = [f"m{number}" for number in range(first, min(first + MEMBERS_PER_COMMAND, size))]
        yield f"SADD {key(size)}:set {' '.join(names)}\r\n".encode()
        yield f"HSET {key(size)}:hash {' v '.join(names)} v\r\n".encode()


def expect(link: socket.socket, command: str, reply: str) -> None:
    link.settimeout(PATIENCE_S)
    link.sendall(f"{command}\r\n".encode())
    if (got := link.recv(65536).decode().strip()) != reply:
        raise Failure(f"{command} gave {got!r} instead of {reply!r}")


def cost(system: System, link: socket.socket, commands: Sequence[str], lines: int) -> float:
    before = cpu_us(system.pids)
    drive([link], (f"{command}\r\n".encode() for command in commands), lines)
    return (cpu_us(system.pids) - before) / len(commands)


def report(name: str, turns: Sequence[Sequence[float]]) -> None:
    small, large = (statistics.median(turn[at] for turn in turns) for at in (0, 1))
    print(f"{name:22}{small:10.0f}{large:10.0f}{large / small:8.2f}", flush=True)


def compare(system: System, link: socket.socket, commands: Sequence[tuple[str, int]],
            state: str) -> None:
    for command, lines in commands:
        report(f"{command.split()[0]}, {state}",
               [[cost(system, link, [command.format(key(size))] * CALLS, lines) for size in SIZES]
                for _ in range(TURNS)])


def measure(system: System) -> None:
    """Prints the CPU of all servers per command. Background work during a turn counts too."""
    with connected(system.ports, 1) as (link,):
        for size in SIZES:
            drive([link], fill(size), lines=1)
            expect(link, f"SCARD {key(size)}:set", f":{size}")
            expect(link, f"HLEN {key(size)}:hash", f":{size}")
        print(f"{'us of CPU; members:':22}{SIZES[0]:10}{SIZES[1]:10}{'ratio':>8}")
        compare(system, link, ON_LIVE_KEYS, "live")
        # SPOP would use up the small set, so a member is added for each one that it takes.
        for size in SIZES:
            drive([link], (f"SADD {key(size)}:set extra{number}\r\n".encode()
                           for number in range(TURNS * CALLS)), lines=1)
        compare(system, link, [("SPOP {0}:set", 2)], "live")
        report("DEL", [[cost(system, link, [f"DEL {key(size)}:{kind}"], 1) for size in SIZES]
                       for kind in ("set", "hash")])
        for size in SIZES:
            expect(link, f"EXISTS {key(size)}:set {key(size)}:hash", ":0")
        compare(system, link, ON_DEAD_KEYS, "deleted")
