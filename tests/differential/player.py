"""Plays steps to Meridian and to Redis, and finds the first reply in which they differ."""

import contextlib
import itertools
import tempfile
import time
from dataclasses import dataclass
from pathlib import Path

from tests.differential.comparison import differences, for_redis, pairs, unfolded
from tests.differential.events import Events
from tests.differential.steps import SCANS, Command, Step, command
from tests.harness.resp import Connection, Many, array
from tests.harness.servers import redis_server


@dataclass
class Mismatch:
    """`steps` are those that were played. The last of them contains `command`."""
    steps: list
    command: Command
    ours: object
    theirs: object

    def history(self):
        """Returns the steps on the command's keys, or all steps if it has none."""
        keys = set(self.command.keys) or self.steps[-1].keys
        return [step for step in self.steps[:-1] if not keys or step.keys & keys] + self.steps[-1:]

    def describe(self, steps):
        return "\n".join([*map(str, steps), f"differs:  {self.command}",
                          f"Meridian: {self.ours!r}", f"Redis:    {self.theirs!r}"])


@contextlib.contextmanager
def reference():
    """Yields a connection to an empty redis-server, which listens on no port."""
    # Short timeouts end on time, and a node of a stream always takes 100 entries.
    options = ("--hz", "200", "--stream-node-max-bytes", "0")
    with tempfile.TemporaryDirectory(prefix="redis-") as folder:
        path = Path(folder, "socket")
        with redis_server(path, *options), Connection.to_path(path) as connection:
            yield connection


def state_steps(keys, nodes):
    """Returns steps that read all that there is to know about the keys, and list them."""
    reads = [Step(at % nodes, (command(name, key, keys=[key]),))
             for at, (key, name) in enumerate(itertools.product(
                 keys, ("TYPE", "GET", "HGETALL", "SMEMBERS", "PEXPIRETIME")))]
    reads += [Step(at % nodes, (command("ZRANGE", key, 0, -1, "WITHSCORES", keys=[key]),))
              for at, key in enumerate(keys)]
    return [*reads, Step(0, (command("KEYS", "*"), command("DBSIZE")))]


def scanned(connections, sent):
    """Follows a scan to its end, with each page from the next connection. Returns what it found."""
    words, found = list(sent.words), {}
    cursor_at = 1 if sent.name == "SCAN" else 2
    for connection in itertools.islice(itertools.cycle(connections), 10000):
        reply = connection.call(*words)
        if not isinstance(reply, Many):
            return reply
        words[cursor_at], page = reply.items
        # A scan may return an entry more than once.
        has_pairs = sent.name in ("HSCAN", "ZSCAN")
        found |= dict.fromkeys(pairs(page.items) if has_pairs else zip(page.items))
        if words[cursor_at] == b"0":
            return array(*itertools.chain(*found))
    raise RuntimeError(f"{sent} does not end")


class Player:
    def __init__(self, nodes, redis, databases=1):
        self.events: Events | None = None
        self.nodes = nodes
        self.redis = redis
        self.databases = databases

    def play(self, steps, keys, protocol=2):
        """Returns the first mismatch, if there is one. Both sides are left without the keys."""
        for connection in (*self.nodes, self.redis):
            connection.call(b"HELLO", b"%d" % protocol)
        if self.events:
            self.events.begin_round()
        mismatch = self.first_mismatch(steps)
        for database in reversed(range(self.databases)):
            self.nodes[0].pipeline([(b"SELECT", b"%d" % database), (b"DEL", *keys)])
        self.redis.call(b"FLUSHALL")
        return mismatch

    def first_mismatch(self, steps):
        played, longest_ms = [], 0
        for step in steps:
            began = time.monotonic()
            replies = self.exchange(step)
            longest_ms = max(longest_ms, int((time.monotonic() - began) * 1000) + 1)
            # Time passes between the servers both when a TTL is set and when it is read.
            found = [difference for each in zip(step.commands, *replies)
                     for difference in differences(*each, slack_ms=2 * longest_ms + 50)]
            played.append(step)
            if found:
                return Mismatch(played, *found[0])
            if self.events and (heard := self.events.difference(step)):
                return Mismatch(played, step.commands[-1], *heard)
        return None

    def exchange(self, step):
        first = step.commands[0]
        if first.name in SCANS:
            nodes = self.nodes[step.node:] + self.nodes[:step.node]
            return [scanned(nodes, first)], [scanned([self.redis], first)]
        ours = self.nodes[step.node].pipeline([sent.words for sent in step.commands])
        ours = unfolded(step.commands, ours)
        if any(sent.name == "DBSIZE" for sent in step.commands):
            return ours, self.with_expired_keys_removed(step, ours)
        theirs = self.redis.pipeline([for_redis(*each).words for each in zip(step.commands, ours)])
        return ours, unfolded(step.commands, theirs)

    def with_expired_keys_removed(self, step, ours):
        """Redis counts an expired key until it comes across it, which a scan makes it do."""
        theirs = []
        for sent, reply in zip(step.commands, ours):
            if sent.name == "DBSIZE":
                scanned([self.redis], command("SCAN", 0))
            theirs.append(self.redis.call(*for_redis(sent, reply).words))
        return theirs
