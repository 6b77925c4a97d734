"""Makes the Debian package, installs it on a copy of this machine, and uses it as operators do.

    tests/python tests/package/package_test.py BINARIES      for instance build/release/bin

Exit status 77: skipped, for this machine cannot be copied; it says why.
"""

import json
import shutil
import signal
import ssl
import tempfile
import unittest
import urllib.error
import urllib.request
from pathlib import Path

from tests.harness.checks import poll
from tests.package.machine import SOURCE, Machine, make_package, run_on_machines

PATIENCE_SECONDS = 20
NODE = ("meridiand@.service", "us-east-1")
GATEWAY = ("meridian-gateway@.service", "us-east-gw-1")
DATA = "/var/lib/meridian/us-east-1"
SYSTEMCTL = """#!/bin/sh
echo "$@" >> /asked
if [ "$1" = list-units ]; then echo "meridiand@us-east-1.service loaded active running"; fi
"""


class PackageTest(unittest.TestCase):

    @classmethod
    def setUpClass(cls):
        folder = tempfile.TemporaryDirectory(prefix="meridian-package-")
        cls.addClassCleanup(folder.cleanup)
        cls.package = make_package(cls.binaries, Path(folder.name))

    def setUp(self):
        self.machine = Machine()
        self.install()
        self.machine.run("meridian", "credentials", "init", "--dir", "/credentials",
                         "--topology", "/etc/meridian/topology.yaml")
        self.token = self.machine.run("meridian", "credentials", "token", "web", "--role", "write",
                                      "--dir", "/credentials").strip()

    def install(self, package=None):
        shutil.copy(package or self.package, self.machine.root / "meridian.deb")
        return self.machine.run("dpkg", "--install", "/meridian.deb")

    def upgrade(self):
        """Installs the same package as a later version: any epoch is later than none."""
        self.machine.run("dpkg-deb", "--raw-extract", "/meridian.deb", "/later")
        control = self.machine.root / "later/DEBIAN/control"
        control.write_text(control.read_text().replace("\nVersion: ", "\nVersion: 1:"))
        self.machine.run("dpkg-deb", "-Znone", "--build", "/later", "/later.deb")
        return self.machine.run("dpkg", "--install", "/later.deb")

    def call(self, port, path, value=None):
        """Status and body of a GET, or of a PUT of the value; status 0 while nobody listens."""
        body = None if value is None else json.dumps({"value": value}).encode()
        request = urllib.request.Request(f"https://127.0.0.1:{port}{path}", data=body,
                                         headers={"Authorization": f"Bearer {self.token}"},
                                         method="GET" if body is None else "PUT")
        trust = ssl.create_default_context(cafile=self.machine.root / "credentials/web.keys")
        try:
            with urllib.request.urlopen(request, timeout=PATIENCE_SECONDS, context=trust) as answer:
                return answer.status, json.load(answer)
        except urllib.error.HTTPError as refused:
            return refused.code, refused.read()
        except urllib.error.URLError as nobody:
            return 0, nobody.reason

    def start(self, service):
        """Starts it with its keys and waits until it is ready. Returns the process."""
        self.machine.run("install", "--group=meridian", "--mode=640",
                         f"/credentials/{service[1]}.keys", "/etc/meridian")
        process = self.machine.start(*service)
        self.addCleanup(self.end, process)
        port = {NODE: 7101, GATEWAY: 7109}[service]

        def answer():
            self.assertIsNone(process.poll(), f"{service[1]} ended instead of being ready")
            return self.call(port, "/ready")

        status, body = poll(answer, PATIENCE_SECONDS, pause=0.05, until=lambda told: told[0] == 200)
        self.assertEqual(status, 200, f"{service[1]}: {body}")
        return process

    def stop(self, process):
        process.send_signal(signal.SIGTERM)
        self.assertEqual(process.wait(PATIENCE_SECONDS), 0)

    @staticmethod
    def end(process):
        process.kill()
        process.wait()

    def rights(self, *paths):
        """Owner, group and mode of each, as the machine names them."""
        return self.machine.run("stat", "--format=%n %U:%G %a", *paths).splitlines()

    def test_files_owners_and_modes(self):
        self.assertEqual(
            self.rights("/etc/meridian", "/etc/meridian/topology.yaml", "/usr/bin/meridiand"),
            ["/etc/meridian root:meridian 750", "/etc/meridian/topology.yaml root:root 644",
             "/usr/bin/meridiand root:root 755"])
        self.machine.run("meridian", "topology", "validate", "/etc/meridian/topology.yaml")
        version = self.machine.run("dpkg-query", "--show", "--showformat=${Version}", "meridian")
        self.assertEqual(self.machine.run("meridian", "--version").strip(), version)

    @unittest.skipUnless(shutil.which("systemd-analyze"), "systemd is not installed")
    def test_systemd_finds_nothing_wrong_with_the_units(self):
        units = ["meridiand@us-east-1.service", "meridian-gateway@us-east-gw-1.service",
                 "meridian.target", "meridian-backup@us-east.service",
                 "meridian-backup@us-east.timer"]
        said = self.machine.run("systemd-analyze", "verify", "--man=no", *units)
        self.assertNotIn("meridian", said)

    def test_serves_as_its_units_say(self):
        node, gateway = self.start(NODE), self.start(GATEWAY)
        self.assertEqual(self.call(7101, "/kv/cart", "milk")[0], 200)
        self.assertEqual(self.call(7101, "/kv/cart")[1]["value"], "milk")
        self.assertEqual(self.rights(DATA), [f"{DATA} meridian:meridian 700"])
        self.stop(gateway)
        self.stop(node)

    def test_has_the_dashboards_and_alerts(self) -> None:
        installed = self.machine.root / "usr/share/meridian/config"
        for name in ["grafana/links.json", "grafana/region.json", "grafana/system.json",
                     "prometheus/alerts.yml"]:
            self.assertEqual((installed / name).read_text(), (SOURCE / "config" / name).read_text())
        self.machine.run("promtool", "check", "config",
                         "/usr/share/meridian/config/prometheus/prometheus.yml")

    def test_a_program_works_with_the_client_package(self) -> None:
        [library] = self.package.parent.glob("libmeridian-dev_*.deb")
        self.install(library)
        shutil.copytree(SOURCE / "tests/package/consumer", self.machine.root / "consumer")
        self.machine.run("cmake", "-S", "/consumer", "-B", "/consumer/out", "-G", "Ninja")
        self.machine.run("cmake", "--build", "/consumer/out")
        self.start(NODE)
        said = self.machine.run("/consumer/out/cart", "/etc/meridian/topology.yaml", "milk",
                                "/credentials/web.keys")
        self.assertEqual(said, "milk\n")
        self.assertEqual(self.call(7101, "/kv/cart")[1]["value"], "milk")

    def test_an_upgrade_leaves_services_running_and_a_removal_stops_them(self):
        (self.machine.root / "run/systemd/system").mkdir(parents=True)  # as if systemd ran
        (self.machine.root / "usr/sbin/policy-rc.d").unlink(missing_ok=True)
        systemctl = self.machine.root / "usr/bin/systemctl"
        systemctl.write_text(SYSTEMCTL)
        systemctl.chmod(0o755)
        self.assertIn("systemctl restart meridiand@us-east-1.service", self.upgrade())
        asked = self.machine.root / "asked"
        self.assertNotRegex(asked.read_text(), "stop|restart")
        self.machine.run("dpkg", "--remove", "meridian")
        self.assertRegex(asked.read_text(), "stop .*meridiand@")
        self.assertRegex(asked.read_text(), r"stop .*meridian-backup@\*\.timer")

    def test_an_upgrade_asks_whether_backups_to_a_bucket_are_encrypted(self):
        settings = self.machine.root / "etc/meridian/backup.env"
        undecided = ('MERIDIAN_BACKUP_TO="s3://backups"\nMERIDIAN_BACKUP_KEY_FILE=\n'
                     "#MERIDIAN_BACKUP_OPTIONS=--unencrypted\n")
        settings.write_text(undecided)
        self.assertRaisesRegex(AssertionError, "Choose one of these", self.upgrade)
        self.assertRegex(self.machine.run("dpkg-query", "--show", "--showformat",
                                          "${Status} ${Version}", "meridian"), r"installed \d+\.")
        for chosen in [undecided + "MERIDIAN_BACKUP_OPTIONS=--keep 3 --unencrypted\n",
                       undecided + "MERIDIAN_BACKUP_KEY_FILE=/etc/meridian/backup.key\n",
                       "MERIDIAN_BACKUP_TO=/var/lib/meridian/backups\n"]:
            settings.write_text(chosen)
            self.machine.run("dpkg", "--install", "/later.deb")

    def test_an_upgrade_keeps_a_topology_that_was_never_edited(self):
        """Release 0.3 had it as a conffile, without the databases."""
        topology = self.machine.root / "etc/meridian/topology.yaml"
        self.assertIn("databases: 0-15", topology.read_text())
        earlier = topology.read_text().replace("  db: {", "  # db: {")
        self.machine.run("dpkg", "--purge", "meridian")
        self.machine.run("dpkg-deb", "--raw-extract", "/meridian.deb", "/earlier")
        (self.machine.root / "earlier/etc/meridian/topology.yaml").write_text(earlier)
        with (self.machine.root / "earlier/DEBIAN/conffiles").open("a") as conffiles:
            conffiles.write("/etc/meridian/topology.yaml\n")
        self.machine.run("dpkg-deb", "-Znone", "--build", "/earlier", "/earlier.deb")
        self.machine.run("dpkg", "--install", "/earlier.deb")
        self.upgrade()
        self.assertEqual(topology.read_text(), earlier)

    def test_data_outlives_upgrade_removal_and_purge(self):
        node = self.start(NODE)
        self.call(7101, "/kv/cart", "milk")
        self.stop(node)
        self.machine.run("chmod", "750", DATA)
        self.upgrade()
        self.assertEqual(self.rights(DATA), [f"{DATA} meridian:meridian 700"])
        self.machine.run("dpkg", "--remove", "meridian")
        self.assertTrue((self.machine.root / "etc/meridian/us-east-1.keys").exists())
        self.assertIn("/var/lib/meridian", self.machine.run("dpkg", "--purge", "meridian"))
        self.assertFalse((self.machine.root / "etc/meridian").exists())
        self.install()
        self.start(NODE)
        self.assertEqual(self.call(7101, "/kv/cart")[1]["value"], "milk")


if __name__ == "__main__":
    run_on_machines(PackageTest)
