"""Nodes with several shards are one node each to their clients and their operator."""

import json
import os
import signal
import threading
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from tests.harness.case import NAMESPACES, SandboxTest
from tests.harness.checks import eventually
from tests.harness.layout import REGIONS, region_of, topology_text
from tests.harness.resp import Connection
from tests.harness.web import fetch_json, fetch_metrics

KEYS = [f"key{number}" for number in range(200)]
EAST, WEST = 7131, 7231
JOBS = 2  # This is the database of the home.


def topology(*shards: int, nodes: int = 3) -> str:
    """There is a region for each number. The home is in the second shard."""
    regions = dict(zip(REGIONS, shards))
    processes = [process for name in regions
                 for process in region_of(name, REGIONS[name], nodes, int(len(regions) > 1))]
    text = topology_text("test", None, processes, NAMESPACES,
                         [f"queues: {{id: 5, replicas: {{us-east: {nodes}}}, home: us-east}}"],
                         ["jobs: {id: 4, placement: queues}"])
    for name, count in regions.items():
        text = text.replace(f"  {name}:\n", f"  {name}:\n    shards: {count}\n")
    return text


def values(client: Connection) -> list[bytes | None]:
    return client.many([("GET", key) for key in KEYS])


def series_of(port: int) -> set[str]:
    return {name.partition("{")[0] for name in fetch_metrics(port)}


class ShardsTest(SandboxTest):
    def system(self, text: str, options: str = "") -> None:
        self.up(text, f"--no-wan-emulation {options}")
        self.addCleanup(self.check_for_races)
        self.box.await_newest_format()

    def check_for_races(self) -> None:
        """Servers that were built with ThreadSanitizer report to their logs, and go on."""
        self.box.run("dev", "down")
        for log in (self.folder / "home/logs").iterdir():
            if report := log.read_text().partition("ThreadSanitizer")[2]:
                self.fail(f"{log.name}: ThreadSanitizer{report[:6000]}")

    def apply(self, text: str) -> None:
        (self.folder / "next.yaml").write_text(text)
        self.shell("meridian topology apply next.yaml --yes --watch --timeout 90")

    def home(self, port: int) -> Connection:
        client = self.connect(port)
        client("SELECT", JOBS)
        return client

    def test_regions_with_different_numbers_serve_all_clients_alike(self) -> None:
        self.system(topology(4, 1, nodes=1))
        east, west = self.connect(EAST), self.connect(WEST)
        east.many([("SET", key, "east") for key in KEYS])
        eventually(lambda: values(west) == [b"east"] * len(KEYS))
        west.many([("SET", key, "west") for key in KEYS])
        eventually(lambda: values(east) == [b"west"] * len(KEYS))
        self.assertEqual(east("DBSIZE"), len(KEYS))
        self.assertEqual(sorted(east.text("KEYS *")), sorted(KEYS))

        listener = self.connect(EAST)
        listener("SUBSCRIBE", "news")
        self.assertEqual(east("PUBLISH", "news", "once"), 1)
        self.assertEqual(listener.read().items[2], b"once")
        self.home(WEST)("RPUSH", "queue", "job")
        self.assertEqual(self.home(EAST).text("BLPOP queue 5"), ["queue", "job"])

        puts = [{"op": "put", "key": key, "value": key} for key in KEYS[:20]]
        results = fetch_json(7101, "/batch", {"operations": puts})["results"]
        self.assertEqual({result["status"] // 100 for result in results}, {2})
        for key in KEYS[:8]:
            self.says(f"meridian get {key} --region us-east", 0, key)

        status = fetch_json(7101, "/status")
        self.assertEqual((status["partitions"], len(status["shards_busy_percent"])), (32, 4))
        self.assertLessEqual({name for name in series_of(7201) if "rocksdb" in name},
                             series_of(7101))
        self.assertEqual(self.shell("meridian status").count("\nus-east-1 "), 1)
        self.shell("meridian audit")

    def test_the_number_changes_under_load_and_a_node_restarts(self) -> None:
        self.system(topology(1))
        stop = threading.Event()

        def count(port: int) -> int:
            merged, home, rounds = self.connect(port), self.home(port), 0
            while not stop.is_set():
                rounds += 1
                replies = merged.many([("INCR", f"{port}:{key}") for key in KEYS[:32]])
                self.assertEqual({*replies, home("INCR", port)}, {rounds})
            return rounds

        with ThreadPoolExecutor() as pool:
            loads = {port: pool.submit(count, port) for port in (EAST, EAST + 1)}
            try:
                self.apply(topology(4))
                os.kill(self.box.pid("us-east-3"), signal.SIGKILL)
                (self.folder / "fewer.yaml").write_text(topology(2))
                plan = self.shell("meridian topology apply fewer.yaml", 2)
                self.assertIn("us-east-3 does not answer: the change of shards waits", plan)
                self.assertIn("its other shards", plan)
                self.shell("meridian topology apply fewer.yaml --yes")
                self.says("meridian topology plan next.yaml", 0, "has 4 shards, had 2")
                self.says("meridian topology plan fewer.yaml", 0, "nothing changes")
                self.shell("meridian dev up")
                self.apply(topology(2))
            finally:
                stop.set()
        last = self.connect(EAST + 2)
        for port, load in loads.items():
            self.assertEqual(int(last("GET", f"{port}:{KEYS[5]}")), load.result())
        self.shell("meridian audit")
        self.shell("meridian dev down")
        log = (self.folder / "home/logs/us-east-1.log").read_text()
        self.assertNotIn("unanswered", log)
        self.assertIn("us-east-1: stopped", log)

    def test_a_backup_is_restored_into_another_number(self) -> None:
        self.system(topology(4, nodes=1))
        large = os.urandom(900_000)
        self.connect(EAST).many([("SET", key, large if key in KEYS[:40] else key) for key in KEYS])
        self.home(EAST)("RPUSH", "queue", "job")
        wanted = values(self.connect(EAST))
        self.shell("meridian backup backups")
        self.system(topology(3, nodes=1))
        self.shell("meridian restore backups")
        self.assertTrue(values(self.connect(EAST)) == wanted)
        self.assertEqual(self.home(EAST).text("LPOP queue"), "job")

    def test_a_damaged_shard_is_salvaged_alone_with_credentials(self) -> None:
        self.system(topology(2), "--encrypted")
        for key in KEYS[:8]:
            self.shell(f"meridian put {key} {key}")
        disk = Path(self.box.disk("us-east-2"))
        self.shell("meridian dev down")
        (disk / "shard-1/DAMAGED").write_text("a test says so\n")
        self.shell("meridian dev up")
        self.assertEqual([path.parent.name for path in disk.rglob("damaged-*")], ["shard-1"])
        self.assertEqual((disk / "shard-1").stat().st_mode & 0o077, 0)

        def seen() -> set[int]:
            pages = json.loads(self.shell("meridian status --json", None))
            return {pages[f"us-east-{number}"]["mutations_seen"] for number in (1, 2, 3)}

        eventually(lambda: seen() == {8})
        self.shell("meridian audit")


if __name__ == "__main__":
    unittest.main()
