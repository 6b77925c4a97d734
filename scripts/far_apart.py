#!/usr/bin/env python3
"""Makes hosts on this machine, far from each other: what one sends arrives later, and some of it never.

    scripts/far_apart.py meridian-us-east=10.0.1.1 meridian-eu-west=10.0.2.1
    ip netns exec meridian-us-east COMMAND      runs there
    ip netns delete meridian-us-east            removes it, and cuts the others off from each other

A host is a network namespace with a network card eth0. Packets are carried from card to card by a
process of this program, which stays behind: not every kernel has netem. As root only.
"""

import argparse
import collections
import errno
import fcntl
import os
import random
import select
import socket
import struct
import subprocess
import sys
import time

PREFIX = 16  # of the network in which all hosts are
TUNSETIFF, IFF_TUN, IFF_NO_PI = 0x400454CA, 0x0001, 0x1000
PACKET_BYTES_MAX = 65536
READ_AT_ONCE = 64  # so that none waits for a busy one
DESTINATION = slice(16, 20)  # in the header of a packet of IPv4


def ip(*words):
    subprocess.run(["ip", *map(str, words)], check=True)


def make_host(name, address):
    """Returns the other end of its network card: a file of packets."""
    card = os.open("/dev/net/tun", os.O_RDWR | os.O_NONBLOCK)
    ip("netns", "add", name)
    own_name = f"far{os.getpid()}"  # until it is in the host
    fcntl.ioctl(card, TUNSETIFF, struct.pack("16sH22x", own_name.encode(), IFF_TUN | IFF_NO_PI))
    ip("link", "set", "dev", own_name, "netns", name, "name", "eth0")
    ip("-n", name, "address", "add", f"{address}/{PREFIX}", "dev", "eth0")
    ip("-n", name, "link", "set", "dev", "eth0", "txqueuelen", 10000, "up")
    ip("-n", name, "link", "set", "dev", "lo", "up")
    return card


def packets_of(card):
    for _ in range(READ_AT_ONCE):
        try:
            yield os.read(card, PACKET_BYTES_MAX)
        except BlockingIOError:
            return


def deliver(card, packet):
    try:
        os.write(card, packet)
    except OSError as error:
        if error.errno != errno.EIO:  # which says that the card is down: the packet is lost
            raise


def carry(cards, delay, loss):
    """`cards`: by the four bytes of their address. OSError when one of them is gone."""
    on_the_way = collections.deque()  # (when it arrives, where, packet); the first arrives first
    while True:
        wait = max(0, on_the_way[0][0] - time.monotonic()) if on_the_way else None
        sending, _, _ = select.select(cards.values(), [], [], wait)
        now = time.monotonic()
        for card in sending:
            for packet in packets_of(card):
                to = cards.get(packet[DESTINATION])
                if to is not None and random.random() >= loss:
                    on_the_way.append((now + delay, to, packet))
        while on_the_way and on_the_way[0][0] <= now:
            _, to, packet = on_the_way.popleft()
            deliver(to, packet)


def stay_behind():
    """Ends the caller's process, and goes on in one that no terminal ends."""
    if os.fork() != 0:
        os._exit(0)
    os.setsid()
    nothing = os.open(os.devnull, os.O_RDWR)
    for stream in range(3):
        os.dup2(nothing, stream)


def main():
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("hosts", nargs="+", metavar="NAME=ADDRESS")
    parser.add_argument("--delay-ms", type=float, default=20, help="one way (20)")
    parser.add_argument("--loss-percent", type=float, default=0.1, help="of all packets (0.1)")
    options = parser.parse_args()
    cards = {}
    try:
        for host in options.hosts:
            name, address = host.split("=")
            cards[socket.inet_aton(address)] = make_host(name, address)
    except (OSError, subprocess.CalledProcessError) as error:
        sys.exit(f"far_apart.py: no host can be made here: {error}")
    stay_behind()
    try:
        carry(cards, options.delay_ms / 1000, options.loss_percent / 100)
    except OSError:
        pass  # a host was removed


if __name__ == "__main__":
    main()
