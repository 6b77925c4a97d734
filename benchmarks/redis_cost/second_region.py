"""A second region of one node, whose client overwrites the keys that the first one uses."""

import contextlib
import multiprocessing
import re
import time
from typing import Iterator

from tests.harness.checks import Failure
from tests.harness.resp import encode

from .load import connected, drive
from .workloads import any_of, value

WRITES_PER_SECOND = 500
AT_ONCE = 5
REDIS_PORT = 7701
REGIONS = f"""\
    gateways:
      us-east-gw: {{id: 1, host: 127.0.0.1, http: 7604, ring: 7614, wan: 7624}}
  far:
    id: 2
    nodes:
      far: {{id: 1, rack: a, host: 127.0.0.1, http: 7702, ring: 7703, client: 7704,
            redis: {REDIS_PORT}}}
    gateways:
      far-gw: {{id: 1, host: 127.0.0.1, http: 7705, ring: 7706, wan: 7707}}

placements:"""


def added_to(topology: str) -> str:
    topology = topology.replace("\nplacements:", REGIONS)
    return re.sub(r"(replicas: \{[^}]*)", r"\1, far: 1", topology)


def paced() -> Iterator[bytes]:
    due = time.monotonic()
    while True:
        due += AT_ONCE / WRITES_PER_SECOND
        time.sleep(max(0.0, due - time.monotonic()))
        keys = (any_of(prefix) for prefix in (b"string", b"read", b"string", b"read", b"read"))
        yield b"".join(encode(b"SET", key, value()) for key in keys)


def write() -> None:
    with connected([REDIS_PORT], 1) as links:
        drive(links, paced(), lines=AT_ONCE)


@contextlib.contextmanager
def writing() -> Iterator[None]:
    writer = multiprocessing.Process(target=write)
    writer.start()
    try:
        yield
        if not writer.is_alive():
            raise Failure("the second region's writer has failed")
    finally:
        writer.terminate()
        writer.join()
