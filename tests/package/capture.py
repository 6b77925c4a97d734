"""What somebody sees who listens on the way: every packet that a host sends or gets.

    capture = Capture(["us-east", "eu-west"])        network namespaces
    ...
    seen = capture.take()
"""

import ctypes
import os
import socket

ETH_P_ALL = 3
SO_RCVBUFFORCE, SOL_PACKET, PACKET_STATISTICS = 33, 263, 6  # Python has no names for them
BUFFER_BYTES = 64 << 20
PACKET_BYTES_MAX = 1 << 16


def socket_in(namespace):
    """A socket of all packets there. It stays in the namespace; this thread comes back."""
    libc = ctypes.CDLL(None, use_errno=True)
    with open("/proc/thread-self/ns/net") as own, open(f"/run/netns/{namespace}") as other:
        if libc.setns(other.fileno(), 0) != 0:
            raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))
        try:
            return socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM, socket.htons(ETH_P_ALL))
        finally:
            libc.setns(own.fileno(), 0)


class Capture:

    def __init__(self, namespaces):
        self.sockets = [socket_in(namespace) for namespace in namespaces]
        for each in self.sockets:
            each.setsockopt(socket.SOL_SOCKET, SO_RCVBUFFORCE, BUFFER_BYTES)
            each.setblocking(False)

    def take(self):
        """All packets since the last time, one after the other."""
        packets = []
        for each in self.sockets:
            while True:
                try:
                    packets.append(each.recv(PACKET_BYTES_MAX))
                except BlockingIOError:
                    break
            counted = each.getsockopt(SOL_PACKET, PACKET_STATISTICS, 8)
            if int.from_bytes(counted[4:], "little") != 0:
                raise AssertionError("packets came faster than they were kept")
        return b"\n".join(packets)

    def close(self):
        for each in self.sockets:
            each.close()
