"""Measures a script of many reads, in turns with Debian's Redis."""

import socket
import statistics

from tests.harness.servers import redis_server
from tests.harness.usage import cpu_us

from .large_keys import expect
from .load import PATIENCE_S
from .systems import System

CALLS, RUNS, TURNS = 5000, 20, 7
FILL = f"for i = 1, {CALLS} do redis.call('SET', KEYS[1] .. i, 'value' .. i) end return 1"
READS = {"one key": "KEYS[1] .. 1", f"{CALLS} keys": "KEYS[1] .. i"}


def evaluate(link: socket.socket, script: str) -> None:
    expect(link, f'EVAL "{script}" 1 {{tag}}', ":1")


def cost_ms(system: System, link: socket.socket, key: str) -> float:
    script = f"for i = 1, {CALLS} do assert(redis.call('GET', {key})) end return 1"
    before = cpu_us(system.pids)
    for _ in range(RUNS):
        evaluate(link, script)
    return (cpu_us(system.pids) - before) / RUNS / 1000


def compare(ours: System, theirs: System) -> None:
    with (socket.create_connection(("127.0.0.1", ours.ports[0]), PATIENCE_S) as our_link,
          socket.create_connection(("127.0.0.1", theirs.ports[0]), PATIENCE_S) as their_link):
        evaluate(our_link, FILL)
        evaluate(their_link, FILL)
        for name, key in READS.items():
            pairs = [(cost_ms(ours, our_link, key), cost_ms(theirs, their_link, key))
                     for _ in range(TURNS)]
            our_ms, their_ms = map(statistics.median, zip(*pairs))
            ratio = statistics.median(one / other for one, other in pairs)
            print(f"{CALLS} GETs of {name}: {our_ms:.1f} ms of CPU, {their_ms:.1f} ms at Redis: "
                  f"{ratio:.1f} times")


def measure(ours: System, redis_port: int) -> None:
    with redis_server(redis_port, seconds=PATIENCE_S) as pid:
        compare(ours, System("Redis", [redis_port], [pid]))
