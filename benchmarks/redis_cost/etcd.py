"""Runs three members of etcd, and sends them the commands of a workload as gRPC calls."""

import contextlib
import functools
import itertools
import queue
import shutil
import tempfile
from pathlib import Path
from typing import Any, Iterator, Sequence

from tests.harness.checks import Failure
from tests.harness.servers import running

from .load import PATIENCE_S, Driver
from .systems import KVROCKS_PORTS, System

PEER_PORTS = (7393, 7394, 7395)
COMMANDS = ["set", "get", "mget"]


def field(number: int, content: bytes) -> bytes:
    """Encodes a string or a nested message as a field of a protocol buffer."""
    head, size = bytearray([number << 3 | 2]), len(content)
    while size >= 0x80:
        head.append(size & 0x7F | 0x80)
        size >>= 7
    return bytes(head) + bytes([size]) + content


def calls_for(request: bytes, is_serializable: bool) -> Iterator[tuple[str, bytes, int]]:
    """Yields each command's method and message, and the number of values that it must read."""
    def lookup(key: bytes) -> bytes:
        return field(1, key) + (bytes([7 << 3, 1]) if is_serializable else b"")

    # No word of a workload holds a line feed.
    lines = iter(request.split(b"\r\n")[:-1])
    for head in lines:
        name, *words = itertools.islice(lines, 1, 2 * int(head[1:]), 2)
        if name == b"SET":
            yield "Put", field(1, words[0]) + field(2, words[1]), 0
        elif name == b"GET":
            yield "Range", lookup(words[0]), 1
        else:
            yield "Txn", b"".join(field(2, field(1, lookup(key))) for key in words), len(words)


def drive(channels: Sequence[Any], is_serializable: bool, requests: Iterator[bytes],
          _lines: int) -> int:
    """The commands of a pipeline are concurrent calls, since gRPC does not order them."""
    methods = [{name: channel.unary_unary(f"/etcdserverpb.KV/{name}")
                for name in ("Put", "Range", "Txn")} for channel in channels]
    finished: queue.SimpleQueue[tuple[int, int, Any]] = queue.SimpleQueue()
    awaited = [0] * len(channels)
    sent = 0

    def note(link: int, values: int, call: Any) -> None:
        finished.put((link, values, call))

    def send_next(link: int) -> None:
        nonlocal sent
        if request := next(requests, None):
            sent += 1
            for name, message, values in calls_for(request, is_serializable):
                awaited[link] += 1
                call = methods[link][name].future(message, PATIENCE_S, wait_for_ready=True)
                call.add_done_callback(functools.partial(note, link, values))

    for link in range(len(channels)):
        send_next(link)
    while any(awaited):
        link, values, call = finished.get()
        if call.exception() or call.result().count(b"read:") < values:
            raise Failure(f"unexpected reply of etcd: {call.exception() or call.result()!r}")
        awaited[link] -= 1
        if not awaited[link]:
            send_next(link)
    return sent


@contextlib.contextmanager
def driver(is_serializable: bool, ports: Sequence[int], count: int) -> Iterator[Driver]:
    try:
        import grpc  # type: ignore[import]  # Only this peer needs it.
    except ImportError as error:
        raise Failure("this Python lacks grpc: install python3-grpcio, and use Debian's") from error
    # Without the first option, channels to one member would share a connection.
    options = [("grpc.use_local_subchannel_pool", 1), ("grpc.enable_http_proxy", 0)]
    with contextlib.ExitStack() as stack:
        channels = [stack.enter_context(grpc.insecure_channel(f"127.0.0.1:{port}", options))
                    for port in itertools.islice(itertools.cycle(ports), count)]
        for channel in channels:
            grpc.channel_ready_future(channel).result(PATIENCE_S)
        yield functools.partial(drive, channels, is_serializable)


@contextlib.contextmanager
def members(program: str, count: int, is_serializable: bool) -> Iterator[System]:
    """A serializable read is answered by one member. All other settings are the defaults."""
    peers = [f"http://127.0.0.1:{port}" for port in PEER_PORTS[:count]]
    cluster = ",".join(f"m{at}={peer}" for at, peer in enumerate(peers))
    path = Path(shutil.which(program) or program).absolute()
    with contextlib.ExitStack() as stack:
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="etcd-")))
        pids = []
        for at, peer in enumerate(peers):
            clients = f"http://127.0.0.1:{KVROCKS_PORTS[at]}"
            pids.append(stack.enter_context(running(
                ["setpriv", "--pdeathsig", "KILL", path, f"--name=m{at}",
                 f"--listen-client-urls={clients}", f"--advertise-client-urls={clients}",
                 f"--listen-peer-urls={peer}", f"--initial-advertise-peer-urls={peer}",
                 f"--initial-cluster={cluster}"], folder)).pid)
        yield System("etcd", KVROCKS_PORTS[:count], pids,
                     driver=functools.partial(driver, is_serializable))
