"""A node with a budget of 256 MiB stays below 320 through loads that ask for gigabytes."""

import collections
import contextlib
import http.client
import json
import os
import unittest
from concurrent.futures import ThreadPoolExecutor

from tests.harness.case import SandboxTest
from tests.harness.checks import eventually
from tests.harness.usage import figure_of
from tests.harness.web import fetch_json, fetch_metrics

MIB = 1 << 20
PAGES = 20


class BudgetTest(SandboxTest):
    shards = 1

    def up(self, topology, options=""):
        super().up(topology.replace("  us-east:\n", f"  us-east:\n    shards: {self.shards}\n"),
                   options)

    def setUp(self):
        super().setUp()
        self.box.environment["MERIDIAN_MEMORY"] = "256M"
        self.sandbox(settings=("partitions: 256",))
        status = fetch_json(7101, "/status")
        self.assertEqual(len(status.get("shards_busy_percent", [0])), self.shards)
        self.client = self.connect(7131)
        self.page = os.urandom(MIB)
        self.client.many([("SET", f"page{i}", self.page) for i in range(PAGES)])

    def tearDown(self):
        self.assertLess(figure_of(self.box.pid("us-east-1"), "status", "VmHWM") // 1024, 320)

    def test_reads_of_a_gigabyte_are_refused_and_smaller_ones_are_served(self):
        keys = [f"page{i % PAGES}" for i in range(1000)]
        with self.assertRaisesRegex(OSError, "ask for less at once"):
            self.client("MGET", *keys)
        self.assertTrue(self.client("MGET", *keys[:PAGES]).items == (self.page,) * PAGES)
        batch = json.dumps({"operations": [{"op": "get", "key": key} for key in keys]})
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", 7101)) as link:
            link.request("POST", "/ns/cache/batch?Timeout-Ms=60000", batch)
            results = json.load(link.getresponse())["results"]
        statuses = collections.Counter(result["status"] for result in results)
        self.assertEqual(statuses, {200: 15, 413: 985})

    def test_clients_that_stall_wait_or_are_closed_and_others_are_served(self):
        readers = [self.connect(7131) for _ in range(100)]
        for reader in readers:
            reader.link.sendall(b"".join(b"GET page%d\r\n" % i for i in range(12)))
        for _ in range(100):
            self.connect(7131)("SUBSCRIBE", "news")
        while self.client("PUBLISH", "news", self.page[: MIB // 2]) > 0:
            self.assertTrue(self.client("GET", "page0") == self.page)
        with ThreadPoolExecutor(len(readers)) as pool:
            whole = pool.map(lambda one: all(one.read() == self.page for _ in range(12)), readers)
            self.assertTrue(all(whole))
        eventually(lambda: fetch_metrics(7101)["meridian_redis_bytes"] == 0)

    def test_many_small_sorted_sets_are_ranked(self):
        members = [word for place in range(8) for word in (place, f"member{place}")]
        for first in range(0, 100_000, 1000):
            keys = [f"board{i}" for i in range(first, first + 1000)]
            self.client.many([("ZADD", key, *members) for key in keys])
            self.assertEqual(set(self.client.many([("ZRANK", k, "member7") for k in keys])), {7})

    def test_pipelines_of_large_writes_are_made_to_wait(self):
        def write(keys):
            client = self.connect(7131)
            client.link.settimeout(300)
            return client.many([("SET", key, self.page) for key in keys])

        self.assertEqual(len(write(["same"] * 100 + [f"key{i}" for i in range(300)])), 400)
        with ThreadPoolExecutor(30) as pool:
            replies = pool.map(write, [[f"key{i}-{j}" for j in range(5)] for i in range(30)])
            self.assertEqual(sum(map(len, replies)), 150)


class BudgetOfTwoShardsTest(BudgetTest):
    shards = 2


if __name__ == "__main__":
    unittest.main()
