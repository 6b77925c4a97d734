"""Tests credential rotation, unauthenticated connections and host names on real processes."""

import contextlib
import http.client
import json
import re
import select
import socket
import ssl
import threading
import unittest
from concurrent.futures import ThreadPoolExecutor

from tests.harness.case import SandboxTest
from tests.harness.checks import eventually
from tests.harness.programs import raise_file_limit
from tests.harness.resp import plain

CREDENTIALS = "home/credentials/admin.keys"


class EncryptedTest(SandboxTest):
    def issue_token(self) -> str:
        return self.shell("meridian credentials token web --role write 2>/dev/null").strip()

    def request(
        self, port: int, path: str, body: dict | None = None, session: str = ""
    ) -> tuple[dict, str]:
        """Returns the last JSON line and the session of a GET or PUT, which must succeed."""
        trust = ssl.create_default_context(cafile=self.folder / CREDENTIALS)
        headers = {"Authorization": f"Bearer {self.token}"}
        if session:
            headers["X-Meridian-Session"] = session
        link = http.client.HTTPSConnection("127.0.0.1", port, context=trust)
        with contextlib.closing(link):
            link.request("PUT" if body else "GET", path, body and json.dumps(body), headers)
            reply = link.getresponse()
            text = reply.read()
        if reply.status != 200:
            raise OSError(f"{path}: {reply.status} {text!r}")
        return json.loads(text.splitlines()[-1]), reply.getheader("X-Meridian-Session", "")

    def write_until(self, stop: threading.Event, node: int) -> int:
        redis = self.connect(7130 + node, CREDENTIALS)
        rounds = 0
        while not stop.wait(0.02):
            rounds += 1
            for level in ("local_quorum", "global_quorum"):
                path = f"/ns/sessions/kv/{node}-{rounds}?Consistency={level}"
                self.request(7100 + node, path, {"value": "x"})
            redis("AUTH", self.token)
            self.assertEqual(redis("INCR", f"count-{node}"), rounds)
        return rounds

    def test_rotation_fails_no_request_and_keeps_what_clients_hold(self) -> None:
        self.sandbox(regions=2, nodes=3, options="--encrypted")
        self.token = self.issue_token()
        eventually(lambda: self.request(7101, "/kv/up?Consistency=global_quorum", {"value": "x"}))
        written, session = self.request(7101, "/kv/cart", {"value": "milk"}, "new")
        cursor = self.request(7101, "/ns/cache/changes?after=now")[0]["next"]
        stop = threading.Event()
        with ThreadPoolExecutor(3) as pool:
            writers = [pool.submit(self.write_until, stop, node) for node in (1, 2, 3)]
            try:
                for _ in range(3):
                    self.shell("meridian credentials rotate")
                    self.token = self.issue_token()
                    eventually(lambda: succeeds(self, "meridian credentials status"))
                    self.shell("meridian get cart")
            finally:
                stop.set()
        for writer in writers:
            self.assertGreater(writer.result(), 0)
        self.assertEqual(self.request(7201, "/kv/cart", None, session)[0]["value"], "milk")
        self.request(7201, "/kv/cart", {"value": "tea", "context": written["context"]})
        self.assertEqual(self.request(7201, "/kv/cart")[0]["value"], "tea")
        (self.folder / "cursor").write_text(cursor)
        self.assertIn("count-1", self.shell("meridian changes -n cache --cursor cursor"))

    def test_one_rotation_ends_all_that_a_leaked_file_can_sign(self) -> None:
        self.sandbox(options="--encrypted")
        self.token = self.issue_token()
        old = eventually(lambda: self.request(7101, "/kv/cart", {"value": "milk"}))[0]["context"]
        leaked = (self.folder / "home/credentials/us-east-1.keys").read_text()
        for said in ("rotate --leaked` again", "rotate --leaked` again", "Restart the gateways"):
            self.says("meridian credentials rotate --leaked", 0, said)
            eventually(lambda: succeeds(self, "meridian credentials status"))
        present = (self.folder / "home/credentials/us-east-1.keys").read_text()
        secrets = re.findall(r"SECRET-----\n(.*?)-----END", leaked, re.DOTALL)
        self.assertEqual([one in present for one in secrets], [False, False])
        self.says(f"meridian put cart tea --context {old}", 2, "context")
        self.token = self.issue_token()
        fresh = self.request(7101, "/kv/cart")[0]["context"]
        self.request(7101, "/kv/cart", {"value": "tea", "context": fresh})
        self.assertEqual(self.request(7101, "/kv/cart")[0]["value"], "tea")

    def test_a_client_that_ends_its_sending_without_notice_gets_all_replies(self) -> None:
        self.sandbox(options="--encrypted")
        token = self.issue_token()
        redis = self.connect(7131, CREDENTIALS)
        redis("AUTH", token)
        eventually(lambda: redis("SET", "up", "x"))
        redis.send(*(("SET", f"key-{at}", "v" * 1000) for at in range(100)), ("GET", "up"))
        # The socket's own shutdown would also give up its TLS session.
        socket.socket.shutdown(redis.link, socket.SHUT_WR)
        self.assertEqual([plain(redis.read()) for _ in range(101)], ["OK"] * 100 + ["x"])

    def test_every_port_closes_silent_connections_and_keeps_serving(self) -> None:
        raise_file_limit()
        self.sandbox(regions=2, options="--encrypted")
        self.token = self.issue_token()
        silent = select.poll()
        counts = {7101: 50, 7131: 50, 7111: 600, 7121: 600, 7127: 100}
        for port, count in counts.items():
            for _ in range(count):
                link = self.enterContext(socket.create_connection(("127.0.0.1", port)))
                silent.register(link, select.POLLRDHUP)
        self.shell("meridian put cart milk --region us-east")
        self.request(7101, "/kv/cart")
        redis = self.connect(7131, CREDENTIALS)
        redis("AUTH", self.token)
        eventually(lambda: self.request(7201, "/kv/cart"))
        eventually(lambda: len(silent.poll(0)) == sum(counts.values()))
        self.assertEqual(redis("INCR", "count"), 1)
        logs = "".join(path.read_text() for path in self.folder.glob("home/logs/*.log"))
        for port in ("ring:", "client:", "wan connection"):
            self.assertRegex(logs, f"{port} .*too many unauthenticated connections")


class HostNamesTest(SandboxTest):
    HOSTS = "127.0.0.1 localhost four.test both.test\n::1 six.test both.test\n"
    TOPOLOGY = """system: test
epoch: 1
partitions: 16
regions:
  east:
    id: 1
    nodes:
      e1: {id: 1, rack: a, host: both.test, http: 7101, ring: 7111, client: 7121, redis: 7131}
      e2: {id: 2, rack: b, host: six.test, http: 7102, ring: 7112, client: 7122, redis: 7132}
    gateways:
      eg: {id: 1, host: four.test, http: 7109, ring: 7119, wan: {host: six.test, port: 7129}}
  west:
    id: 2
    nodes:
      w1: {id: 1, rack: a, host: both.test, listen: 0.0.0.0, http: 7201, ring: 7211, client: 7221}
    gateways:
      wg: {id: 1, host: both.test, listen: 127.0.0.1, http: 7209, ring: 7219, wan: 7229}
placements:
  all: {id: 1, replicas: {east: 2, west: 1}}
namespaces:
  default: {id: 1, placement: all, policy: lww, merge: loose}
"""
    # It runs a command with a hosts file that no other process sees.
    NAMED = "unshare -rm sh -c 'mount --bind hosts /etc/hosts && exec \"$@\"' -"

    def test_names_work_with_either_family_and_a_silent_first_address(self) -> None:
        (self.folder / "hosts").write_text(self.HOSTS)
        (self.folder / "topology.yaml").write_text(self.TOPOLOGY)
        if not succeeds(self, f"{self.NAMED} true"):
            self.skipTest("mount namespaces are not allowed")
        # A listener with a full backlog neither accepts nor refuses.
        for port in (7201, 7211, 7221, 7209, 7219, 7229):
            address = ("::1", port)
            self.enterContext(socket.create_server(address, family=socket.AF_INET6, backlog=0))
            self.enterContext(socket.create_connection(address))
        self.shell("meridian credentials init --topology topology.yaml")
        for name in ("e1", "e2", "eg", "w1", "wg"):
            program = "meridian-gateway" if name.endswith("g") else f"meridiand --data {name}"
            self.start(
                f"{self.NAMED} {program} --topology topology.yaml --name {name} "
                f"--credentials credentials/{name}.keys",
                f"{name}.log",
            )
        cli = f"{self.NAMED} meridian --topology topology.yaml --credentials credentials/admin.keys"
        for here, there in (("east", "west"), ("west", "east")):
            for words in (f"put {here} x --region {here}", f"get {here} --region {there}"):
                eventually(lambda words=words: succeeds(self, f"{cli} {words}"))
        token = self.shell("meridian credentials token web").strip()
        survey = self.shell(
            f"{self.NAMED} curl -sS --noproxy '*' --cacert credentials/web.keys "
            f"-H 'Authorization: Bearer {token}' https://six.test:7102/system"
        )
        processes = json.loads(survey)["processes"]
        self.assertEqual([each.get("silent") for each in processes], [None] * 5)
        for host in ("127.0.0.1", "::1"):
            socket.create_connection((host, 7131)).close()


def succeeds(test: SandboxTest, line: str) -> bool:
    return test.shell(f"{line} >/dev/null 2>&1; echo $?") == "0\n"


if __name__ == "__main__":
    unittest.main()
