"""A region whose clock is an hour ahead, and one that is cut off and then dies.

    tests/run tests/process/figures_test.py
"""

import glob
import json
import re
import unittest

from tests.harness.checks import eventually
from tests.harness.home_case import JOBS, HomeCase
from tests.harness.web import fetch

ASK = "/ready/region?cut_off=fail"
QUEUES = ("queues: {id: 2, replicas: {us-east: 1, eu-west: 1, ap-south: 1}, home: ap-south, "
          "survives: node}")


class FiguresTest(HomeCase):
    def page(self, process, path):
        return fetch(self.processes[process].http_port, path)

    def home(self):
        return json.loads(self.shell("meridian home status --json", None))["queues"]

    def test_a_region_that_is_an_hour_ahead_is_named_and_not_safe(self):
        self.start_system([1, 1, 1])
        self.assertIn("the 6 clocks that were read differ by", self.shell("meridian status"))
        library = glob.glob("/usr/lib/*/faketime/libfaketimeMT.so.1")[0]
        self.shell("meridian dev kill ap-south-1 && meridian dev kill ap-south-gw-1")
        self.shell(f"LD_PRELOAD={library} FAKETIME=+1h FAKETIME_DONT_FAKE_MONOTONIC=1 "
                   "meridian dev up")

        finding = r"The clocks of ap-south are at least 3\d\d\d\.\d s ahead of the others"
        self.assertRegex(self.shell("meridian status"), finding)
        self.assertRegex(self.shell("meridian region undrain ap-south", 1), finding)
        self.assertRegex(self.shell("meridian region check eu-west --wait 60"), finding)
        lead = r'clock_ahead_seconds\{origin="ap-south"\} 3\d\d\d'
        eventually(lambda: re.search(lead, self.page("us-east-gw-1", "/metrics")[1]))
        self.assertIn("between ap-south and us-east are wrong", self.shell("meridian lag"))
        self.assertEqual(self.page("ap-south-1", "/ready/region")[0], 200)

    def test_a_cut_off_region_learns_so_and_its_loss_is_a_lower_bound(self):
        self.start_system([1, 1, 1], [QUEUES], [JOBS])
        eventually(lambda: all(one["voter"] for one in self.home()["regions"].values()))
        self.assertFalse(self.home()["index_is_lower_bound"])
        eventually(lambda: "complete_until_ms" in
                   json.loads(self.page("us-east-gw-1", "/status")[1])["lag"][1])
        self.shell("meridian dev cut ap-south us-east && meridian dev cut ap-south eu-west")
        self.client("ap-south-1", 1).many([["SET", key, 1] for key in range(100)])
        eventually(lambda: "is cut off" in self.page("ap-south-1", ASK)[1])
        self.assertEqual(self.page("ap-south-1", ASK + "&max_lag=5")[0], 503)
        self.assertEqual(self.page("ap-south-1", "/ready/region")[0], 200)
        self.assertEqual(self.page("us-east-1", ASK)[0], 200)
        self.assertIn("is cut off", self.shell("meridian region status", 1))

        self.shell("meridian dev kill ap-south-1 && meridian dev kill ap-south-gw-1")
        self.assertIn("any number of later writes", self.shell("meridian region check ap-south", 1))
        report = json.loads(self.shell("meridian region check ap-south --json", 1))
        self.assertTrue(report["missing_is_lower_bound"])
        self.assertEqual(report["missing_at_least"]["us-east"], 0)
        self.assertTrue(self.home()["index_is_lower_bound"])
        self.assertRegex(self.shell("meridian home status", 1),
                         r"(?s)or later.*ap-south +silent +was complete")


if __name__ == "__main__":
    unittest.main()
