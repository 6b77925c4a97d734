"""Sends the same seeded random commands to three nodes and to redis-server, and compares replies.

A run consists of rounds. Each has new keys, and ends at its first mismatch or by comparing
what the keys hold. Every fourth round speaks RESP3. exclusions.py lists what is never sent.
With --home the nodes are a home, and the rounds add lists, streams and large keys. They
then compare keyspace events too. Before the rounds, probes.py compares what libraries ask a server.

The ports of config/topologies/one-region.yaml must be free, as they are under tests/run.
Exit status: 0 no difference, 1 a difference or a failure, 2 wrong usage.
"""

import argparse
import contextlib
import sys
from pathlib import Path

from tests.differential import probes
from tests.differential.events import CLASSES, Events
from tests.differential.exclusions import AFTER_REDIS_7_0
from tests.differential.generator import Generator
from tests.differential.grammar import FIELD_TTL_FORMS, FIELD_TTL_NAMES, FORMS, NAMES
from tests.differential.home_generator import DATABASES, HomeGenerator
from tests.differential.home_grammar import HOME_NAMES
from tests.differential.player import Player, reference, state_steps
from tests.differential.shrinker import shrunk
from tests.harness import ROOT
from tests.harness.layout import sample_topology
from tests.harness.resp import Connection, leaves
from tests.harness.sandbox import temporary_sandbox

COMMANDS_PER_ROUND = 200
PORTS = (7631, 7632, 7633)


def never_drawn(player):
    """Returns the commands on the supported types and on keys that only the grammar lacks."""
    offered = set(leaves(player.nodes[0].call(b"COMMAND", b"LIST")))
    groups = (b"string", b"hash", b"set", b"sortedset", b"keyspace", b"bitmap", b"geo",
              b"hyperloglog", b"list", b"stream")
    wanted = {name for group in groups for name in
              leaves(player.redis.call(b"COMMAND", b"LIST", b"FILTERBY", b"ACLCAT", group))}
    # A flush would delete the keys of other rounds.
    drawn = NAMES | {"FLUSHDB", "FLUSHALL"} | HOME_NAMES | FIELD_TTL_NAMES
    return sorted({name.decode().upper().split("|")[0] for name in offered & wanted} - drawn)


def is_beside_redis_7_0(player: Player) -> bool:
    return player.redis.call(b"EVAL", b"return redis.REDIS_VERSION", b"0").startswith(b"7.0.")


def play_round(player, told, number):
    """Prints the round's mismatch, and returns whether there was none."""
    seed, label = f"{told.seed}/{number}", f"r{number}"
    if told.home and not told.field_ttls:
        generator = HomeGenerator(seed, label, number, told.streams)
    else:
        generator = Generator(seed, label, FIELD_TTL_FORMS if told.field_ttls else FORMS)
    if not is_beside_redis_7_0(player):
        generator.exclusions = generator.exclusions | AFTER_REDIS_7_0
    keys, protocol = list(generator.keys), 3 if number % 4 == 3 else 2
    steps = generator.steps(COMMANDS_PER_ROUND) + state_steps(keys, len(player.nodes))
    again = f"--seed {told.seed} --round {number} (RESP{protocol})"
    try:
        mismatch = player.play(steps, keys, protocol)
    except OSError:
        print(f"== no reply in {again}")
        raise
    if mismatch:
        print(f"== mismatch in {again}")
        if told.shrink:
            mismatch = shrunk(player, mismatch, keys, protocol)
        print(mismatch.describe(mismatch.steps if told.shrink else mismatch.history()), flush=True)
    return not mismatch


def main():
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("bin", type=Path, help="the folder of meridian and meridiand")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--commands", type=int, default=10000,
                        help="about how many to send (default %(default)s)")
    parser.add_argument("--round", type=int, help="play only this round of the seed")
    parser.add_argument("--field-ttls", action="store_true",
                        help="draw HEXPIRE and its family instead, which needs Redis 8")
    parser.add_argument("--home", action="store_true", help="use the databases of a home")
    parser.add_argument("--streams", action="store_true",
                        help="with --home: draw only streams, but in full, which needs Redis 7.4")
    parser.add_argument("--shrink", action="store_true",
                        help="shorten what leads to each mismatch, for up to 10 s")
    parser.add_argument("--mismatches", type=int, default=5,
                        help="stop after this many (default %(default)s)")
    told = parser.parse_args()
    if told.commands < 1 or told.mismatches < 1:
        parser.error("--commands and --mismatches must be at least 1")
    if told.streams and (told.field_ttls or not told.home):
        parser.error("--streams needs --home, and does not go with --field-ttls")
    rounds = range(-(-told.commands // COMMANDS_PER_ROUND)) if told.round is None else [told.round]

    with contextlib.ExitStack() as stack:
        merged = (ROOT / "benchmarks/one-region-merged.yaml").read_text() + "merge: loose\n"
        topology = merged if not told.home else sample_topology("one-region").replace(
            "ordered, databases:", f"ordered, notify_keyspace_events: {CLASSES}, databases:")
        stack.enter_context(temporary_sandbox(told.bin, topology)).await_newest_format(60)
        nodes = [Connection.to_port(port) for port in PORTS]
        player = Player(nodes, stack.enter_context(reference()), DATABASES if told.home else 1)
        if not (told.field_ttls or told.streams) and (missing := never_drawn(player)):
            print("grammar.py lacks commands that Meridian offers:", *missing)
            return 1
        if is_beside_redis_7_0(player):
            if found := list(probes.differences(nodes[0], player.redis, told.home)):
                print(*found, sep="\n")
                return 1
            if told.home:
                player.events = Events(PORTS[-1], Path(player.redis.link.getpeername()))
        results = []
        for number in rounds:
            results.append(play_round(player, told, number))
            if results.count(False) == told.mismatches:
                break
    print(f"seed {told.seed}: {results.count(False)} of {len(results)} rounds differ")
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
