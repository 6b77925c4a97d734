"""Redis' own tools show true figures of a real node."""

import json
import re
import unittest

from tests.harness.case import SandboxTest
from tests.harness.checks import eventually

PORT = 7131
EXPORTER = "127.0.0.1:7190"


class ToolsTest(SandboxTest):
    def fetch(self, url):
        return self.shell(f"curl -s --noproxy '*' {url}", None)

    def figure(self, page, name):
        return float(re.search(rf"(?m)^{re.escape(name)} (\S+)$", page)[1])

    def check_stat(self, client):
        stat = self.start(f"stdbuf -oL redis-cli -p {PORT} --stat -i 0.1", "stat.log")
        row = r"(?m)^(\S+) +([\d.]+)M +(\S+) +(\S+) +(\S+) \(\+\d+\) +(\S+) *\n"
        first = eventually(lambda: re.search(row, (self.folder / "stat.log").read_text()))
        stat.kill()
        keys, megabytes, clients, blocked, requests, connections = map(float, first.groups())
        self.assertEqual((keys, clients, blocked, connections), (130, 3, 1, 3))
        self.assertIn(requests, range(133, 138))  # The tool sends a few commands of its own.
        metrics = self.fetch("127.0.0.1:7101/metrics")
        resident = self.figure(metrics, "process_resident_memory_bytes")
        self.assertAlmostEqual(megabytes * 2**20 / resident, 1, delta=0.5)
        eventually(lambda: b"connected_clients:2\r\n" in client("INFO", "clients"))

    def check_exporter(self):
        self.start(f"prometheus-redis-exporter -redis.addr 127.0.0.1:{PORT} "
                   f"-web.listen-address {EXPORTER}", "exporter.log")
        page = eventually(lambda: self.fetch(f"{EXPORTER}/metrics"))
        expected = {
            "redis_up": 1,
            'redis_db_keys{db="db0"}': 100,
            'redis_db_keys_expiring{db="db0"}': 100,
            'redis_db_keys{db="db2"}': 30,
            'redis_commands_total{cmd="set"}': 100,
            'redis_commands_total{cmd="rpush"}': 30,
            "redis_connected_clients": 3,
            "redis_blocked_clients": 1,
            "redis_slowlog_length": 1,
        }
        self.assertEqual({name: self.figure(page, name) for name in expected}, expected)
        self.assertGreater(self.figure(page, "redis_memory_used_bytes"), 2**20)

    def test_stat_the_exporter_and_the_slow_log_agree_with_what_was_done(self):
        self.sandbox(has_home=True)
        client, worker = self.connect(PORT), self.connect(PORT)
        client.many([("SET", i, "v", "EX", 900) for i in range(100)])
        worker.many([("SELECT", 2), *[("RPUSH", i, "job") for i in range(30)]])
        worker.link.sendall(b"BLPOP empty 0\r\n")
        client("CONFIG", "SET", "slowlog-log-slower-than", -1)
        client("SLOWLOG", "RESET")
        self.check_stat(client)

        client("CONFIG", "SET", "slowlog-log-slower-than", 0)
        client("SLOWLOG", "RESET")
        client("CONFIG", "SET", "slowlog-log-slower-than", -1)
        self.check_exporter()
        slow = json.loads(self.fetch("127.0.0.1:7101/slow"))["commands"]
        self.assertEqual([entry["command"] for entry in slow], ['"SLOWLOG" "RESET"'])

    def test_a_home_without_a_quorum_does_not_look_empty(self):
        self.sandbox(nodes=3, has_home=True)
        client = self.connect(PORT)
        client.many([("SELECT", 2), *[("RPUSH", i, "job") for i in range(30)]])
        eventually(lambda: b"db2:keys=30," in client("INFO", "keyspace"))
        self.shell("meridian dev kill us-east-2 && meridian dev kill us-east-3")
        self.assertIn(b"db2:keys=30,", client("INFO", "keyspace"))


if __name__ == "__main__":
    unittest.main()
