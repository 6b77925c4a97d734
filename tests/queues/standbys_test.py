"""An operator moves, loses, promotes, drains and removes the regions of a home with standbys.

    tests/run tests/queues/standbys_test.py
"""

import concurrent.futures
import datetime
import json
import random
import re
import shlex
import shutil
import threading
import unittest

from tests.harness import ROOT
from tests.harness.checks import eventually, poll
from tests.harness.home_case import JOBS, HomeCase
from tests.harness.layout import REGIONS
from tests.harness.sandbox import all_follow
from tests.harness.web import fetch_text

NEAR_WAN = "--wan-delay-ms 5"
AUTHORITY = "home/credentials/admin.keys"


class StandbysTest(HomeCase):
    def start_standbys(self, count, survives, options=""):
        self.regions = list(REGIONS)[:count]
        replicas = ", ".join(f"{region}: 1" for region in self.regions)
        home = f"queues: {{id: 2, replicas: {{{replicas}}}, home: us-east, survives: {survives}}}"
        self.start_system([1] * count, [home], [JOBS], f"{NEAR_WAN} {options}")
        self.await_voters()

    def home(self):
        return json.loads(self.shell("meridian home status --json", None))["queues"]

    def await_voters(self):
        if not poll(lambda: all_follow(self.home())):
            self.fail(self.shell("meridian home status", None) + self.box.logs())

    def kill(self, region):
        self.shell(f"meridian dev kill {region}-1 && meridian dev kill {region}-gw-1")

    def start_region(self, region):
        self.shell(f"meridian dev restart {region}-1 && meridian dev restart {region}-gw-1")

    def push_until(self, is_over):
        client = self.client("ap-south-1")
        client.link.settimeout(90)
        while not is_over.wait(0.01):
            job = b"%d" % len(self.pushed)
            client("RPUSH", "jobs", job)
            self.pushed.append(job)

    def await_pushes(self, pusher):
        known = len(self.pushed)
        eventually(lambda: pusher.done() or len(self.pushed) > known + 10)
        if pusher.done():
            pusher.result()

    def assert_alerts_have_their_metrics(self, node):
        rules = (ROOT / "config/prometheus/alerts.yml").read_text()
        page = fetch_text(self.processes[node].http_port, "/metrics")
        served = set(re.findall(r'(?m)^(\w+)\{.*placement="queues"', page))
        wanted = set(re.findall(r"meridian_node_home_\w+", rules))
        self.assertTrue(wanted)
        self.assertEqual(wanted - served, set())

    def test_three_regions_lose_nothing_and_need_no_operator(self):
        self.start_standbys(3, "region")
        self.assert_alerts_have_their_metrics("us-east-1")
        self.pushed, is_over = [], threading.Event()
        pool = self.enterContext(concurrent.futures.ThreadPoolExecutor(1))
        self.addCleanup(is_over.set)
        pusher = pool.submit(self.push_until, is_over)
        self.await_pushes(pusher)

        self.assertIn("is in eu-west", self.shell("meridian home move queues eu-west"))
        self.await_pushes(pusher)
        self.assertIn("home queues serves in eu-west", self.shell("meridian status"))
        self.assertRegex(self.shell("meridian where -n jobs jobs"), r"queues +eu-west")
        self.assertIn("is the home, and serves",
                      self.shell("meridian home promote queues us-east --force", 1))

        self.kill("eu-west")
        self.await_pushes(pusher)
        eventually(lambda: {"an outage until `home promote --force`", "nothing"} == {
            one["cost_of_loss"] for one in self.home()["regions"].values()})
        shutil.rmtree(self.folder / "home/data/eu-west-1")
        self.shell("meridian dev up")
        self.await_voters()

        drained = self.home()["home"]
        self.assertNotEqual(drained, "eu-west")
        self.assertIn("safe", self.shell(f"meridian region drain {drained}"))
        self.assertNotEqual(self.home()["home"], drained)
        self.assertIn("is drained", self.shell(f"meridian home move queues {drained}", 1))
        self.shell(f"meridian region undrain {drained} --wait 60")

        self.shell("meridian home promote queues eu-west")
        self.shell("meridian region remove eu-west --out leaving.yaml")
        self.assertNotEqual(self.home()["home"], "eu-west")
        self.shell("meridian topology apply leaving.yaml --version 4 --yes")
        self.shell("meridian region remove eu-west --out removed.yaml")
        self.assertEqual(self.home()["voters"], ["us-east", "ap-south"])
        self.await_pushes(pusher)
        is_over.set()
        pusher.result()
        jobs = self.client("us-east-1")("LRANGE", "jobs", 0, -1)
        self.assertEqual(list(jobs.items), self.pushed)

    def test_only_the_node_that_obeys_an_order_logs_it(self):
        home = "queues: {id: 2, replicas: {us-east: 3, eu-west: 1}, home: us-east, survives: node}"
        self.start_system([3, 1], [home], [JOBS], NEAR_WAN)
        self.await_voters()
        self.shell("meridian home move queues eu-west")
        eventually(lambda: self.box.try_run("home", "discarded", "queues").returncode == 0)
        eventually(lambda: "home move" in self.shell("meridian events"))
        self.assertNotIn("sequencer", self.shell("meridian events"))

    def test_a_home_without_a_majority_keeps_its_writes_and_is_told_how_to_go_on(self):
        self.start_standbys(3, "node")
        self.client("us-east-1")("RPUSH", "jobs", "kept")
        self.shell("meridian dev kill us-east-gw-1")

        def is_isolated():
            home = self.home()
            return not home["serves"] and not home["regions"]["eu-west"]["heard"]

        eventually(is_isolated)
        self.assertIn("us-east cannot be elected",
                      self.shell("meridian home promote queues us-east", 1))

        for region in "eu-west", "ap-south":
            self.kill(region)
            shutil.rmtree(self.folder / f"home/data/{region}-1")
        self.shell("meridian dev up")
        advice = "meridian home promote queues us-east --force"
        eventually(lambda: advice in self.shell("meridian home status", 1))
        self.assertIn(advice, self.shell("meridian home promote queues eu-west", 1))
        self.assertIn("no write that us-east has acknowledged", self.shell(advice))
        self.assertEqual(self.client("eu-west-1")("LRANGE", "jobs", 0, -1).items, (b"kept",))

    def test_the_last_copy_of_a_standby_is_told_how_to_go_on(self):
        self.start_standbys(3, "region")
        for region in "us-east", "ap-south":
            self.kill(region)
        self.shell("rm -r home/data/us-east-1 home/data/ap-south-1 && meridian dev up")
        advice = "meridian home promote queues eu-west --force"
        eventually(lambda: advice in self.shell("meridian home status", 1))
        self.assertIn("Home queues refuses its clients",
                      self.shell("meridian region check us-east --wait 90", 1))
        self.shell(advice)
        self.await_voters()

    def test_a_removed_home_refuses_clients_and_its_rescue_says_what_it_leaves(self):
        self.start_standbys(3, "node")
        self.kill("us-east")
        self.shell("meridian topology take-over eu-west && meridian home promote queues eu-west")
        written = self.shell("meridian region remove us-east --dead --out removed.yaml")
        apply = re.search(r"meridian topology apply .*", written)[0]
        self.assertIn("left behind in us-east cannot be rescued", self.shell(f"{apply} --yes"))
        self.start_region("us-east")
        self.assertIn("neither rescued nor listed", self.shell("meridian region rescue us-east"))
        self.assertIn("us-east was removed", self.shell("meridian home discarded queues"))
        port = self.processes["us-east-1"].redis_port
        eventually(lambda: "was removed" in self.shell(f"redis-cli -p {port} -n 1 GET key"))
        self.assertRegex(self.shell(f"redis-cli -p {port} RPUSH jobs late"),
                         r"^ERR region us-east was removed")

    def test_a_force_just_after_a_cut_is_not_refused(self):
        self.start_standbys(2, "node")
        forced = self.shell("meridian dev cut us-east eu-west && "
                            "meridian home promote queues eu-west --force --yes")
        self.assertIn("is in eu-west, which goes on alone", forced)

    def test_a_restore_outlives_the_region_that_it_began_in(self):
        self.start_standbys(3, "region")
        chance = random.Random(1)
        saved = tuple(chance.randbytes(100_000) for _ in range(15))
        client = self.client("us-east-1")
        client.many([("RPUSH", "jobs", job) for job in saved])
        self.shell("meridian backup saved --region us-east")
        client("LPOP", "jobs", 5)
        restore = self.start("meridian restore saved --home queues --replace --mb-per-second 0.1",
                             "restore.log")
        eventually(lambda: "is being restored"
                   in self.shell("meridian backup other --region eu-west", None))
        self.kill("us-east")
        self.assertIsNone(restore.poll())
        self.assertEqual(restore.wait(), 0, (self.folder / "restore.log").read_text())
        self.assertEqual(self.client("eu-west-1")("LRANGE", "jobs", 0, -1).items, saved)

    def login(self, node):
        client = self.client(node, authority=AUTHORITY)
        client("AUTH", self.token)
        return client

    def test_two_regions_need_force_which_says_what_is_lost(self):
        self.start_standbys(2, "node", "--encrypted")
        self.token = self.shell("meridian credentials token app --role write 2>/dev/null").strip()
        client = self.login("us-east-1")
        client("RPUSH", "jobs", "kept")
        self.shell("meridian --credentials home/credentials/app.keys region drain us-east", 2)
        index = self.home()["index"]

        def standby_has_it():
            home = self.home()
            behind = home["regions"]["eu-west"]["behind_entries"]
            return behind is not None and home["index"] - behind >= index

        eventually(standby_has_it)
        self.kill("eu-west")
        client("RPUSH", "jobs", b'lost "\n\xff')
        self.kill("us-east")
        self.start_region("eu-west")

        refusal = self.shell("meridian home promote queues eu-west", 1)
        self.assertIn("no election is possible", refusal)
        forced = self.shell("meridian home promote queues eu-west --force")
        loss = re.search(r"writes after (\S+ \S+) UTC, by the clock of us-east", forced)
        self.assertIn(loss[0], refusal)
        self.assertEqual(self.login("eu-west-1")("LRANGE", "jobs", 0, -1).items, (b"kept",))

        self.shell("meridian dev up")
        self.await_voters()
        [line] = self.shell("meridian home discarded queues").splitlines()
        self.assertTrue(line.endswith(r' jobs "RPUSH" "jobs" "lost \"\n\xff"'), line)
        day, time, _, region = shlex.split(line)[:4]
        self.assertEqual(region, "us-east")
        self.assertGreater(datetime.datetime.fromisoformat(f"{day} {time}"),
                           datetime.datetime.fromisoformat(loss[1]))
        self.assertEqual(self.login("us-east-1")("LRANGE", "jobs", 0, -1).items, (b"kept",))
        self.assertIn("queues by force", self.shell("meridian events"))

        # No copy survives, and one region stays away.
        self.assertRegex(self.shell("meridian backup saved --region us-east"),
                         r"home queues: 1 keys as of .*, at entry \d+")
        self.kill("us-east")
        self.kill("eu-west")
        shutil.rmtree(self.folder / "home/data/us-east-1")
        self.start_region("us-east")
        self.assertIn("--home queues", self.shell("meridian restore saved", 1))
        self.shell("meridian region undrain us-east --force")
        self.shell("meridian home promote queues us-east --force --yes")
        self.shell("meridian restore saved --home queues")
        self.login("us-east-1")("RPUSH", "jobs", "since")
        self.start_region("eu-west")
        self.await_voters()
        self.assertEqual(self.login("eu-west-1")("LRANGE", "jobs", 0, -1).items,
                         (b"kept", b"since"))


if __name__ == "__main__":
    unittest.main()
