"""The commands that are measured, and the data that they need."""

import itertools
import random
from typing import Callable, Iterator, NamedTuple

from tests.harness.resp import encode

KEYS = 10_000
HASHES = 1_000
FIELDS = 10
BATCH = 200
# A rate limiter's script, with an end that no run reaches.
SCRIPT = (b"local n = redis.call('INCR', KEYS[1]) "
          b"if n == 1 then redis.call('EXPIRE', KEYS[1], 86400) end return n")
# Values lack these two bytes, so that the load can count lines and spot errors without parsing.
WITHOUT_MARKS = bytes.maketrans(b"\n-", b"\0\1")
NEW_NUMBERS = itertools.count()


class Workload(NamedTuple):
    """A connection sends `request()`, and waits for this many `lines` of replies."""
    title: str
    request: Callable[[], bytes]
    lines: int = 1
    commands: int = 1
    connections: int = 50
    fill: Callable[[], Iterator[bytes]] = lambda: iter(())


def value() -> bytes:
    return random.randbytes(100).translate(WITHOUT_MARKS)


def any_of(prefix: bytes, count: int = KEYS) -> bytes:
    return b"%s:%d" % (prefix, random.randrange(count))


def put() -> bytes:
    return encode(b"SET", any_of(b"string"), value())


def scattered() -> bytes:
    return b"".join(encode(b"SETEX", any_of(b"cached"), b"86400", value()) for _ in range(BATCH))


def strings() -> Iterator[bytes]:
    return (encode(b"SET", b"read:%d" % key, value()) for key in range(KEYS))


def hashes() -> Iterator[bytes]:
    for key in range(HASHES):
        fields = (word for field in range(FIELDS) for word in (b"field:%d" % field, value()))
        yield encode(b"HSET", b"record:%d" % key, *fields)


def pipelined(workload: Workload, depth: int) -> Workload:
    if depth == 1:
        return workload
    return workload._replace(
        title=f"{workload.title}, {depth} pipelined",
        request=lambda: b"".join([workload.request() for _ in range(depth)]),
        lines=workload.lines * depth, commands=workload.commands * depth)


WORKLOADS = {
    "set": Workload("SET", put),
    "setnx": Workload(
        "SET NX", lambda: encode(b"SET", b"new:%d" % next(NEW_NUMBERS), value(), b"NX")),
    "incr": Workload("INCR", lambda: encode(b"INCR", any_of(b"number"))),
    "hset": Workload(
        "HSET",
        lambda: encode(b"HSET", any_of(b"hash", HASHES), any_of(b"field", FIELDS), value())),
    "eval": Workload("EVAL on one key", lambda: encode(b"EVAL", SCRIPT, b"1", b"limit")),
    "eval-spread": Workload(
        "EVAL on any key", lambda: encode(b"EVAL", SCRIPT, b"1", any_of(b"limit"))),
    "get": Workload("GET", lambda: encode(b"GET", any_of(b"read")), lines=2, fill=strings),
    "hgetall": Workload("HGETALL", lambda: encode(b"HGETALL", any_of(b"record", HASHES)),
                        lines=1 + 4 * FIELDS, fill=hashes),
    "mget": Workload("MGET of 10",
                     lambda: encode(b"MGET", *(any_of(b"read") for _ in range(10))),
                     lines=21, fill=strings),
    "zadd": Workload("ZADD", lambda: encode(b"ZADD", any_of(b"board", HASHES),
                                            b"%d" % random.randrange(KEYS),
                                            any_of(b"player", FIELDS))),
    "pipeline": Workload(f"pipeline of {BATCH} SETEX", scattered,
                         lines=BATCH, commands=BATCH, connections=1),
    "multi": Workload(f"MULTI of {BATCH} SETEX",
                      lambda: encode(b"MULTI") + scattered() + encode(b"EXEC"),
                      lines=2 * BATCH + 2, commands=BATCH, connections=1),
}
WORKLOADS["set-p16"] = pipelined(WORKLOADS["set"], 16)
BESIDE_KVROCKS = ["set", "setnx", "incr", "hset", "zadd", "eval", "get", "hgetall", "mget"]
BESIDE_BASELINE = ["set", "setnx", "incr", "hset", "eval", "get", "hgetall", "set-p16", "pipeline",
                   "multi"]
