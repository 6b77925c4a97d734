"""Where passwords, tokens and data must not show, with real processes."""

import http.client
import json
import os
import re
import socket
import ssl
import unittest
from pathlib import Path

from tests.harness.case import SandboxTest

ADMIN = "home/credentials/admin.keys"


class SecretsTest(SandboxTest):
    def test_the_process_list_has_no_password(self):
        self.sandbox()
        silent = self.enterContext(socket.create_server(("127.0.0.1", 7390)))
        silent.settimeout(60)
        for verb, login in [("import", "mover:hidden"), ("export", "hidden"),
                            ("import", ":hidden @/ hidden")]:
            with self.subTest(login):
                tool = self.start(f"meridian {verb} 'redis://{login}@127.0.0.1:7390'", "tool.log")
                link = self.enterContext(silent.accept()[0])
                self.assertIn(login.split(":")[-1].encode(), link.recv(1000))
                listed = Path(f"/proc/{tool.pid}/cmdline").read_text()
                self.assertIn("*@127.0.0.1:7390", listed)
                self.assertNotIn("hidden", listed)
                tool.kill()
                tool.wait()

    def test_errors_repeat_no_password(self):
        self.sandbox(options="--encrypted")
        token = self.shell("meridian credentials token web").strip()
        server = "--topology topology.yaml --name us-east-1"
        for line in ["meridian import redis://old redis://:hidden@new",
                     "meridian backup s3://key:hidden@backups/east --region us-east",
                     f"meridian status --credentials {token}",
                     f"meridian-bench {token}",
                     f"meridiand {server} --data other --requirepass hidden",
                     f"meridian-gateway {server} --password=hidden"]:
            self.assertNotRegex(self.shell(line, 2), f"hidden|{token[-20:]}")

    def test_only_the_owner_can_read_data(self):
        self.addCleanup(os.umask, os.umask(0))
        self.sandbox()
        self.shell("meridian put card 1234 && meridian backup saved/east --region us-east")
        self.assertEqual(self.shell("find home saved -perm /077"), "")
        data = "home/data/us-east-1"
        self.shell(f"meridian dev kill us-east-1 && mkdir {data}/damaged-1 && "
                   f"touch {data}/damaged-1/000007.sst {data}/notes && chmod -R go+rX {data}")
        self.shell("meridian dev restart us-east-1")
        self.assertEqual(self.shell(f"find {data} -perm /077"), f"{data}/notes\n")

    def https(self, path, token):
        context = ssl.create_default_context(cafile=self.folder / ADMIN)
        link = http.client.HTTPSConnection("127.0.0.1", 7101, context=context, timeout=60)
        self.addCleanup(link.close)
        link.request("GET", path, None, {"Authorization": f"Bearer {token}"})
        reply = link.getresponse()
        return reply.status, reply.read().decode(errors="replace")

    def test_a_monitor_reads_figures_but_no_keys_or_values(self):
        self.sandbox(regions=2, options="--encrypted", has_home=True)
        self.says("meridian credentials token some --role monitor -n cache", 2, "no --namespace")
        monitor = self.shell("meridian credentials token prometheus --role monitor").strip()
        admin = self.connect(7131, ADMIN)
        root = self.shell("meridian credentials token root --role admin").strip()
        admin("AUTH", root)
        admin("CONFIG", "SET", "slowlog-log-slower-than", 0)
        for database in (0, 2):
            admin.many([("SELECT", database), *[("SET", "hidden-key", "hidden-value")] * 200])
        self.shell("meridian put hidden-key hidden-value")
        self.assertIn("hidden-value", self.https("/slow", root)[1])

        offered = re.findall(r"(/\S*),", json.loads(self.https("/absent", root)[1])["message"])
        paths = {re.sub(r"{\w+}", "hidden-key", path) for path in offered if "/at/" not in path}
        self.assertLess({"/slow", "/hot", "/keys", "/kv/hidden-key", "/events"}, paths)
        served = set()
        for path in paths:
            for way in ("", "/ns/cache", "/at/us-east-1", "/at/eu-west-gw-1"):
                status, text = self.https(way + path, monitor)
                if status == 200:
                    self.assertNotIn("hidden-", text, way + path)
                    served.add(path)
        self.assertEqual(
            {path for path in served if not path.startswith("/ready")},
            {"/health", "/console", "/openapi.yaml", "/status", "/metrics", "/system", "/history",
             "/topology", "/topology/sizes", "/region/evidence", "/region/writers"})

        own = "--credentials home/credentials/prometheus.keys"
        self.says(f"meridian status {own}", None, "eu-west-1")
        self.says(f"meridian home status {own}", 0, "queues")
        for command in ("get hidden-key", "keys", "hot", "events"):
            self.says(f"meridian {command} {own}", None, "has the role monitor")

        client = self.connect(7131, ADMIN)
        client("AUTH", monitor)
        self.assertIn(b"connected_clients", client("INFO"))
        for database in (0, 2):
            client("SELECT", database)
            for line in ("GET hidden-key", "KEYS *", "SCAN 0", "RANDOMKEY", "SLOWLOG GET",
                         "SUBSCRIBE news", "PSUBSCRIBE *", "SSUBSCRIBE news", "PUBSUB CHANNELS",
                         "EVAL_RO return(redis.call('get',KEYS[1])) 1 hidden-key",
                         "DEL hidden-key", "MONITOR", "SCRIPT FLUSH"):
                with self.subTest(line, database=database):
                    self.assertRaisesRegex(OSError, "NOPERM", client, *line.split())


if __name__ == "__main__":
    unittest.main()
