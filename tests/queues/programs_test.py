"""Job queues of other makers run against a home, and against redis-server as the control.

Each program in programs/ takes a URL for its producer and one for its workers. It starts the
workers itself, and prints the name of each check that has passed.

    tests/run tests/queues/programs_test.py QuickTest
"""

import contextlib
import os
import signal
import subprocess
import unittest
from pathlib import Path

from tests.harness.home_case import HomeCase

FOLDER = Path(__file__).resolve().parent / "programs"
CONTROL_PORT = 7400
PATIENCE_SECONDS = 500
# Another Python on PATH would not find Debian's packages.
PYTHON = ("/usr/bin/python3", "-B")
PROGRAMS = {
    "Sidekiq": ("ruby", FOLDER / "sidekiq_life.rb"),
    "BullMQ": ("node", FOLDER / "bullmq_life.mjs"),
    "Celery": (*PYTHON, FOLDER / "celery_life.py"),
    "RQ": (*PYTHON, FOLDER / "rq_life.py"),
    "Laravel": ("php", FOLDER / "laravel_life.php"),
    "Messenger": ("php", FOLDER / "messenger_life.php"),
    "Channels": (*PYTHON, FOLDER / "channels_life.py"),
}
BACKLOGS = {
    "BullMQ's backlogs": ("node", FOLDER / "bullmq_backlog.mjs"),
    "Laravel's backlog": ("php", FOLDER / "laravel_backlog.php"),
}


def kill_group(process):
    with contextlib.suppress(ProcessLookupError):
        os.killpg(process.pid, signal.SIGKILL)
    process.wait()


class ProgramsTest(HomeCase):
    def launch(self, name, server, urls):
        """Returns a function that waits for the program's success, and returns its checks."""
        folder = self.folder / f"{name}-{server}"
        folder.mkdir()
        program = (PROGRAMS | BACKLOGS)[name]
        with (folder / "checks").open("w") as checks, (folder / "log").open("w") as log:
            process = subprocess.Popen([*program, *urls], cwd=folder, stdout=checks,
                                       stderr=log, stdin=subprocess.DEVNULL, start_new_session=True)
        self.addCleanup(kill_group, process)

        def result():
            with contextlib.suppress(subprocess.TimeoutExpired):
                process.wait(PATIENCE_SECONDS)
            passed = (folder / "checks").read_text()
            if process.returncode != 0:
                self.fail(f"{name} on {server} has passed only:\n{passed}\n"
                          f"{(folder / 'log').read_text()[-4000:]}{self.box.logs()}")
            return passed.splitlines()

        return result

    def run_all(self, names, producer, worker):
        """The programs run at once and share database 0, as the parts of one application do."""
        self.redis(CONTROL_PORT)
        control = [f"redis://127.0.0.1:{CONTROL_PORT}"] * 2
        home = [self.url_of(producer), self.url_of(worker)]
        runs = {name: (self.launch(name, "Redis", control), self.launch(name, "Meridian", home))
                for name in names}
        for name, (on_redis, on_meridian) in runs.items():
            with self.subTest(name):
                expected = on_redis()
                self.assertTrue(expected)
                self.assertEqual(on_meridian(), expected)
                print(f"{name}: {len(expected)} checks have passed on both", flush=True)


class QuickTest(ProgramsTest):
    def test_workers_in_another_region(self):
        self.start_home([3, 1], options="--wan-delay-ms 5")
        self.run_all(["Sidekiq", "BullMQ", "Celery"], producer="us-east-2", worker="eu-west-1")


class NightlyTest(ProgramsTest):
    def test_producers_and_workers_far_from_the_home_and_from_each_other(self):
        self.start_home([3, 1, 1])
        self.run_all(PROGRAMS, producer="eu-west-1", worker="ap-south-1")

    def test_backlogs(self):
        self.box.environment["MERIDIAN_MEMORY"] = "1G"
        self.start_home([1])
        self.run_all(BACKLOGS, producer="us-east-1", worker="us-east-1")


if __name__ == "__main__":
    unittest.main()
