"""Revocation and the audit log, with real processes."""

import http.client
import json
import ssl
import threading
import time
import unittest

from tests.harness.case import SandboxTest
from tests.harness.checks import eventually

ADMIN = "home/credentials/admin.keys"
WEB = "home/credentials/web.keys"


class AccessTest(SandboxTest):
    def token(self, name, role="write"):
        return self.shell(f"meridian credentials token {name} --role {role} 2>/dev/null").strip()

    def https(self, port):
        context = ssl.create_default_context(cafile=self.folder / ADMIN)
        link = http.client.HTTPSConnection("127.0.0.1", port, context=context, timeout=70)
        self.addCleanup(link.close)
        return link

    def ask(self, link, token, path="/status", method="GET", body=None):
        link.request(method, path, body, {"Authorization": f"Bearer {token}"})
        reply = link.getresponse()
        return reply.status, reply.read().decode()

    def login(self, port, token):
        client = self.connect(port, ADMIN)
        client("AUTH", token)
        return client

    def events(self, options=""):
        return json.loads(self.shell(f"meridian events --json {options}"))["events"]

    def test_one_token_is_revoked_everywhere_and_for_good(self):
        self.sandbox(regions=2, nodes=3, options="--encrypted")
        good = self.token("web")
        leaked = self.token("web")
        kept_open, poll = self.https(7201), self.https(7202)
        self.assertEqual(self.ask(kept_open, leaked)[0], 200)
        feed = "/ns/cache/changes?after="
        cursor = json.loads(self.ask(poll, leaked, feed + "now")[1].splitlines()[-1])["next"]
        poll.request("GET", f"{feed}{cursor}&wait=50", None, {"Authorization": f"Bearer {leaked}"})
        redis, subscriber = self.login(7231, leaked), self.login(7232, leaked)
        subscriber("SUBSCRIBE", "news")
        bystander = self.login(7231, good)
        self.shell("meridian dev kill us-east-1")

        statuses, done = [], threading.Event()
        self.addCleanup(done.set)

        def load(link):
            while not done.wait(0.02):
                path = f"/kv/{len(statuses)}"
                statuses.append(self.ask(link, good, path, "PUT", '{"value": "v"}')[0])

        writer = threading.Thread(target=load, args=(self.https(7203),))
        writer.start()
        said = self.shell(f"meridian credentials revoke {WEB}", 1)
        done.set()
        writer.join()
        self.assertEqual(set(statuses), {200})
        self.assertIn("at 7 of 8 processes", said)
        self.assertIn("us-east-1 has not confirmed", said)

        self.assertIn("was revoked", self.ask(kept_open, leaked)[1])
        self.assertRaisesRegex(OSError, "NOAUTH", redis, "GET", "k")
        self.assertRaisesRegex(OSError, "WRONGPASS", redis, "AUTH", leaked)
        self.assertRaises((ConnectionError, ssl.SSLError), subscriber.read)
        bystander("SET", "k", "written after the revocation")
        self.assertEqual(poll.getresponse().status, 401)
        self.assertRaises((ConnectionError, ssl.SSLError), redis.read)

        self.shell("meridian dev down && meridian dev up")
        for port in (7101, 7102, 7107, 7201, 7207):
            eventually(lambda: self.ask(self.https(port), leaked)[0] == 401)
            self.assertEqual(self.ask(self.https(port), good)[0], 200)
        self.assertIn("at 8 of 8", self.shell(f"meridian credentials revoke {leaked}"))
        self.shell("meridian credentials rotate")
        for command in ("get 0", "put 0 v", "status", "audit us-east-1"):
            self.assertIn("revoked", self.shell(f"meridian --credentials {WEB} {command}", None))
        self.token("narrow", "read --namespace default")
        narrow = "meridian --credentials home/credentials/narrow.keys"
        self.assertNotIn("denied", self.shell(f"{narrow} get absent", 1))
        eventually(lambda: sum(one["action"] == "credentials reload" for one in self.events()) == 8)

    def test_a_process_without_state_holds_tokens_until_it_knows_the_revocations(self):
        self.sandbox(regions=2, options="--encrypted")
        leaked, good = self.token("web", "admin"), self.token("ops", "admin")
        self.assertIn("at 4 of 4", self.shell(f"meridian credentials revoke {WEB}"))
        for name in ("us-east-1", "us-east-gw-1", "eu-west-gw-1"):
            self.shell(f"meridian dev kill {name}")
        for name, port, line in (("us-east-gw-1", 7107, "meridian-gateway"),
                                 ("us-east-1", 7101, "meridiand --data empty")):
            self.start(f"{line} --topology topology.yaml --name {name} "
                       f"--credentials home/credentials/{name}.keys", f"{name}.log")
            eventually(lambda port=port: self.ask(self.https(port), "", "/health")[0] == 200)
            self.assertEqual(self.ask(self.https(port), leaked, "/events")[0], 503)
            eventually(lambda port=port: self.ask(self.https(port), good)[0] == 200)
        for path, method in (("/kv/cart", "PUT"), ("/hot", "GET"), ("/events", "GET")):
            status, body = self.ask(self.https(7101), leaked, path, method,
                                    '{"value": "milk"}' if method == "PUT" else None)
            self.assertEqual((status, "which tokens are revoked" in body), (503, True), body)
        self.assertRaisesRegex(OSError, "LOADING", self.login, 7131, leaked)

        self.shell("meridian dev restart eu-west-gw-1")
        answers = set()
        for port in (7101, 7107):
            eventually(lambda port=port: answers.add(
                status := self.ask(self.https(port), leaked, "/events")[0]) or status == 401)
            eventually(lambda port=port: self.ask(self.https(port), good, "/events")[0] == 200)
        self.assertLessEqual(answers, {401, 503})

    def test_actions_are_logged_with_who_what_and_when(self):
        began = time.time()
        self.sandbox(regions=2, options="--encrypted")
        reader = self.token("viewer", "read")
        self.token("ops", "admin")
        ops = "meridian --credentials home/credentials/ops.keys"
        for wrong in ("viewer", "0" * 20, "home/credentials/us-east-1.keys"):
            self.shell(f"meridian credentials revoke {wrong}", 2)
        self.assertIn("cannot revoke itself", self.shell(f"meridian credentials revoke {ADMIN}", 1))
        self.assertEqual(self.ask(self.https(7101), reader, "/audit", "POST")[0], 403)
        (self.folder / "rows.csv").write_text("key,value\na,1\n")
        (self.folder / "batch").write_text('{"op": "put", "key": "a", "value": "1"}\n')
        for write in ("put a 1", "load rows.csv", "batch batch"):
            said = self.shell(f"meridian --credentials home/credentials/viewer.keys {write}", 2)
            self.assertIn("has the role read", said)
        self.assertEqual(self.events(), [])

        with (self.folder / "topology.yaml").open("a") as file:
            file.write("  carts: {id: 4, placement: everywhere}\n")
        self.shell(f"{ops} topology apply topology.yaml --yes --watch")
        self.shell("meridian put cart milk --region eu-west")
        self.shell(f"{ops} backup --region eu-west saved")
        self.shell(f"{ops} restore saved --region eu-west --key cart")
        self.shell(f"{ops} repair run us-east eu-west")
        self.login(7231, self.token("web"))("FLUSHDB")
        self.shell(f"{ops} credentials revoke {WEB}")
        events = self.events()
        self.assertEqual(
            {(event["who"], event["action"], event["outcome"]) for event in events},
            {
                ("ops", "topology apply", "done"),
                ("ops", "backup", "started"),
                ("ops", "backup complete", "done"),
                ("ops", "restore", "started"),
                ("ops", "repair", "started"),
                ("web", "flush", "started"),
                ("ops", "token revoke", "done"),
            },
        )
        self.assertIn("namespace carts", events[-1]["detail"])
        for event in events:
            self.assertEqual(event["from"], "127.0.0.1")
            self.assertTrue(began <= event["time_ms"] / 1000 <= time.time())
        eventually(
            lambda: json.loads(self.ask(self.https(7207), reader, "/events")[1])["events"] == events
        )
        self.shell("meridian dev kill us-east-1")
        self.assertRegex(self.shell("meridian events", 1), r"ops .* done +topology apply")

    def test_a_long_log_is_paged_and_its_text_is_escaped(self):
        self.sandbox()
        link = http.client.HTTPConnection("127.0.0.1", 7101)
        self.addCleanup(link.close)
        for _ in range(1100):
            self.ask(link, "", "/region/admit", "POST")
        self.assertEqual(self.ask(link, "", "/repair?region=%1b%ff", "POST")[0], 400)
        self.assertEqual(len({event["id"] for event in self.events("--limit 2000")}), 1101)
        self.assertIn("with \\x1b", self.shell("meridian events --limit 1"))


if __name__ == "__main__":
    unittest.main()
