"""Counts the round trips that copies into and out of a home take."""

import itertools
import re
import select
import signal
import socket
import threading
import unittest
from collections.abc import Sequence

from tests.harness.home_case import HomeCase
from tests.harness.layout import HOST
from tests.harness.resp import Command

NODE = "us-east-1"
LATER = 2**42
REDIS, LINK = f"redis://{HOST}:7390", f"redis://{HOST}:7391"
MOVE_IN, MOVE_OUT = f"meridian export {LINK}/2 --db 0", f"meridian import {LINK}/2 --db 0"
COMMAND = re.compile(rb"\*\d+\r\n\$")  # No key or value of these tests looks so.


class LongLink(threading.Thread):
    """A proxy that passes commands on in waves, each of which stands for a round trip.

    A wave leaves when nothing else moves. As in a request to a home, it has at most 1,024 commands
    of each connection.
    """

    def __init__(self, port: int, node_port: int) -> None:
        super().__init__()
        self.listener = socket.create_server((HOST, port))
        self.node_port = node_port
        self.peers: dict[socket.socket, socket.socket] = {}
        self.held: dict[socket.socket, bytearray] = {}  # Each client has sent this.
        self.waves = 0
        self.passed = bytearray()
        self.cuts_at: bytes | None = None  # A connection is closed once it has passed this on.
        self.has_ended = False

    def run(self) -> None:
        while not self.has_ended:
            ready = select.select([self.listener, *self.peers], [], [], 0.02)[0]
            for link in ready:
                if link is self.listener:
                    self.accept()
                elif link in self.peers:
                    self.receive(link)
            if not ready and any(self.held.values()):
                self.send_wave()
        for link in [self.listener, *self.peers]:
            link.close()

    def stop(self) -> None:
        self.has_ended = True
        self.join()

    def accept(self) -> None:
        client, node = self.listener.accept()[0], socket.create_connection((HOST, self.node_port))
        for link in (client, node):
            link.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.peers |= {client: node, node: client}
        self.held[client] = bytearray()

    def receive(self, link: socket.socket) -> None:
        try:
            data = link.recv(1 << 20)
            if link in self.held:
                self.held[link] += data
            else:
                self.peers[link].sendall(data)
        except ConnectionError:
            data = b""
        if not data:
            self.close(link)

    def close(self, link: socket.socket) -> None:
        for end in (link, self.peers[link]):
            del self.peers[end]
            self.held.pop(end, None)
            end.close()

    def send_wave(self) -> None:
        self.waves += 1
        for client, held in reversed(list(self.held.items())):
            starts = (found.start() for found in COMMAND.finditer(bytes(held)))
            request = held[:next(itertools.islice(starts, 1024, None), None)]
            del held[:len(request)]
            self.peers[client].sendall(request)
            self.passed += request
            if self.cuts_at and self.cuts_at in request:
                self.cuts_at = None
                self.close(client)


# Each type has a write and a read, without their keys.
TYPES = [(("SET",), ("GET",)), (("HSET", "a"), ("HGETALL",)), (("SADD",), ("SMEMBERS",)),
         (("ZADD", 1), ("ZRANGE", 0, -1, "WITHSCORES")), (("RPUSH", "a"), ("LRANGE", 0, -1)),
         (("XADD", "1-1", "a"), ("XRANGE", "-", "+"))]


def small_keys(count: int) -> tuple[list[Command], list[Command]]:
    """Returns the commands that write so many keys with TTLs, and those that read them."""
    writes: list[Command] = []
    reads: list[Command] = []
    for key, (write, read) in zip(range(count), itertools.cycle(TYPES)):
        writes += [(write[0], key, *write[1:], key), ("PEXPIREAT", key, LATER + key)]
        reads += [(read[0], key, *read[1:]), ("PEXPIRETIME", key)]
    return writes, reads


class LongLinkTest(HomeCase):
    """Databases 0 and 2 are in a home, and the link leads to database 2."""

    def setUp(self) -> None:
        super().setUp()
        self.start_home([1], namespaces=[
            "near: {id: 10, placement: queues, database: 0, allow_flush: true}",
            "far: {id: 11, placement: queues, database: 2}"])
        self.near, self.far = self.client(NODE), self.client(NODE, 2)
        self.link = LongLink(7391, self.processes[NODE].redis_port)
        self.link.start()
        self.addCleanup(self.link.stop)

    def assert_takes(self, most: int, line: str, text: str, code: int = 0) -> None:
        before = self.link.waves
        self.says(line, code, text)
        self.assertLessEqual(self.link.waves - before, most, line)

    def assert_moves(self, writes: Sequence[Command], reads: Sequence[Command], most: int) -> None:
        self.near.many(writes)
        wanted, count = self.near.many(reads), f"{self.near('DBSIZE'):,}"
        self.assert_takes(most, MOVE_IN, f"copied {count} keys; 0 are")
        self.assertEqual(self.far.many(reads), wanted)
        self.assert_takes(most, f"{MOVE_IN} --verify", f"{count} keys are equal; 0")
        self.near("FLUSHDB")
        self.assert_takes(most, MOVE_OUT, f"copied {count} keys; 0 are")
        self.assertEqual(self.near.many(reads), wanted)

    def test_strings_go_by_thousands_and_consent_is_still_asked(self) -> None:
        numbers = range(20_000)
        self.assert_moves(
            [("SET", n, n, "PXAT", LATER + n) for n in numbers],
            [(read, n) for n in numbers[::7] for read in ("GET", "PEXPIRETIME")], 120)
        self.far("SET", 12_345, "theirs")
        self.assert_takes(120, f"{MOVE_IN} < /dev/null", "key 12345: its value differs", 2)
        self.assertEqual(self.far("GET", 12_345), b"theirs")

    def test_small_keys_of_all_types_share_their_round_trips(self) -> None:
        self.assert_moves(*small_keys(1800), 100)

    def test_large_keys_go_in_large_pages(self) -> None:
        numbers = range(60_000)
        self.assert_moves([("SADD", "set", *numbers), ("RPUSH", "list", *numbers)],
                          [("SORT", "set"), ("LRANGE", "list", 0, -1)], 80)

    def test_replies_beyond_the_budget_are_asked_for_again(self) -> None:
        numbers = range(400)
        self.far.many([("HSET", n, "a", f"{n:0100000}") for n in numbers])
        self.says(MOVE_OUT, 0, "copied 400 keys; 0 are")
        self.assertGreater(self.link.passed.count(b"HSCAN"), 400)
        self.assertEqual([int(self.near("HGET", n, "a").lstrip(b"0") or 0) for n in numbers],
                         list(numbers))

    def test_the_loss_of_one_connection_leaves_nothing_out(self) -> None:
        writes, reads = small_keys(1800)
        self.near.many(writes)
        self.link.cuts_at = b"RPUSH"
        self.says(MOVE_IN, 0, "copied 1,800 keys; 0 are")
        self.assertIsNone(self.link.cuts_at)
        self.assertEqual(self.far.many(reads), self.near.many(reads))

    def test_a_follower_copies_a_burst_in_few_requests(self) -> None:
        source = self.redis(7390)
        follower = self.start(f"meridian import {REDIS}/0 --db 0 --follow", "follow.log")
        self.await_line("follow.log", " behind")
        before = self.metric(NODE, "home_requests_total")
        source("EVAL", "for n = 1, 20000 do redis.call('set', n, n) end", 0)
        follower.send_signal(signal.SIGINT)
        self.assertEqual(follower.wait(60), 0, (self.folder / "follow.log").read_text())
        self.assertLess(self.metric(NODE, "home_requests_total") - before, 150)
        self.assertEqual(self.near("DBSIZE"), 20_000)


if __name__ == "__main__":
    unittest.main()
