"""Runs the services of packaging/container/compose.yaml, as Compose itself reads them."""

import json
import signal
import unittest
from pathlib import Path

from tests.containers.engine import ContainerTest, run
from tests.harness import ROOT
from tests.harness.checks import eventually

NODES = ["us-east-1", "eu-west-1", "ap-south-1"]
ACTIVE_ACTIVE = 16


class ComposeTest(ContainerTest):
    def setUp(self):
        super().setUp()
        self.running = {}

    def start_service(self, name):
        service = self.project["services"][name]
        self.assertEqual(service["image"], "meridian")
        mounts = [(self.volume(mount["source"], mount["target"]), mount["target"],
                   "ro" if mount.get("read_only") else "rw") for mount in service["volumes"]]
        mounts += [(Path(self.project["configs"][config["source"]]["file"]), config["target"], "ro")
                   for config in service["configs"]]
        given = {key: value for key, value in service["environment"].items() if value is not None}
        self.running[name] = self.start(*service["command"], names=[name], mounts=mounts,
                                        label=name, environment=given)
        return self.running[name]

    def up(self, *variables):
        """Returns the log of the service that makes the credentials."""
        self.project = json.loads(run("env", *variables, "docker-compose", "--file",
                                      ROOT / "packaging/container/compose.yaml",
                                      "config", "--format", "json"))
        first = self.start_service("credentials")
        self.assertEqual(first.wait(), 0, first.logs())
        servers = [name for name, service in self.project["services"].items()
                   if service["command"][0] in ("node", "gateway")]
        for container in [self.start_service(name) for name in servers]:
            container.await_health()
        last = self.start_service("prefixes")
        self.assertEqual(last.wait(), 0, last.logs())
        return first.logs()

    def ask(self, node, *command, database=0):
        client = self.connect(node, self.authority, self.password)
        client("SELECT", database)
        return client(*command)

    def test_three_regions_replicate_fail_over_and_keep_their_data(self):
        log = self.up()
        console = self.running["eu-west-1"]
        self.password = console.execute("meridian-container", "password").strip()
        self.assertNotIn(self.password, log)
        self.authority = console.execute("meridian-container", "ca")
        for number, node in enumerate(NODES):
            eventually(lambda: self.ask(node, "LLEN", "jobs") == number)
            self.ask(node, "RPUSH", "jobs", node)
            self.ask(node, "INCR", "visits", database=ACTIVE_ACTIVE)
        for node in NODES:
            eventually(lambda: self.ask(node, "GET", "visits", database=ACTIVE_ACTIVE) == b"3")
        eventually(lambda: console.succeeds("meridian", "status"))

        for name in ["us-east-1", "us-east-gw-1"]:
            self.running[name].stop(signal.SIGKILL)
        eventually(lambda: self.ask("eu-west-1", "LLEN", "jobs") == 3)
        self.assertEqual(self.ask("ap-south-1", "RPUSH", "jobs", "later"), 4)

        for name, container in self.running.items():
            if not name.startswith("us-east"):
                self.assertEqual(container.stop(), 0, name)
        self.assertNotIn("password", self.up())
        jobs = eventually(lambda: self.ask("us-east-1", "LRANGE", "jobs", 0, -1))
        self.assertEqual([job.decode() for job in jobs.items], [*NODES, "later"])

    def test_given_prefixes_are_served_without_the_other_regions(self):
        self.up("MERIDIAN_PASSWORD=chosen", "MERIDIAN_REDIS_TLS=optional",
                "MERIDIAN_STRICT_PREFIXES=sess:", "MERIDIAN_LOOSE_PREFIXES=rl:")
        self.authority, self.password = None, "chosen"
        self.running["eu-west-gw-1"].stop(signal.SIGKILL)
        self.assertEqual([self.ask("eu-west-1", "INCR", key) for key in ("sess:1", "rl:1")], [1, 1])

    def test_a_given_password_opens_every_region(self):
        self.assertNotRegex(self.up("MERIDIAN_PASSWORD=chosen", "MERIDIAN_REDIS_TLS=optional"),
                            "password|chosen")
        self.authority, self.password = None, "chosen"
        for number, node in enumerate(NODES):
            eventually(lambda: self.ask(node, "LLEN", "jobs") == number)
            self.assertEqual(self.ask(node, "RPUSH", "jobs", node), number + 1)


if __name__ == "__main__":
    unittest.main()
