"""The largest keys, values and commands on real processes.

    tests/run tests/process/limits_test.py QuickTest
"""

import os
import unittest

from tests.harness.checks import eventually
from tests.harness.home_case import JOBS, HomeCase
from tests.harness.sandbox import all_follow
from tests.harness.usage import figure_of
from tests.harness.web import fetch, fetch_metrics

LARGEST = 16 << 20
LIMITS = f"limits: {{key_bytes: 16384, value_bytes: {LARGEST}}}"
STANDBYS = ("queues: {id: 2, replicas: {us-east: %d, eu-west: 1, ap-south: 1}, home: us-east, "
            "survives: region}")


class LimitsCase(HomeCase):
    def setUp(self):
        super().setUp()
        self.box.environment["MERIDIAN_MEMORY"] = "1G"
        self.value = os.urandom(LARGEST)

    def patient(self, node, database=0):
        client = self.client(node, database)
        client.link.settimeout(120)
        return client


class QuickTest(LimitsCase):
    def test_raised_limits_need_no_restart_and_a_refusal_says_what_to_raise(self):
        self.start_home([1])
        clients = [self.patient("us-east-1", database) for database in (0, 1)]
        with self.assertRaisesRegex(OSError, "limits.value_bytes"):
            clients[0]("SET", "page", self.value)
        self.assertEqual(fetch_metrics(7101)["meridian_redis_over_limit_total"], 1)
        self.assertIn("SET: ERR the value has 16777216 bytes", self.box.logs(50))

        raised = self.box.topology.read_text().replace("epoch: 1", LIMITS)
        (self.folder / "raised.yaml").write_text(raised)
        self.assertIn("--memory 640M", self.box.run("topology", "plan", "raised.yaml"))
        self.box.run("topology", "apply", "raised.yaml")
        key = "/" * 16384
        for client in clients:
            client("SET", key, self.value)
            self.assertTrue(client("GET", key) == self.value)
        path = "/kv/" + "%2F" * 16384
        self.assertEqual(fetch(7101, path, {"value": "v" * LARGEST}, "PUT")[0], 200)

        self.box.environment["MERIDIAN_MEMORY"] = "256M"
        self.box.run("dev", "restart", "us-east-1")
        self.assertIn("this node has --memory 256M", self.box.logs(50))
        with self.assertRaisesRegex(OSError, "--memory"):
            self.patient("us-east-1")("SET", "page", self.value)
        self.assertIn("--memory", fetch(7101, "/kv/page", {"value": "v" * (9 << 20)}, "PUT")[1])

    def test_what_is_stored_stays_in_reach_when_the_limits_are_lowered(self):
        self.start_with_large_limits()
        key, value = "k" * 2000, b"v" * (2 << 20)
        clients = [self.patient("us-east-1", database) for database in (0, 2)]
        for client in clients:
            client.many([("SET", key, value), ("SET", f"{key}-flushed", 1), ("SADD", "set", key),
                         ("SET", f"{{t}}{key}", 1), ("HSET", "hash", key, value)])
        clients[0]("RPUSH", f"{key}-list", value)
        for path in (f"/kv/{key}", f"/map/ada/{key}"):
            self.assertEqual(fetch(7101, path, {"value": "v"}, "PUT")[0], 200)
        self.lower_limits()
        self.box.run("backup", "backup")
        self.box.run("restore", "backup", "--check")

        for client in clients:
            for refused in (("SET", key, 1), ("APPEND", key, 1), ("HSET", f"{key}2", 1, 1),
                            ("RENAME", f"{{t}}{key}", f"{{t}}{key}2")):
                with self.assertRaisesRegex(OSError, r"limits\.(key|value)_bytes"):
                    client(*refused)
            self.assertIn(key.encode(), client("KEYS", "*").items)
            self.assertEqual(client.many([("EXPIRE", key, 1000), ("SREM", "set", key)]), [1, 1])
            self.assertEqual(client("HEXPIRE", "hash", 1000, "FIELDS", 1, key).items, (1,))
            self.assertTrue(client("GET", key) == client("HGET", "hash", key) == value)
            client("RENAME", f"{{t}}{key}", "{t}short")
            self.assertEqual(client.many([("HDEL", "hash", key), ("DEL", key)]), [1, 1])
        self.assertTrue(clients[0]("LPOP", f"{key}-list") == value)
        for client in clients:
            client("FLUSHDB")
            self.assertEqual(client("KEYS", "*").items, ())

        self.assertIn(key, fetch(7101, "/keys")[1])
        self.assertIn(key, self.box.run("keys"))
        self.assertEqual(self.box.run("get", key, "--raw"), "v")
        self.assertEqual(fetch(7101, f"/kv/{key}", {"value": "w"}, "PUT")[0], 413)
        self.box.run("del", key)
        self.assertEqual([fetch(7101, f"/map/ada/{key}", None, method)[0]
                          for method in ("GET", "DELETE", "GET")], [200, 200, 404])
        self.assertNotIn(key, fetch(7101, "/keys")[1])

    def test_the_longest_names_stay_in_reach_when_the_limits_are_lowered(self):
        self.start_with_large_limits()
        client, member = self.patient("us-east-1"), b"m" * (2 << 20)
        client.many([("SADD", "set", member), ("RPUSH", "list", member)])
        path = "/kv/" + "%2F" * 16384
        self.assertEqual(fetch(7101, path, {"value": "v"}, "PUT")[0], 200)
        self.lower_limits()
        for refused in (("SADD", "other", member), ("PUBLISH", "channel", member)):
            with self.assertRaisesRegex(OSError, "limits.value_bytes"):
                client(*refused)
        self.assertEqual(client.many([("SISMEMBER", "set", member), ("SREM", "set", member),
                                      ("LREM", "list", 0, member)]), [1, 1, 1])
        self.assertEqual([fetch(7101, path, None, method)[0]
                          for method in ("GET", "DELETE", "GET")], [200, 200, 404])

    def start_with_large_limits(self):
        self.settings = ("partitions: 16", LIMITS)
        self.start_home([1], namespaces=[
            "jobs: {id: 10, placement: queues, database: 0, allow_flush: true}",
            "pages: {id: 11, placement: everywhere, policy: lww, database: 2, allow_flush: true}"])

    def lower_limits(self):
        lowered = self.box.topology.read_text().replace("epoch: 1", "").replace(LIMITS, "")
        (self.folder / "lowered.yaml").write_text(lowered)
        self.box.run("topology", "apply", "lowered.yaml", "--yes")


class NightlyTest(LimitsCase):
    settings = ("partitions: 16", LIMITS)

    def tearDown(self):
        for node in self.nodes_in("us-east"):
            peak = figure_of(self.box.pid(node), "status", "VmHWM") // 1024
            print(f"{node} has taken {peak} MiB")
            self.assertLess(peak, 1280)

    def start_standbys(self, nodes):
        self.start_system([nodes, 1, 1], [STANDBYS % nodes], [JOBS])
        eventually(lambda: all_follow(self.box.home_status("queues")))

    def await_value(self, node, database, key, value):
        eventually(lambda: self.patient(node, database)("GET", key) == value, 120, 1)

    def test_a_million_arguments(self):
        self.start_home([1])
        for database in (0, 1):
            client = self.patient("us-east-1", database)
            self.assertEqual(client("HSET", "codes", *range(1_000_000)), 500_000)
            self.assertEqual(client("HDEL", "codes", *range(1_000_000)), 500_000)

    def test_the_largest_transactions_cause_no_failover(self):
        self.start_standbys(3)
        client = self.patient("us-east-2")
        client("EVAL", "for i = 1, 100000 do redis.call('set', i, ARGV[1]) end", 0, "v" * 250)
        self.assertEqual(client("DEL", *range(1, 100_001)), 100_000)
        jobs = [os.urandom(1 << 20) for _ in range(24)]
        pushed = client("EVAL", "redis.call('rpush', 'q', unpack(ARGV)) return ARGV", 0, *jobs)
        self.assertTrue(list(pushed.items) == jobs)
        self.assertEqual(client("LLEN", "q"), 24)
        self.assertNotIn("failover", self.box.run("events"))

    def test_concurrent_values_converge_and_a_message_reaches_another_region(self):
        self.start_standbys(3)
        regions = ("us-east", "eu-west", "ap-south")
        links = list(zip(regions, regions[1:] + regions[:1]))
        for link in links:
            self.box.run("dev", "cut", *link)
        for region in regions:
            last = os.urandom(LARGEST)
            self.patient(f"{region}-1", 1)("SET", "page", last)
        for link in links:
            self.box.run("dev", "heal", *link)
        for region in regions:
            self.await_value(f"{region}-1", 1, "page", last)
        listener, publisher = self.patient("eu-west-1"), self.patient("us-east-1")
        listener("SUBSCRIBE", "news")
        publisher.many([("PUBLISH", "news", self.value), ("PUBLISH", "news", "small")])
        self.assertTrue([listener.read().items[2] for _ in range(2)] == [self.value, b"small"])

    def test_values_fail_over_fill_a_region_and_come_back_from_a_backup(self):
        self.start_standbys(1)
        for database in (0, 1):
            self.patient("eu-west-1", database)("SET", "page", self.value)
        self.patient("eu-west-1")("RPUSH", "jobs", self.value)
        self.await_value("us-east-1", 1, "page", self.value)
        self.box.run("backup", "saved", "--region", "us-east")
        self.box.run("dev", "kill", "us-east-1")
        self.shell(f"rm -r {self.box.disk('us-east-1')}")
        self.await_value("ap-south-1", 0, "page", self.value)
        self.assertTrue(self.patient("ap-south-1")("BLPOP", "jobs", 0).items[1] == self.value)
        self.box.run("dev", "up")
        self.await_value("us-east-1", 1, "page", self.value)
        eventually(lambda: all_follow(self.box.home_status("queues")), 120)

        for database in (0, 1):
            self.patient("us-east-1", database)("DEL", "page")
        self.box.run("restore", "saved", "--home", "queues", "--replace")
        self.box.run("restore", "saved", "--namespace", "cache", "--undelete")
        for database in (0, 1):
            self.await_value("us-east-1", database, "page", self.value)


if __name__ == "__main__":
    unittest.main()
