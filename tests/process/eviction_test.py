"""Writes a cache to five times its size, beside a placement that must keep everything."""

import os
import unittest

from tests.harness.case import SandboxTest
from tests.harness.checks import wait_until
from tests.harness.layout import region_of, topology_text
from tests.harness.resp import Connection

CACHE_BYTES = 1 << 20
VALUE_BYTES = 4096
FITTING = CACHE_BYTES // VALUE_BYTES


def info(client: Connection) -> dict[str, str]:
    return dict(line.split(":", 1) for line in client.text("INFO").splitlines() if ":" in line)


def fill(client: Connection, count: int) -> list[str]:
    keys = [f"page:{number}" for number in range(count)]
    for start in range(0, count, 16):
        client.many(("SET", key, os.urandom(VALUE_BYTES)) for key in keys[start:start + 16])
    return keys


class EvictionTest(SandboxTest):
    def test_a_cache_evicts_and_info_tells_of_it(self) -> None:
        self.up(topology_text("test", None, region_of("us-east", 7100, nodes=1, gateways=0),
                              {"default": "policy: lww, database: 1"},
                              ["caches: {id: 2, replicas: {us-east: 1}, evict_above: 1M}"],
                              ["pages: {id: 2, placement: caches, policy: lww, database: 0}"]))
        self.box.await_newest_format()
        cache, store = self.connect(7131), self.connect(7131)
        store("SELECT", 1)
        stored = fill(store, 2 * FITTING)
        self.assertEqual(info(cache)["evicted_keys"], "0")
        cached = fill(cache, 5 * FITTING)

        def has_settled() -> bool:
            left = len(cached) - int(info(cache)["evicted_keys"])
            return left <= 1.3 * FITTING and len(cache.text("KEYS *")) == left

        wait_until(has_settled, "the cache to shrink, and INFO to count each key that went")
        self.assertGreaterEqual(len(cache.text("KEYS *")), 0.7 * FITTING)
        self.assertEqual(cache.many([("EXISTS", cached[0]), ("EXISTS", cached[-1])]), [0, 1])
        self.assertCountEqual(store.text("KEYS *"), stored)
        for client, size, policy in (cache, CACHE_BYTES, "allkeys-lru"), (store, 0, "noeviction"):
            self.assertEqual(info(client)["maxmemory"], str(size))
            self.assertEqual(info(client)["maxmemory_policy"], policy)
            self.assertEqual(client.text("CONFIG GET maxmemory-policy")[1], policy)


if __name__ == "__main__":
    unittest.main()
