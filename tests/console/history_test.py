"""Checks GET /history against known loads over HTTP, Redis and the C++ client.

    tests/run tests/console/history_test.py build/release/bin
"""

import json
import socket
import sys
import time
import unittest

from clients.conformance.system import PATIENCE_SECONDS, stage
from tests.harness.checks import wait_until
from tests.harness.web import fetch

REDIS_OFFSET = 30


def http(port, path, value=None):
    status, text = fetch(port, path, value and {"value": value}, "PUT" if value else "GET",
                         PATIENCE_SECONDS)
    return status, json.loads(text)


def pipeline(port, commands):
    with socket.create_connection(("127.0.0.1", port + REDIS_OFFSET), PATIENCE_SECONDS) as link:
        link.sendall("\r\n".join([*commands, "QUIT", ""]).encode())
        return link.makefile().read()


def history(port, until):
    """Waits until the interval that holds the time `until` has ended."""
    def ended():
        page = http(port, "/history")[1]
        return page["end_ms"] > until * 1000 and page

    return wait_until(ended, "an interval to end")["intervals"]


def totals(intervals):
    """Returns the numbers of requests, of errors and of latencies."""
    return (sum(each["requests"] for each in intervals), sum(each["errors"] for each in intervals),
            sum(sum(each["latency_us"].values()) for each in intervals))


class HistoryTest(unittest.TestCase):
    def test_known_loads(self):
        with stage(sys.argv[1]) as self.system:
            self.ports = self.system.ports["us-east"] + self.system.ports["eu-west"]
            history(self.ports[0], time.time())  # A process leaves out its first interval.
            self.check_each_request_counts_once()
            for query in ("last=0", "last=91", "last=x", "first=1"):
                self.assertEqual(http(self.ports[0], f"/history?{query}")[0], 400)
            self.check_failures()

    def check_each_request_counts_once(self):
        for_http, for_redis, _, _ = self.ports
        for number in range(10):
            self.assertEqual(http(for_http, f"/kv/{number}?Timeout-Ms=20000", "x")[0], 200)
        self.assertEqual(http(for_http, "/kv/absent?Timeout-Ms=20000")[0], 404)
        self.assertEqual(http(for_http, "/ns/watched/changes?after=now")[0], 200)
        self.assertEqual(http(for_http, "/system")[0], 200)
        replies = pipeline(for_redis, ["INCR n"] * 100 + [
            "MGET a b c d", "SADD n x", "PING", "MULTI", "INCR n", "INCR n", "EXEC"])
        self.assertRegex(replies, r"(?s)-WRONGTYPE.*:102")
        for number in range(7):
            self.system.meridian("put", f"native-{number}", "x", "--region", "eu-west")
        end = time.time()
        self.assertEqual([totals(history(port, end)) for port in self.ports],
                         [(12, 0, 11), (103, 0, 103), (0, 0, 0), (7, 0, 7)])

    def check_failures(self):
        _, _, survivor, far = self.ports
        self.system.meridian("dev", "cut", "us-east", "eu-west")
        self.assertEqual(http(far, "/kv/stuck?Timeout-Ms=20000", "x")[0], 200)
        restart = time.time()
        self.system.meridian("dev", "restart", "eu-west-1")
        for name in ("us-east-1", "us-east-2"):
            self.system.meridian("dev", "kill", name)
        self.assertGreaterEqual(http(survivor, "/kv/a?Timeout-Ms=200", "x")[0], 500)
        self.assertRegex(pipeline(survivor, ["INCR n"]), "^-")
        self.assertEqual(totals(history(survivor, time.time())), (2, 2, 2))
        self.assertFalse([each for each in history(far, 0) if each["start_ms"] < restart * 1000])
        wait_until(lambda: self.largest_lag(far) >= 2000, "a lag of 2 s", PATIENCE_SECONDS)

    def largest_lag(self, port):
        intervals = http(port, "/at/eu-west-gw-1/history")[1]["intervals"]
        return max(each["lag_ms"].get("us-east", 0) for each in intervals)


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
