import socket
import threading
import unittest

from meridian.cancellation import shut_down_on


class CancellationTest(unittest.TestCase):
    def test_the_event_ends_a_blocked_read_and_otherwise_leaves_the_socket_usable(self) -> None:
        ours, theirs = map(self.enterContext, socket.socketpair())
        ours.settimeout(30)
        cancel = threading.Event()
        with shut_down_on(cancel, ours):
            theirs.send(b"a")
        theirs.send(b"b")
        self.assertEqual(ours.recv(2), b"ab")
        with shut_down_on(cancel, ours):
            cancel.set()
            self.assertEqual(ours.recv(1), b"")
