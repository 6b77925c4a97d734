"""Follows the pages of docs/guides, in a folder that stands for examples/shop."""

import json
import re
import shutil
import unittest

from tests.harness import ROOT
from tests.harness.checks import wait_until
from tests.harness.layout import region_of, topology_text
from tests.harness.pages import PageTest, blocks, examples


def block(page, language):
    [code] = blocks(page, language)
    return code


class GuidesTest(PageTest):
    def setUp(self):
        super().setUp()
        shutil.copy(ROOT / "examples/shop/topology.yaml", self.box.topology)
        del self.box.environment["MERIDIAN_HOME"]
        self.addCleanup(self.box.try_run, "dev", "down")

    def test_an_application_in_three_regions(self):
        page = "docs/guides/application.md"
        self.assertIn(block(page, "yaml"), self.box.topology.read_text())
        *steps, erase = examples(page)
        for step in steps:
            self.follow(*step)
        program = block(page, "python")
        (self.folder / "program.py").write_text(program)
        printed = re.findall(r"(?m)^print.*  # (.*)", program)
        self.assertTrue(printed)
        self.follow("/usr/bin/python3 program.py", re.escape(" ".join(printed)))
        self.follow(*erase)

    def test_losing_a_region_and_getting_it_back(self):
        start, *steps = examples("docs/guides/lost-region.md")
        self.assertGreaterEqual(len(steps), 10)
        self.follow(*start)
        # On a starved machine, the home can fail over while the system starts.
        self.follow("meridian home move queues us-east", ".*is in us-east, and serves")
        wait_until(self.eu_west_has_watermarks, "the new system's first watermarks")
        for step in steps:
            self.follow(*step)

    def eu_west_has_watermarks(self):
        lags = json.loads(self.shell("curl -sS 127.0.0.1:8209/status"))["lag"]
        return bool(lags) and all(lag.get("complete_until_ms") for lag in lags)

    def test_growing_a_system(self):
        page = "docs/guides/growing.md"
        for command, pattern in examples(page):
            if command == "meridian topology plan topology.yaml":
                self.edit_topology(blocks(page, "diff"))
            self.follow(command.replace("../config", str(ROOT / "config")), pattern)

    def test_from_one_redis_to_three_regions(self):
        page = "docs/guides/from-redis.md"
        advised, added = re.findall(r"local-strict: {.*", (ROOT / page).read_text())
        self.assertEqual(advised, added)
        self.addCleanup(self.shell, "redis-cli -p 6390 shutdown", None)
        for command, pattern in examples(page):
            if command == "meridian topology plan topology.yaml":
                self.edit_topology(blocks(page, "diff"))
            self.follow(command.replace("../", f"{ROOT}/"), pattern)

    def edit_topology(self, diffs):
        text = self.box.topology.read_text()
        for diff in diffs:
            before, after = ("".join(line[1:] for line in diff.splitlines(True) if line[0] != other)
                             for other in "+-")
            self.assertEqual(text.count(before), 1)
            text = text.replace(before, after)
        self.box.topology.write_text(text)


class FlushedDatabaseTest(PageTest):
    def test_saved_keys_come_back_beside_new_ones(self):
        self.up(topology_text("test", None, region_of("us-east", 7100, nodes=1, gateways=0),
                              {"default": "policy: siblings"},
                              ["queues: {id: 2, replicas: {us-east: 1}, home: us-east}"],
                              ["db: {id: 100, placement: queues, databases: 0-1}"]))
        client = self.connect(7131)
        client.many([("RPUSH", "jobs", "old"), ("SET", "settings", "saved")])
        self.shell("meridian backup backups/us-east")
        client.many([("FLUSHDB",), ("RPUSH", "jobs", "new")])
        for command, pattern in examples("docs/runbooks/a-database-was-flushed.md"):
            self.follow(command.replace("redis-cli", "redis-cli -p 7131"), pattern)
        self.assertEqual(client("GET", "settings"), b"saved")


if __name__ == "__main__":
    unittest.main()
