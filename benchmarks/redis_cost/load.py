"""Keeps connections busy with requests.

redis-benchmark would send one value again and again, which compresses to nothing, and it can
neither send a MULTI nor spread its connections over the nodes.
"""

import contextlib
import functools
import select
import socket
from typing import Callable, Iterator, Sequence

from tests.harness.checks import Failure

PATIENCE_S = 60
# It takes requests and the lines of replies to each, and returns the number of requests.
Driver = Callable[[Iterator[bytes], int], int]


@contextlib.contextmanager
def connected(ports: Sequence[int], count: int) -> Iterator[list[socket.socket]]:
    """Yields connections that the servers have accepted, spread evenly over the ports."""
    with contextlib.ExitStack() as stack:
        addresses = [("127.0.0.1", ports[at % len(ports)]) for at in range(count)]
        links = [stack.enter_context(socket.create_connection(address)) for address in addresses]
        for link in links:
            link.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        drive(links, iter([b"PING\r\n"] * count), lines=1)
        yield links


def drive(links: Sequence[socket.socket], requests: Iterator[bytes], lines: int) -> int:
    """Sends the requests, each on a connection that has all its replies. Returns their number.

    A minus sign in a reply is an error or a nil, and either would make the figure meaningless.
    """
    by_number = {link.fileno(): link for link in links}
    awaited: dict[int, int] = {}
    answered = 0

    def send_next(number: int) -> None:
        if request := next(requests, None):
            by_number[number].sendall(request)
            awaited[number] = lines

    with select.epoll() as poll:
        for number in by_number:
            poll.register(number, select.EPOLLIN)
            send_next(number)
        while awaited:
            events = poll.poll(PATIENCE_S)
            if not events:
                raise Failure(f"no complete reply within {PATIENCE_S} s")
            for number, _ in events:
                data = by_number[number].recv(65536)
                if not data:
                    raise Failure("a server closed its connection")
                left = awaited.pop(number, 0) - data.count(b"\n")
                if b"-" in data or left < 0:
                    raise Failure(f"unexpected reply: {data[max(data.find(b'-') - 1, 0):][:200]!r}")
                if left:
                    awaited[number] = left
                else:
                    answered += 1
                    send_next(number)
    return answered


@contextlib.contextmanager
def redis_driver(ports: Sequence[int], count: int) -> Iterator[Driver]:
    with connected(ports, count) as links:
        yield functools.partial(drive, links)
