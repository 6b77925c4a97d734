"""Runs the image's entry point without an image, with its files in the test's folder."""

import re
import shutil
import subprocess
import unittest

from tests.harness import ROOT
from tests.harness.case import SandboxTest
from tests.harness.checks import eventually
from tests.harness.layout import region_of, topology_text
from tests.harness.resp import Connection

FILES = ROOT / "packaging/container"
EVENTS = "MERIDIAN_NOTIFY_KEYSPACE_EVENTS"
STRICT, LOOSE = "MERIDIAN_STRICT_PREFIXES", "MERIDIAN_LOOSE_PREFIXES"


class EntryPointTest(SandboxTest):
    def setUp(self) -> None:
        super().setUp()
        script = (FILES / "meridian-container").read_text()
        script = script.replace("/var/lib/meridian", f"{self.folder}/volume")
        (self.folder / "entry").write_text(script.replace("/etc/meridian", str(self.folder)))
        (self.folder / "volume").mkdir()
        shutil.copy(FILES / "one-node.yaml", self.box.topology)
        self.box.environment |= {"MERIDIAN_PASSWORD": "word", "MERIDIAN_REDIS_TLS": "optional"}
        self.server: subprocess.Popen[bytes] | None = None

    def restart(self, variables: str = "") -> None:
        if self.server:
            self.server.terminate()
            self.assertEqual(self.server.wait(), 0)
        self.server = self.start(f"env {variables} bash entry", "entry.log")
        eventually(lambda: self.shell("bash entry ready && echo fit", None).endswith("fit\n"))

    def client(self, port: int = 6379) -> Connection:
        client = self.connect(port)
        client("AUTH", "word")
        return client

    def master(self) -> bytes:
        """The sentinel hangs up while no node is named."""
        named = self.client(26379)("SENTINEL", "GET-MASTER-ADDR-BY-NAME", "local")
        return b":".join(named.items)

    def events(self) -> bytes:
        return bytes(self.client()("CONFIG", "GET", "notify-keyspace-events").items[1])

    def test_a_new_volume_gives_spring_session_its_notifications(self) -> None:
        self.restart(f"{EVENTS}=Egx")
        self.assertEqual(self.events(), b"Egx")
        client, listener = self.client(), self.client()
        client("CONFIG", "SET", "notify-keyspace-events", "Egx")
        listener("SUBSCRIBE", "__keyevent@0__:expired")
        client.many([("APPEND", "spring:session:1", ""), ("PEXPIRE", "spring:session:1", 50)])
        self.assertEqual(listener.read().items[2], b"spring:session:1")
        self.assertEqual(eventually(self.master), b"127.0.0.1:6379")

    def test_an_existing_volume_takes_new_settings(self) -> None:
        self.restart()
        self.restart(f"{EVENTS}='Egx$' MERIDIAN_ANNOUNCE=localhost:16379")
        self.assertEqual((self.events(), eventually(self.master)), (b"Egx$", b"localhost:16379"))
        self.restart(f"{EVENTS}=")
        self.assertEqual((self.events(), eventually(self.master)), (b"", b"localhost:16379"))

    def logs_in(self, password: str) -> bool:
        try:
            self.connect(6379)("AUTH", password)
        except OSError as error:
            self.assertIn("WRONGPASS", str(error))
            return False
        return True

    def test_the_generated_password_is_not_logged(self) -> None:
        self.restart("-u MERIDIAN_PASSWORD")
        token = self.shell("bash entry password").strip()
        self.assertTrue(self.logs_in(token))
        self.assertNotIn(token[-20:], (self.folder / "entry.log").read_text())
        self.restart()
        self.assertTrue(self.logs_in(token))

    def test_a_given_password_revokes_the_token_that_an_earlier_release_logged(self) -> None:
        self.restart("-u MERIDIAN_PASSWORD")
        token = self.shell("bash entry password && rm volume/credentials/logged-token-id").strip()
        self.restart("-u MERIDIAN_PASSWORD")
        self.assertTrue(self.logs_in(token))
        self.assertIn("Set MERIDIAN_PASSWORD", (self.folder / "entry.log").read_text())
        self.restart()
        self.assertEqual((self.logs_in(token), self.logs_in("word")), (False, True))
        self.says("env -u MERIDIAN_PASSWORD bash entry", 2, "which every start needs")
        self.shell("rm volume/credentials/password-is-given")
        self.restart("-u MERIDIAN_PASSWORD")
        self.assertFalse(self.logs_in(token))
        self.assertTrue(self.logs_in(self.shell("bash entry password").strip()))

    def test_a_new_token_revokes_the_logged_one_at_the_next_start(self) -> None:
        self.restart("-u MERIDIAN_PASSWORD")
        old = self.shell("bash entry password && rm volume/credentials/logged-token-id").strip()
        self.restart("-u MERIDIAN_PASSWORD")
        self.shell("meridian credentials token app --role write --dir volume/credentials")
        new = self.shell("bash entry password").strip()
        self.assertEqual((self.logs_in(old), self.logs_in(new)), (True, True))
        self.restart("-u MERIDIAN_PASSWORD")
        self.assertEqual((self.logs_in(old), self.logs_in(new)), (False, True))

    def test_a_token_that_a_user_has_called_app_is_not_revoked(self) -> None:
        self.restart()
        token = self.shell("rm volume/credentials/logged-token-id && meridian credentials token "
                           "app --role write --dir volume/credentials").strip()
        self.restart()
        self.assertTrue(self.logs_in(token))

    def test_prefixes_merge_only_when_they_are_given_and_can_be_taken_back(self) -> None:
        del self.box.environment["MERIDIAN_PASSWORD"], self.box.environment["MERIDIAN_REDIS_TLS"]
        self.box.topology.unlink()
        processes = [*region_of("us-east", 7100, nodes=1), *region_of("eu-west", 7200, nodes=1)]
        self.up(topology_text("test", 1, processes, {"default": "policy: siblings"},
                              ["queues: {id: 2, replicas: {us-east: 1}, home: us-east}"],
                              ["db: {id: 100, placement: queues, databases: 0-1}"], merge=None),
                "--no-wan-emulation")
        keys = ["sess:1", "it's&\\1", "rl:1"]
        client = self.connect(7231)
        client.many([("SET", key, key) for key in keys])
        for variables, expected in [
                ("", {}),
                (f"""{STRICT}="sess:, it's&\\\\" {LOOSE}=rl:""",
                 {"strict": '"it\'s&\\\\", "sess:"', "loose": '"rl:"'}),
                (f"{STRICT}=", {"loose": '"rl:"'}),
                (f"{LOOSE}=rl:", {"loose": '"rl:"'}),
                (f"{STRICT}=rl: {LOOSE}=", {"strict": '"rl:"'})]:
            self.shell(f"{variables} bash entry prefixes")
            shown = re.findall(r"merge: (\w+),.* prefixes: \[(.*)]",
                               self.shell("meridian topology show"))
            self.assertEqual(dict(shown), expected)
            self.assertEqual([client("GET", key).decode() for key in keys], keys)
        self.says(f"{STRICT}='sess:*' bash entry prefixes", 2, "is no pattern")
        self.says(f"{LOOSE}=rl: bash entry prefixes", 2, "keep one")

    def test_wrong_settings_are_refused(self) -> None:
        for setting, complaint in [(f"{EVENTS}=E/x", "takes letters"),
                                   (f"{EVENTS}=gx", "sends nothing"),
                                   ("MERIDIAN_ANNOUNCE=localhost", "HOST:PORT"),
                                   ("MERIDIAN_ANNOUNCE=localhost:70000", "70000")]:
            self.says(f"{setting} bash entry", 2, complaint)


if __name__ == "__main__":
    unittest.main()
