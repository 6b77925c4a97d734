"""Where passwords, tokens and data must not show, with real processes."""

import socket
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


if __name__ == "__main__":
    unittest.main()
