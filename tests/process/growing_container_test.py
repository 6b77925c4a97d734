"""Follows the runbook that grows the one-node container, while a client writes to it.

It needs root, and an archive of scripts/image in MERIDIAN_IMAGE_ARCHIVE. scripts/nightly runs it.
"""

import signal
import threading
import unittest
from concurrent.futures import ThreadPoolExecutor

from tests.containers.docker import Docker
from tests.containers.engine import ContainerTest
from tests.harness.pages import blocks, examples, follow_runbook

PASSWORD = "chosen-word"
PAUSE_SECONDS = 0.1
FIRST_CONTAINER = ("docker run --detach --name meridian --volume meridian:/var/lib/meridian "
                   "--env MERIDIAN_PASSWORD --env MERIDIAN_REDIS_TLS meridian")


class GrowingTest(ContainerTest):
    def test_one_node_becomes_three_and_gets_a_second_region(self) -> None:
        self.docker = Docker(self, {"MERIDIAN_PASSWORD": PASSWORD,
                                    "MERIDIAN_REDIS_TLS": "optional"})
        self.start_first_container()
        self.follow("docker exec meridian meridian put greeting hello")
        for file, language in ("topology.yaml", "yaml"), ("start.sh", "sh"):
            [text] = blocks("docs/runbooks/grow-from-one-container.md", language)
            (self.folder / file).write_text(text)
        stop = threading.Event()
        with ThreadPoolExecutor(1) as pool:
            counting = pool.submit(self.count_until, stop)
            try:
                for step in examples("docs/runbooks/grow-from-one-container.md"):
                    self.follow(*step)
            finally:
                stop.set()
        count = counting.result()
        self.follow("docker exec meridian meridian get greeting --region west", "hello")

        self.docker.containers["meridian"].stop(signal.SIGKILL)
        self.assertEqual(self.connect("local-2", password=PASSWORD)("INCR", "count"), count + 1)
        self.start_first_container()
        self.follow("docker exec meridian meridian status", "local-1 local up yes")
        self.follow("docker exec meridian meridian home move queues west")
        self.assertEqual(self.connect("west-1", password=PASSWORD)("INCR", "count"), count + 2)

    def follow(self, command: str, pattern: str = "") -> None:
        follow_runbook(self.docker.shell, command, pattern)

    def start_first_container(self) -> None:
        self.follow(FIRST_CONTAINER)
        self.docker.containers["meridian"].await_health()

    def count_until(self, stop: threading.Event) -> int:
        client, count = self.connect("meridian", password=PASSWORD), 0
        while not stop.wait(PAUSE_SECONDS):
            count += 1
            self.assertEqual(client("INCR", "count"), count)
        return count


if __name__ == "__main__":
    unittest.main()
