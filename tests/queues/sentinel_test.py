"""Clients that know only Sentinel change node and region, and a drain names and ends the others.

    tests/run tests/queues/sentinel_test.py
"""

import concurrent.futures
import contextlib
import http.client
import json
import select
import socket
import ssl
import subprocess
import threading
import unittest

from tests.harness.checks import eventually
from tests.harness.home_case import JOBS, HomeCase
from tests.queues.programs_test import FOLDER, PYTHON, kill_group

AUTHORITY = "home/credentials/admin.keys"
LIBRARIES = {
    "ioredis": ("node", FOLDER / "sentinel_ioredis.mjs"),
    "redis-py": (*PYTHON, FOLDER / "sentinel_redis_py.py"),
    "sidekiq": ("ruby", FOLDER / "sentinel_sidekiq.rb"),
}


class SentinelTest(HomeCase):
    has_sentinels = True

    def sentinel(self, node, **options):
        return self.connect(self.processes[node].sentinel_port, **options)

    def launch(self, name, sentinels):
        ports = [str(self.processes[node].sentinel_port) for node in sentinels]
        with (self.folder / f"{name}.log").open("w") as log:
            process = self.enterContext(subprocess.Popen(
                [*LIBRARIES[name], *ports], stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                stderr=log, text=True, bufsize=1, start_new_session=True))
        self.addCleanup(kill_group, process)
        return process

    def work(self):
        """Has each library do a job, and returns the nodes that they are then connected to."""
        self.jobs += 1
        nodes = set()
        for process in self.libraries.values():
            print(self.jobs, file=process.stdin)
        for name, process in self.libraries.items():
            has_ended = select.select([process.stdout], [], [], 90)[0]
            node = process.stdout.readline().strip() if has_ended else ""
            if not node:
                self.fail(f"{name}: {(self.folder / f'{name}.log').read_text()}{self.box.logs()}")
            nodes.add(node)
        return nodes

    def await_clients_in(self, *regions):
        eventually(lambda: all(node.startswith(regions) for node in self.work()))

    def master_of(self, sentinel):
        """It raises an error while the sentinel would hang up for want of a master."""
        sentinel("SENTINEL", "ckquorum", "mymaster")
        port = sentinel("SENTINEL", "get-master-addr-by-name", "mymaster")
        names = {b"%d" % one.redis_port: one.name for one in self.processes.values()}
        return names[port.items[1]]

    def test_libraries_leave_a_dead_node_and_a_drained_a_cut_off_and_a_dead_region(self):
        home = ("queues: {id: 2, replicas: {us-east: 3, eu-west: 1, ap-south: 1}, home: eu-west, "
                "survives: region}")
        self.start_system([3, 1, 1], [home], [JOBS], "--wan-delay-ms 5")
        eventually(lambda: json.loads(self.shell("meridian home status --json", None))
                   ["queues"]["serves"])
        sentinels = ["us-east-1", "us-east-2", "eu-west-1", "ap-south-1"]
        for node in sentinels:
            sentinel = self.sentinel(node)
            eventually(lambda: self.master_of(sentinel) == "us-east-1")  # noqa: B023
        plain = socket.create_connection(("127.0.0.1", self.processes["us-east-2"].redis_port),
                                         source_address=("127.0.0.2", 0))
        self.enterContext(plain)
        self.jobs = 0
        self.libraries = {name: self.launch(name, sentinels) for name in LIBRARIES}
        self.assertEqual(self.work(), {"us-east-1"})
        first = self.sentinel("us-east-1")
        eventually(lambda: len(first.text("SENTINEL REPLICAS mymaster")) == 2)
        reader = subprocess.run(["node", FOLDER / "replica_ioredis.mjs", "7141"], timeout=90,
                                check=True, capture_output=True, text=True)
        self.assertIn(reader.stdout, ("us-east-2 1\n", "us-east-3 1\n"))

        self.shell("meridian dev kill us-east-1")
        self.await_clients_in("us-east")

        self.shell("meridian region drain us-east")
        self.await_clients_in("eu-west")
        plain.sendall(b"PING\r\n")
        self.assertEqual(plain.recv(100), b"+PONG\r\n")

        # Some of its clients have never asked the node that now has to send them away.
        self.shell("meridian dev cut eu-west us-east && meridian dev cut eu-west ap-south")
        self.await_clients_in("ap-south")
        self.shell("meridian dev heal eu-west us-east && meridian dev heal eu-west ap-south")

        self.shell("meridian dev kill ap-south-1 && meridian dev kill ap-south-gw-1")
        self.await_clients_in("eu-west")
        for name in LIBRARIES:
            self.assertEqual(self.client("eu-west-1")("SCARD", f"done:{name}"), self.jobs)

    def login(self, node, token, at_sentinel=False):
        client = (self.sentinel if at_sentinel else self.client)(node, authority=AUTHORITY)
        client("AUTH", token)
        return client

    def fetch(self, method, path, token, body=None):
        context = ssl.create_default_context(cafile=self.folder / AUTHORITY)
        link = http.client.HTTPSConnection("127.0.0.1", self.processes["us-east-1"].http_port,
                                           context=context)
        with contextlib.closing(link):
            link.request(method, path, body, {"Authorization": f"Bearer {token}"} if token else {})
            reply = link.getresponse()
            return reply.status, reply.read().decode()

    def test_a_drain_names_its_writers_and_disconnects_them(self):
        self.start_system([1, 1], options="--wan-delay-ms 5 --encrypted")
        token = self.shell("meridian credentials token app --role write 2>/dev/null").strip()
        reader = self.shell("meridian credentials token looker --role read 2>/dev/null").strip()
        with self.assertRaisesRegex(OSError, "NOAUTH"):
            self.master_of(self.sentinel("us-east-1", authority=AUTHORITY))
        self.assertEqual(self.fetch("POST", "/region/disconnect", token)[0], 403)
        self.assertEqual(self.fetch("GET", "/region/writers", None)[0], 401)
        self.assertEqual(self.fetch("GET", "/ready/redis?sent=127.0.0.1&proof=1", None)[0], 400)
        listener = self.login("us-east-1", reader, at_sentinel=True)
        listener("SUBSCRIBE", "+switch-master")
        writer = self.login("us-east-1", token)
        writer.many([("CLIENT", "SETNAME", "billing"), ("SELECT", 1)])
        is_over = threading.Event()

        def put():
            return self.fetch("PUT", "/ns/cache/kv/a", token, '{"value": "1"}')

        def put_natively():
            return self.shell("meridian put b 1 -n cache -r us-east --timeout-ms 1000", None)

        def repeat(write):
            while not is_over.wait(0.1):
                write()

        pool = self.enterContext(concurrent.futures.ThreadPoolExecutor(3))
        self.addCleanup(is_over.set)
        over_redis, *others = [pool.submit(repeat, write)
                               for write in (lambda: writer("INCR", "n"), put, put_natively)]
        drain = self.start("meridian region drain us-east", "drain.log")
        for line in ("over Redis at us-east-1, name billing, user app",
                     "over HTTP at us-east-1, user app", "over native at us-east-1"):
            eventually(lambda: line in (self.folder / "drain.log").read_text())  # noqa: B023
        self.assertIsNone(drain.poll())
        self.assertFalse(over_redis.done())
        # The names of a region that was slow to start may have moved before.
        switches = iter(lambda: listener.read().items[2], None)
        self.assertIn(b"mymaster 127.0.0.1 7131 127.0.0.1 7231", switches)

        self.assertIn("1 of 1 nodes have sent their clients away",
                      self.shell("meridian region drain us-east --disconnect"))
        self.assertEqual(drain.wait(90), 0)
        self.assertIsNotNone(over_redis.exception(90))
        self.assertEqual([one.done() for one in others], [False, False])
        is_over.set()
        with self.assertRaisesRegex(OSError, "READONLY"):
            self.login("us-east-1", token).many([("SELECT", 1), ("INCR", "n")])
        self.assertEqual(put()[0], 503)
        self.assertEqual(self.fetch("GET", "/ns/cache/kv/a", token)[0], 200)
        self.assertIn("its clients were sent away", put_natively())
        sentinel = self.login("us-east-1", reader, at_sentinel=True)
        self.assertEqual(self.master_of(sentinel), "eu-west-1")

        self.shell("meridian region undrain us-east --wait 60")
        eventually(lambda: self.master_of(sentinel) == "us-east-1")
        self.assertEqual(put()[0], 200)


if __name__ == "__main__":
    unittest.main()
