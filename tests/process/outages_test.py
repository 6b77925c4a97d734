"""Follows the runbooks for a hung disk and for new addresses, and gives up a closed home."""

import shutil
import unittest

from tests.harness.case import SandboxTest
from tests.harness.checks import eventually, wait_until
from tests.harness.faults import SyncGates, Unavailable
from tests.harness.layout import region_of, topology_text
from tests.harness.pages import PageTest, examples, follow_runbook
from tests.harness.resp import Connection

CACHE = {"default": "policy: lww"}


class HungDiskTest(PageTest):
    def test_the_runbook(self) -> None:
        try:
            gates = SyncGates(self.folder / "gates")
        except Unavailable as reason:
            self.skipTest(str(reason))
        self.box.environment |= gates.settings
        self.sandbox(nodes=3)
        *while_hung, verify = examples("docs/runbooks/a-disk-hangs.md")
        with gates.closed(self.box.pid("us-east-2")):
            self.connect(7131).send(("SET", "first", "awaits a sync"))
            for step in while_hung:
                follow_runbook(self.as_installed, *step)
            for port in 7131, 7132, 7133:
                counts = self.connect(port).many(("INCR", f"{port}:{key}") for key in range(32))
                self.assertEqual(counts, [1] * 32)
        follow_runbook(self.as_installed, *verify)
        self.says("meridian status", 0, "The disk of us-east-2 has been slow")


class MovingCase(PageTest):
    def move_us_east(self, decides: bool, has_epoch: bool) -> None:
        """The page's two networks are played by two parts of the loopback."""
        moving, staying = region_of("us-east", 7100, nodes=3), region_of("eu-west", 7200, nodes=1)
        text = topology_text("test", 1, moving + staying if decides else staying + moving, CACHE)
        self.up(text.replace("127.0.0.1, http: 71", "127.1.0.1, http: 71"),
                "--encrypted --no-wan-emulation")
        self.assertEqual(eventually(lambda: self.redis_at("127.1.0.1", 7131, "SET old 1")), "OK")
        for process in moving:
            self.box.run("dev", "kill", process.name)
        self.redis_at("127.0.0.1", 7231, "SET meanwhile 2")
        for command, pattern in examples("docs/runbooks/addresses-have-changed.md"):
            if not has_epoch:
                command = command.replace("epoch: 2", "").replace("--version 2", "--yes")
            follow_runbook(self.as_installed, command.replace("host: 10.", "host: 127."), pattern)
        self.assertEqual(self.redis_at("127.9.0.1", 7132, "MGET old meanwhile"), ["1", "2"])
        self.redis_at("127.9.0.1", 7133, "SET new 3")
        eventually(lambda: self.redis_at("127.0.0.1", 7231, "GET new") == "3")
        self.assertNotIn("127.1.0.1", self.box.run("topology", "show"))

    def redis_at(self, host: str, port: int, command: str) -> object:
        token = self.box.run("credentials", "token", "app", "--role", "write").strip()
        authority = (self.box.home / "credentials/app.keys").read_text()
        with Connection.to_port(port, authority, host=host) as client:
            client("AUTH", token)
            return client.text(command)


class AddressesTest(MovingCase):
    def test_the_deciding_region_moves(self) -> None:
        self.move_us_east(decides=True, has_epoch=True)


class NightlyAddressesTest(MovingCase):
    def test_the_deciding_region_moves_without_an_epoch(self) -> None:
        self.move_us_east(decides=True, has_epoch=False)

    def test_the_other_region_moves(self) -> None:
        self.move_us_east(decides=False, has_epoch=True)

    def test_the_other_region_moves_without_an_epoch(self) -> None:
        self.move_us_east(decides=False, has_epoch=False)


class ClosedHomeTest(SandboxTest):
    def test_it_is_closed_after_a_restore_from_nothing_until_it_is_given_up(self) -> None:
        self.up(topology_text(
            "test", 1, region_of("us-east", 7100, 1) + region_of("eu-west", 7200, 1),
            {"default": "policy: siblings"},
            ["queues: {id: 2, replicas: {us-east: 1, eu-west: 1}, home: us-east, "
             "survives: region}"],
            ["db: {id: 100, placement: queues, databases: 0-1}"]), "--no-wan-emulation")
        self.connect(7131)("SET", "lock", "ada")
        self.shell("meridian backup saved --region us-east")
        self.says("meridian restore saved", 0, "home queues has lost nothing")
        self.shell("meridian dev down")
        for node in "us-east-1", "eu-west-1":
            shutil.rmtree(self.box.disk(node))
            self.box.run("dev", "restart", node)
        self.says("meridian restore saved", 1, "it stays closed")
        self.shell("meridian dev up")

        closed = "home queues keeps db0 closed"
        wait_until(lambda: closed in self.shell("meridian status", None), "status to tell")
        rivals = [self.connect(7131), self.connect(7231)]
        for rival in rivals:
            self.assertIn("ERR namespace 'db0' is closed", repr(rival.call("SETNX", "lock", "bob")))
        self.says("meridian status", 1, f"problem: {closed}")
        self.says("meridian restore saved", 1, "it lacks the saved keys of db0.")
        self.assertNotIn("queues serves", self.shell("meridian status", None))
        self.says("meridian region check us-east --wait 60", 1, closed)
        self.says("meridian home status", 1, "`meridian home give-up queues`")
        self.assertIn("grants its locks", self.box.try_run("home", "give-up", "queues").stdout)
        self.assertEqual(self.connect(7231).many([("SELECT", 1), ("INCR", "was-empty")])[1], 1)

        self.says("meridian home give-up queues --yes", 0, "serves all its databases")
        self.assertEqual([rival("SETNX", "lock", "bob") for rival in rivals], [1, 0])
        self.assertEqual(self.connect(7131).many([("SELECT", 1), ("INCR", "was-empty")])[1], 2)
        wait_until(lambda: self.box.try_run("status").returncode == 0, "the problem to end")
        self.says("meridian home status", 0, "and serves")
        self.says("meridian events", 0, "home give-up")
        self.says("meridian home give-up queues", 0, "has no closed database")


if __name__ == "__main__":
    unittest.main()
