"""Migrates directories that release 0.1 wrote into running systems.

    tests/run tests/upgrade/migrate_test.py BIN_DIR [unittest options]

MERIDIAN_FORMAT1_ARCHIVE names another archive of tests/fixtures/format1/write.py, such as a larger
one. Ports 7801 to 7929 must be free.
"""

import base64
import hashlib
import http.client
import json
import os
import shutil
import subprocess
import sys
import tarfile
import tempfile
import unittest
import urllib.parse
from pathlib import Path

from tests.harness.checks import poll
from tests.harness.sandbox import Sandbox

FIXTURE = Path(__file__).resolve().parent.parent / "fixtures/format1/sandbox.tar.xz"
ARCHIVE = os.environ.get("MERIDIAN_FORMAT1_ARCHIVE", FIXTURE)
US_EAST = 7801
EU_WEST = 7901


def checksums(root):
    return {path: (path.stat().st_mtime_ns,
                   path.is_file() and hashlib.sha256(path.read_bytes()).hexdigest())
            for path in root.rglob("*")}


def get_json(port, space, route, key):
    connection = http.client.HTTPConnection("127.0.0.1", port, timeout=30)
    try:
        connection.request("GET", f"/ns/{space}/{route}/{urllib.parse.quote(key, safe='')}")
        response = connection.getresponse()
        return response.status, json.loads(response.read())
    finally:
        connection.close()


def read(port, space, key):
    """Returns the sorted values of a key, or None if the node cannot tell."""
    status, body = get_json(port, space, "kv", key)
    if status not in (200, 300):
        return [] if status == 404 else None
    return sorted(base64.b64decode(version["value"]) if "encoding" in version
                  else version["value"].encode() for version in body.get("versions", [body]))


class MigrateTest(unittest.TestCase):
    bin_dir = None

    def setUp(self):
        self.root = Path(tempfile.mkdtemp(prefix="meridian-migrate-"))
        self.addCleanup(shutil.rmtree, self.root)
        self.sandbox = Sandbox(self.root, self.bin_dir, command_seconds=600)
        self.old = self.root / "old"
        with tarfile.open(ARCHIVE) as archive:
            archive.extractall(self.old)
        self.nodes = {path.name: path for path in sorted((self.old / "data").iterdir())}
        recorded = json.loads((self.old / "expected.json").read_text())
        self.expected = {(space, bytes.fromhex(key)): sorted(map(bytes.fromhex, values))
                         for space, keys in recorded.items() for key, values in keys.items()}
        self.live = sum(1 for values in self.expected.values() if values)

    def meridian(self, *words, code=0):
        done = self.sandbox.try_run(*words)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def start(self, *options, changes=()):
        """Starts a new system from the old topology file, with these replacements in its text."""
        text = (self.old / "topology.yaml").read_text()
        for before, after in changes:
            self.assertIn(before, text)
            text = text.replace(before, after)
        self.addCleanup(self.meridian, "dev", "down")
        self.sandbox.up(text, "--no-wan-emulation", *options)

    def assert_regions_hold_expected(self):
        for (space, key), values in self.expected.items():
            for port in [EU_WEST] if space == "local" else [US_EAST, EU_WEST]:
                seen = poll(lambda: read(port, space, key), 120, until=lambda one: one == values)
                self.assertEqual(seen, values, (port, space, key))

    def versions(self):
        """Returns the dots of all stored versions, which also tell equal siblings apart."""
        return {(space, key): [version["dot"] for version in
                               get_json(EU_WEST, space, "conflicts", key)[1]["versions"]]
                for (space, key), values in self.expected.items() if values}

    def without(self, *names):
        return [path for name, path in self.nodes.items() if name not in names]

    def test_migrates_twice_and_leaves_the_directories_unchanged(self):
        before = checksums(self.old)
        self.start(changes=[("default: {id: 1,", "default: {id: 7,"),
                            ("partitions: 16", "partitions: 32")])
        self.assertIn(f"{self.live:,} written, 0 already there, 0 superseded, 0 not migrated, "
                      "0 mismatches", self.meridian("migrate", *self.nodes.values()))
        self.assert_regions_hold_expected()
        versions = self.versions()

        again = f" 0 written, {self.live:,} already there, 0 superseded, 0 not migrated, 0 mism"
        self.assertIn(again, self.meridian("migrate", self.old))
        self.assertIn(again, self.meridian("migrate", *self.without("us-east-2"),
                                           "--journal", "other", "--region", "eu-west"))
        self.assert_regions_hold_expected()
        self.assertEqual(self.versions(), versions)
        self.assertEqual(checksums(self.old), before)

    def test_keeps_what_clients_wrote(self):
        self.start()
        self.meridian("put", "key-0", "before", "-n", "packages", "-r", "eu-west")
        self.assertIn("left as it is: key 'key-0' of namespace 'packages'",
                      self.meridian("migrate", self.old))
        self.meridian("put", "key-1", "after", "-n", "packages")
        self.meridian("del", "key-3")
        self.assertIn("3 superseded, 0 not migrated, 0 mismatches",
                      self.meridian("migrate", self.old))
        self.expected.update({("packages", b"key-0"): [b"before"],
                              ("packages", b"key-1"): [b"after"], ("default", b"key-3"): []})
        self.assert_regions_hold_expected()

        self.meridian("dev", "kill", "eu-west-gw-1")
        self.assertIn("safe to run it again",
                      self.meridian("migrate", self.old, "--timeout-ms", "1000", code=4))
        self.assertIn("0 mismatches", self.meridian("migrate", self.old, "--level", "local_quorum"))

    def test_migrates_into_an_encrypted_system(self):
        self.start("--encrypted")
        self.assertIn(f"{self.live:,} written", self.meridian("migrate", self.old))
        self.assertIn("3 values were written concurrently", self.meridian("get", "key-3", code=3))

    def test_names_what_does_not_fit(self):
        self.start(changes=[("  local: {", "  renamed: {"), ("policy: siblings", "policy: lww"),
                            ("value_bytes: 1048576", "value_bytes: 4096")])
        for _ in range(2):
            output = self.meridian("migrate", self.old, code=1)
            self.assertIn("not migrated: namespace 'local'", output)
            self.assertIn("key 'large' of namespace 'packages': a value has 5,000 bytes", output)
            self.assertIn("key 'key-3' of namespace 'default': it has 3 siblings", output)
        self.assertEqual(read(US_EAST, "default", b"key-3"), [])
        self.assertEqual(read(US_EAST, "default", b"key-1"), [b"second of key-1"])

        current = self.sandbox.disk("us-east-1")
        self.assertIn("in use by a running node", self.meridian("migrate", current, code=2))
        self.meridian("dev", "down")
        self.assertIn("has format 2 or later", self.meridian("migrate", current, code=2))

    def test_needs_enough_copies(self):
        self.start()
        some = self.without("eu-west-1")
        output = self.meridian("migrate", *some, code=1)
        self.assertIn("too few replicas of partitions 0-15 of placement 'europe' in eu-west: "
                      "no current directory of eu-west-1", output)
        self.assertEqual(read(US_EAST, "default", b"key-1"), [])
        self.assertIn("0 mismatches", self.meridian("migrate", *some, "--partial", code=1))
        self.assertEqual(read(US_EAST, "default", b"key-1"), [b"second of key-1"])

    def test_recognizes_renamed_directories(self):
        renamed = [path.rename(self.root / f"disk{number}")
                   for number, path in enumerate(self.nodes.values())]
        self.assertNotIn("not counted", self.meridian("migrate", "--check", *renamed))
        self.meridian("migrate", "--check", f"eu-west-1={renamed[0]}", *renamed[2:])
        self.meridian("migrate", "--check", *renamed[:3], renamed[2], code=1)

    def test_names_damaged_and_wrong_directories(self):
        self.assertIn("does not exist", self.meridian("migrate", "missing", code=2))
        (self.root / "empty").mkdir()
        self.assertIn("is not a data directory", self.meridian("migrate", "empty", code=2))
        self.assertEqual(list((self.root / "empty").iterdir()), [])
        for node, pattern in (("us-east-3", "*.sst"), ("us-east-2", "*.log")):
            path = max(self.nodes[node].glob(pattern), key=lambda file: file.stat().st_size)
            intact = path.read_bytes()
            path.write_bytes(intact[:100] + bytes([intact[100] ^ 1]) + intact[101:])
            output = self.meridian("migrate", self.old, code=1)
            self.assertIn(node, output)
            self.assertIn("nothing was written", output)
            self.meridian("migrate", "--check", *self.without(node))
            path.write_bytes(intact)

    def test_a_node_refuses_an_old_directory_without_touching_it(self):
        before = checksums(self.old)
        secret = self.root / "secret"
        secret.write_text("0123456789abcdef" * 4)
        secret.chmod(0o600)
        done = subprocess.run([self.bin_dir / "meridiand", "--topology", self.old / "topology.yaml",
                               "--name", "us-east-4", "--data", self.nodes["us-east-4"],
                               "--secret", secret], capture_output=True, text=True, timeout=60)
        self.assertNotEqual(done.returncode, 0)
        self.assertIn("meridian migrate", done.stderr)
        self.assertEqual(checksums(self.old), before)


if __name__ == "__main__":
    if len(sys.argv) < 2:
        sys.exit(__doc__)
    MigrateTest.bin_dir = Path(sys.argv.pop(1)).resolve()
    unittest.main()
