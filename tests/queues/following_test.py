"""With the settings of docs/discovery.md, libraries leave their region when it fails, and return.

They write to a home in that region, so each time includes the home's failover. scripts/nightly runs
this, because it takes minutes and judges by the clock.

    tests/run tests/queues/following_test.py
"""

import contextlib
import os
import signal
import subprocess
import time
import unittest

from tests.discovery.conversations import master_port
from tests.harness import ROOT
from tests.harness.checks import PATIENCE_SECONDS, eventually, poll
from tests.harness.home_case import JOBS, HomeCase
from tests.harness.pages import PageTest, blocks, examples
from tests.harness.sandbox import all_follow
from tests.queues.programs_test import FOLDER, PYTHON, kill_group

PAGE = "docs/discovery.md"
OWN, NEXT = "eu-west", "ap-south"
FOLLOWS_WITHIN_SECONDS = 15
CALM_SECONDS = 10
LIBRARIES = {
    "redis-py": (PYTHON, "py", blocks(PAGE, "python")[0]),
    "ioredis": (["node"], "mjs", blocks(PAGE, "js")[0]),
    "node-redis": (["node"], "mjs", blocks(PAGE, "js")[1]),
    "Sidekiq": (["ruby"], "rb", blocks(PAGE, "ruby")[0]),
}


class FollowingTest(HomeCase):
    has_sentinels = True

    def launch(self, name):
        """Returns the program's output, in which each line has the nodes of one write."""
        interpreter, ending, text = LIBRARIES[name]
        settings = self.folder / f"{name}.{ending}"
        settings.write_text(text)
        output = self.folder / f"{name}.out"
        with output.open("w") as out, (self.box.home / f"logs/{name}.log").open("w") as log:
            self.addCleanup(kill_group, subprocess.Popen(
                [*interpreter, FOLDER / f"following.{ending}", settings], stdout=out, stderr=log,
                stdin=subprocess.DEVNULL, start_new_session=True))
        return self.enterContext(output.open())

    def new_nodes(self):
        return {name: set(output.read().split()) for name, output in self.outputs.items()}

    def await_clients_in(self, region, event, seconds=PATIENCE_SECONDS):
        began, times = time.monotonic(), {}

        def have_arrived():
            for name, nodes in self.new_nodes().items():
                if nodes == {f"{region}-1"}:
                    times.setdefault(name, round(time.monotonic() - began, 1))
            return len(times) == len(self.outputs)

        self.assertTrue(poll(have_arrived, seconds), f"{event}: only {times}{self.box.logs(15)}")
        print(f"{event}: seconds until a write in {region}: {times}", flush=True)

    def require_clients_stay_in(self, region):
        time.sleep(CALM_SECONDS)  # The other connections of a pool move meanwhile.
        self.new_nodes()
        time.sleep(CALM_SECONDS)
        self.assertEqual(self.new_nodes(), {name: {f"{region}-1"} for name in self.outputs},
                         self.box.logs(15))

    def signal_region(self, number):
        for pid in self.box.pids(f"{OWN}-*").values():
            os.kill(pid, number)

    @contextlib.contextmanager
    def killed(self):
        self.signal_region(signal.SIGKILL)
        yield
        self.shell("meridian dev up")

    @contextlib.contextmanager
    def drained(self):
        drain = self.start(f"meridian region drain {OWN}", "drain.log")
        yield
        self.assertEqual(drain.wait(PATIENCE_SECONDS), 0)
        self.shell(f"meridian region undrain {OWN} --wait 60")

    @contextlib.contextmanager
    def frozen(self):
        self.signal_region(signal.SIGSTOP)
        try:
            yield
        finally:
            self.signal_region(signal.SIGCONT)
        # It must not call clients back with what it knew before.
        time.sleep(1)
        self.assertIn(master_port(self.connect(7241), OWN), (None, 7331))

    def bring_home_back(self):
        eventually(lambda: self.box.try_run("home", "move", "queues", OWN).returncode == 0, pause=1)
        eventually(lambda: all_follow(self.box.home_status("queues")), pause=1)

    def test_libraries_leave_a_killed_a_drained_and_a_frozen_region_and_return(self):
        home = (f"queues: {{id: 2, replicas: {{us-east: 1, {OWN}: 3, {NEXT}: 1}}, home: {OWN}, "
                "survives: region}")
        self.start_system([1, 3, 1], [home], [JOBS])
        (self.folder / "node_modules").symlink_to(ROOT / "tests/redis/node_modules")
        self.bring_home_back()
        self.outputs = {name: self.launch(name) for name in LIBRARIES}
        self.await_clients_in(OWN, "started")
        self.require_clients_stay_in(OWN)
        for name in self.outputs:
            self.assertEqual(set((self.folder / f"{name}.out").read_text().split()), {f"{OWN}-1"})
        for fault in self.killed, self.drained, self.frozen:
            with fault():
                self.await_clients_in(NEXT, fault.__name__, FOLLOWS_WITHIN_SECONDS)
                self.require_clients_stay_in(NEXT)
            self.await_clients_in(OWN, f"no longer {fault.__name__}")
            self.bring_home_back()
            self.require_clients_stay_in(OWN)


class ExampleTest(PageTest):
    def test_the_commands_print_what_the_page_shows(self):
        self.addCleanup(self.box.try_run, "dev", "down")
        (self.folder / "config").symlink_to(ROOT / "config")
        for step in examples(PAGE):
            self.follow(*step)


if __name__ == "__main__":
    unittest.main()
