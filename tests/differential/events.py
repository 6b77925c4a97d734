"""Compares the keyspace events that a home and Redis 7.0 send for each step, and their order."""

from pathlib import Path

from tests.differential.exclusions import everything, names, sets_past_deadline
from tests.differential.steps import Command, Step
from tests.harness.resp import Connection, leaves

CLASSES = "KEAn"
# A write to this database, which no round uses, marks the end of a step's events.
MARKED_DATABASE = 9
# Streams follow Redis 7.4, which creates a consumer sooner. Unit tests have these events.
OF_CONSUMERS = (b"xgroup-createconsumer", b"xgroup-delconsumer")
# Each round ends with many of these. An event of theirs would show in the next other step.
READS = {"SELECT", "TYPE", "GET", "HGETALL", "SMEMBERS", "PEXPIRETIME", "ZRANGE", "LRANGE",
         "XRANGE", "XINFO", "XPENDING"}

Message = tuple[bytes, bytes]


class Listener:
    def __init__(self, writer: Connection, subscriber: Connection) -> None:
        self.writer = writer
        self.subscriber = subscriber
        writer("CONFIG", "SET", "notify-keyspace-events", CLASSES)
        writer("SELECT", MARKED_DATABASE)
        subscriber("PSUBSCRIBE", "__key*")

    def take(self) -> list[Message]:
        """Returns the channels and payloads of what was sent since the last call."""
        self.writer("SET", "mark", 1)
        messages: list[Message] = []
        while True:
            channel, payload = leaves(self.subscriber.read())[2:]
            if channel == b"__keyevent@%d__:set" % MARKED_DATABASE:
                return messages
            if b"@%d__:" % MARKED_DATABASE not in channel:
                messages.append((channel, payload))


def key_and_event(message: Message) -> tuple[bytes, bytes]:
    channel, payload = message
    name = channel.partition(b":")[2]
    return (name, payload) if channel.startswith(b"__keyspace") else (payload, name)


def sets_a_key_twice(sent: Command) -> bool:
    keys = sent.words[1::2]
    return sent.name in ("MSET", "MSETNX") and len(set(keys)) < len(keys)


def may_only_grow_a_string(sent: Command) -> bool:
    return sent.name == "BITFIELD" and b"FAIL" in (word.upper() for word in sent.words[2:])


class Events:
    def __init__(self, port: int, redis: Path) -> None:
        self.listeners = (Listener(Connection.to_port(port), Connection.to_port(port)),
                          Listener(Connection.to_path(redis), Connection.to_path(redis)))

    def begin_round(self) -> None:
        for listener in self.listeners:
            listener.take()

    def difference(self, step: Step) -> tuple[list[Message], list[Message]] | None:
        """Returns the events of Meridian and of Redis, if they differ."""
        if names(step) <= READS:
            return None
        ours, theirs = (comparable(listener.take(), step) for listener in self.listeners)
        return None if ours == theirs else (ours, theirs)


def comparable(messages: list[Message], step: Step) -> list[Message]:
    """Leaves out the differences that docs/homes.md states, and those that the test causes."""
    commands = everything(step)
    # Redis keeps a key that is set with a past deadline, and finds it expired in some later step.
    # It follows SPOP with SREM, after it has popped from a key named "copy".
    skipped = {b"copy", *(sent.words[1] for sent in commands if sets_past_deadline(sent))}
    kept = [message for message in messages if key_and_event(message)[0] not in skipped
            and key_and_event(message)[1] not in (b"expired", *OF_CONSUMERS)]
    if any(sent.name == "SPOP" for sent in commands):
        kept = [(channel.replace(b"srem", b"spop"), payload.replace(b"srem", b"spop"))
                for channel, payload in kept]
    grown = {(sent.words[1], b"setbit") for sent in commands if may_only_grow_a_string(sent)}
    kept = [message for message in kept if key_and_event(message) not in grown]
    if any(map(sets_a_key_twice, commands)):
        kept.sort(key=lambda message: key_and_event(message)[0])
    return kept
