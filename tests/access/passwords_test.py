"""Chosen passwords and optional TLS at the Redis port, with real processes."""

import socket
import unittest

from tests.harness.case import SandboxTest

ADMIN = "home/credentials/admin.keys"


class PasswordsTest(SandboxTest):
    def serve(self, regions=1, **variables):
        self.shell("umask 077 && printf 'old-word\\nnew-word\\n' > passwords")
        self.box.environment |= variables
        self.box.environment["MERIDIAN_REDIS_PASSWORD_FROM"] = f"file:{self.folder}/passwords"
        self.sandbox(regions=regions, options="--encrypted", has_home=True)

    def test_a_password_writes_at_the_redis_port_and_does_nothing_else(self):
        self.serve()
        client = self.connect(7131, ADMIN)
        self.assertRaisesRegex(OSError, "NOAUTH", client, "GET", "n")
        for wrong in (["old"], [""], ["admin", "old-word"]):
            self.assertRaisesRegex(OSError, "WRONGPASS", client, "AUTH", *wrong)
        for number, login in enumerate((["old-word"], ["default", "new-word"]), 1):
            client = self.connect(7131, ADMIN)
            client("AUTH", *login)
            self.assertEqual(client("INCR", "n"), number)
        self.assertRaisesRegex(OSError, "NOPERM", client, "MONITOR")
        self.assertRaisesRegex(OSError, "NOPERM", client, "SCRIPT", "SHOW", "0" * 40)
        self.assertRaises(OSError, self.connect(7131), "AUTH", "old-word")
        self.assertEqual("401", self.shell(
            f"curl -s --noproxy '*' -o /dev/null -w '%{{http_code}}' --cacert {ADMIN} "
            "-H 'Authorization: Bearer old-word' https://127.0.0.1:7101/status"))
        self.shell("grep -r -e old-word -e new-word home", 1)

        node = "meridiand --topology topology.yaml --name us-east-1 --data other"
        self.assertIn("requires --credentials", self.shell(node, 2))
        self.shell("echo '#production' >> passwords")
        for flag in ("", "--redis-password-strict"):
            self.says(f"{node} --credentials home/credentials/us-east-1.keys {flag}", 2,
                      "remove the comments")
        self.shell("chmod 644 passwords")
        self.assertIn("open to every user",
                      self.shell(f"{node} --credentials home/credentials/us-east-1.keys", 2))

    def test_with_optional_tls_both_kinds_of_client_must_log_in(self):
        self.serve(regions=2, MERIDIAN_REDIS_TLS="optional")
        silent = self.enterContext(socket.create_connection(("127.0.0.1", 7231), timeout=60))
        socket.create_connection(("127.0.0.1", 7231)).close()
        reader = self.shell("meridian credentials token viewer --role read 2>/dev/null").strip()
        for number, authority in enumerate((None, ADMIN), 1):
            client = self.connect(7231, authority)
            self.assertRaisesRegex(OSError, "NOAUTH", client, "GET", "n")
            client("AUTH", "new-word")
            self.assertEqual(client("INCR", "n"), number)
            client("SELECT", 2)
            self.assertEqual(client("RPUSH", "jobs", "job"), number)
            client("AUTH", reader)
            self.assertRaisesRegex(OSError, "NOPERM", client, "LPOP", "jobs")
        self.assertEqual(silent.recv(100), b"")


if __name__ == "__main__":
    unittest.main()
