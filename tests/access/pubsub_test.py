"""Tests Pub/Sub between two real regions, with tokens for one database and for all."""

import unittest

from tests.harness.case import SandboxTest
from tests.harness.checks import wait_until
from tests.harness.layout import REGIONS, region_of, topology_text
from tests.harness.resp import Connection, plain

ADMIN = "home/credentials/admin.keys"
EAST, WEST = 7131, 7231


class TenantsTest(SandboxTest):
    def login(self, port: int, token: str, database: int) -> Connection:
        client = self.connect(port, ADMIN)
        client.many([("AUTH", token), ("SELECT", database)])
        return client

    def issue(self, name: str, options: str = "") -> str:
        return self.shell(
            f"meridian credentials token {name} --role write {options} 2>/dev/null").strip()

    def test_a_tenant_hears_its_database_after_the_writes_and_is_counted(self) -> None:
        processes = [process for name, port in list(REGIONS.items())[:2]
                     for process in region_of(name, port, 1, gateways=1)]
        self.up(topology_text(
            "test", None, processes,
            {"cache": "policy: lww, database: 0", "default": "policy: siblings"},
            ["queues: {id: 2, replicas: {us-east: 1}, home: us-east}"],
            ["jobs: {id: 4, placement: queues, database: 1, notify_keyspace_events: K$}"]),
            "--encrypted")
        self.box.await_newest_format()
        full = self.issue("web")
        of_cache = self.issue("pages", "--namespace cache")
        of_jobs = self.issue("worker", "--namespace jobs")
        pages, worker = self.login(WEST, of_cache, 0), self.login(WEST, of_jobs, 1)
        for listener in (pages, worker):
            listener("PSUBSCRIBE", "*")
        web, producer = self.login(EAST, full, 0), self.login(EAST, of_jobs, 1)
        for client in (web, producer):
            wait_until(lambda: client("PUBSUB", "NUMPAT") == 1, "the other region's subscriber")

        reader = self.login(WEST, of_cache, 0)
        for price in range(20):
            replies = web.many([("SET", "price", price), ("PUBLISH", "changed", price)])
            self.assertEqual(replies[1], 1)
            self.assertEqual(plain(pages.read())[2:], ["changed", str(price)])
            self.assertEqual(reader.text("GET price"), str(price))

        producer("SET", "job", 1)
        self.assertEqual(plain(worker.read())[2:], ["__keyspace@1__:job", "set"])
        producer("EVAL", "redis.call('publish', 'jobs', 'script')", 0)
        replies = producer.many(
            [("MULTI",), ("DEL", "job"), ("PUBLISH", "jobs", "multi"), ("EXEC",)])
        self.assertEqual(plain(replies[-1]), [1, 1])
        self.assertEqual([plain(worker.read())[3] for _ in range(2)], ["script", "multi"])
        web("PUBLISH", "changed", "last")
        self.assertEqual(plain(pages.read())[3], "last")

        pages.close()
        wait_until(lambda: web("PUBLISH", "changed", "unheard") == 0, "the subscriber's leaving")


if __name__ == "__main__":
    unittest.main()
