"""The manual's commands on three hosts with a real systemd. scripts/check-systemd runs this.

    tests/python tests/systemd/systemd_test.py FOLDER      what prepare.py has made
"""

import re
import subprocess
import unittest

from tests.harness import ROOT
from tests.harness.checks import wait_until
from tests.package.hosts_test import ADDRESSES, GUIDE, HOME, blocks_of
from tests.package.machine import run_on_machines
from tests.systemd.booted import BootedHost
from tests.upgrade.rolling.releases import FINALIZE

NODE, GATEWAY = "meridiand@us-east-1", "meridian-gateway@us-east-gw-1"
UNITS = (NODE, GATEWAY)
BACKUP = "meridian-backup@us-east"


def manual(beginning, page="install.md"):
    """Returns the one command of the page that begins so."""
    lines = re.findall(r"(?m)^ {4}(?:\$ )?(.*)$", (ROOT / "docs" / page).read_text())
    [line] = {line for line in lines if line.startswith(beginning)}
    return line


class SystemTest(unittest.TestCase):
    """The tests of a class share the system that a guide has set up, and each leaves it whole."""

    @classmethod
    def package(cls, name):
        [package] = (cls.binaries / name).glob("meridian_*.deb")
        return package

    @classmethod
    def deploy(cls, guide, package):
        subprocess.run([ROOT / "scripts/far_apart.py", *map("=".join, ADDRESSES.items())],
                       check=True)
        cls.hosts = {name: BootedHost(name, cls.binaries / "debian") for name in ADDRESSES}
        for name, host in cls.hosts.items():
            cls.addClassCleanup(subprocess.run, ["ip", "netns", "delete", name], check=True)
            cls.addClassCleanup(host.power_off)
            host.give(package)
            host.boot()
        cls.host = cls.hosts["us-east"]
        cls.host.follow("mkdir .ssh; ssh-keygen -q -t ed25519 -N '' -f .ssh/id_ed25519\n"
                        "echo StrictHostKeyChecking accept-new > .ssh/config")
        key = (cls.host.root / HOME / ".ssh/id_ed25519.pub").read_text().strip()
        for host in cls.hosts.values():
            host.follow(f"mkdir -p .ssh; echo {key} > .ssh/authorized_keys")
        for where, again, commands in blocks_of(guide):
            for host in map(cls.hosts.get, where):
                cls.said = host.follow_again(commands) if again else host.follow(commands)

    def meridian(self, command):
        return self.host.follow_again(f"meridian {command} --topology topology.yaml")

    def assert_whole(self):
        self.meridian("status")
        for region in ADDRESSES:
            self.assertEqual(self.meridian(f"get cart --region {region}").splitlines()[0], "milk")

    def states(self):
        return [self.host.show(unit, "ActiveState") for unit in UNITS]

    def pids(self):
        return [self.host.show(unit, "MainPID") for unit in UNITS]


class GuideTest(SystemTest):
    @classmethod
    def setUpClass(cls):
        cls.deploy(GUIDE, cls.package("current"))

    def tearDown(self):
        self.assert_whole()

    def test_the_guide_ends_with_the_value_in_another_region(self):
        self.assertEqual(self.said.splitlines()[0], "milk")
        for host in self.hosts.values():
            self.assertEqual(host.follow("systemctl list-units --failed --no-legend 'meri*'"), "")

    def test_the_processes_are_confined(self):
        for unit, pid in zip(UNITS, self.pids()):
            status = self.host.follow(f"sudo cat /proc/{pid}/status")
            for line in (r"CapBnd:\t0+", r"NoNewPrivs:\t1", r"Seccomp:\t2", r"Uid:\t[1-9].*"):
                self.assertRegex(status, f"(?m)^{line}$")
            writable = self.host.follow(
                f"sudo nsenter --target {pid} --mount find /etc/meridian /usr/bin "
                "/var/lib/meridian -maxdepth 1 -type d -writable").split()
            self.assertEqual(writable, ["/var/lib/meridian/us-east-1"] if unit == NODE else [])

    def test_redis_clients_run_scripts_in_the_confined_node(self):
        token = self.host.follow("meridian credentials token web --role write --dir credentials "
                                 "2> /dev/null").strip()
        said = subprocess.run(
            ["ip", "netns", "exec", "eu-west", "redis-cli", "--tls", "--cacert",
             self.host.root / HOME / "credentials/admin.keys", "-h", ADDRESSES["us-east"],
             "-p", "7131", "-a", token, "eval", "return cjson.encode({6 * 7})", "0"],
            capture_output=True, text=True)
        self.assertEqual(said.stdout, "[42]\n", said.stderr)

    def test_the_operator_sees_the_units_and_their_logs(self):
        shown = self.host.follow(manual("systemctl status"))
        self.assertEqual(shown.count("active (running)"), 2, shown)
        logged = self.host.follow(manual("sudo journalctl").replace(" --follow", ""))
        self.assertRegex(logged, r"meridiand\[\d+\]: ")

    def test_the_units_stop_cleanly_and_the_target_starts_them(self):
        self.host.follow(manual("sudo systemctl stop meridiand@"))
        self.assertEqual(self.states(), ["inactive", "active"])
        self.host.follow(manual("sudo systemctl stop 'meridian-gateway@"))
        self.assertEqual(self.states(), ["inactive", "inactive"])
        self.assertEqual([self.host.show(unit, "ExecMainStatus") for unit in UNITS], ["0", "0"])
        self.host.follow(manual("sudo systemctl start"))
        self.assertEqual(self.states(), ["active", "active"])

    def test_the_target_stops_them_after_a_boot(self):
        self.host.power_off()
        self.host.boot()
        self.assert_whole()
        self.host.follow("sudo systemctl stop meridian.target")
        wait_until(lambda: self.states() == ["inactive", "inactive"], "the units to stop")
        self.host.follow(manual("sudo systemctl start"))

    def test_killed_processes_come_back(self):
        before = self.pids()
        self.host.follow(f"sudo kill -KILL {' '.join(before)}")
        self.assert_whole()
        self.assertFalse(set(before) & set(self.pids()))

    def test_a_node_that_cannot_start_says_why_and_is_tried_again(self):
        keys = "/etc/meridian/us-east-1.keys"
        self.host.follow(f"sudo chmod 644 {keys}; sudo systemctl restart {NODE}")
        wait_until(lambda: "us-east-1.keys is open to every user" in self.host.journal(),
                   "the reason to be logged")
        self.host.follow(f"sudo chmod 640 {keys}")

    def test_the_settings_of_etc_default_reach_the_node(self):
        self.host.follow("sudo sed -i 's/^#MERIDIAN_MEMORY=.*/MERIDIAN_MEMORY=200M/' "
                         f"/etc/default/meridian; sudo systemctl restart {NODE}")
        self.assertIn("MERIDIAN_MEMORY=200M\0",
                      self.host.follow(f"sudo cat /proc/{self.pids()[0]}/environ"))

    def set_up_backups(self):
        self.host.follow(
            "sudo tee /etc/meridian/backup.env <<< MERIDIAN_BACKUP_TO=/var/lib/meridian/backups\n"
            "sudo install -g meridian -m 640 credentials/admin.keys /etc/meridian/backup.keys\n"
            f"sudo systemctl enable --now {BACKUP}.timer")

    def test_the_backup_unit_makes_a_backup_that_can_be_restored(self):
        self.set_up_backups()
        self.host.follow(f"sudo systemctl start {BACKUP}")
        self.assertEqual(self.host.show(f"{BACKUP}.timer", "SubState"), "waiting")
        self.meridian("del cart --region us-east")
        self.host.follow("sudo meridian restore /var/lib/meridian/backups/us-east --key cart "
                         "--undelete --credentials /etc/meridian/backup.keys")

    def test_the_data_outlives_removal_and_purge(self):
        self.set_up_backups()
        self.host.follow(manual("sudo apt remove"))
        self.assertEqual(self.states(), ["inactive", "inactive"])
        self.assertEqual(self.host.show(f"{BACKUP}.timer", "ActiveState"), "inactive")
        self.host.follow(manual("sudo apt purge"))
        self.assertEqual(self.host.follow("sudo find /etc -iname '*meridian*'"), "")
        self.host.follow("sudo test -s /var/lib/meridian/us-east-1/CURRENT")
        self.host.follow("cp credentials/us-east-*.keys .")
        for where, _, commands in blocks_of(GUIDE):
            if "us-east" in where and "sudo " in commands:
                self.host.follow(commands)


class UpgradeTest(SystemTest):
    @classmethod
    def setUpClass(cls):
        cls.deploy(cls.binaries / "earlier" / GUIDE.relative_to(ROOT), cls.package("earlier"))

    def install(self, package):
        for host in self.hosts.values():
            host.give(package)
            before = self.pids()
            said = host.follow(f"sudo apt install --allow-downgrades ./{package.name}")
            units = re.findall(r"systemctl restart (\S+)@", said)
            if package == self.package("current"):
                self.assertEqual(units, ["meridiand", "meridian-gateway"], said)
            self.assertEqual(self.pids(), before)

    def restart_in_turn(self):
        for region, host in self.hosts.items():
            for unit, port in ((NODE, "7101"), (GATEWAY, "7109")):
                restart = manual(f"sudo systemctl restart {unit}", "runbooks/upgrade.md")
                host.follow(restart.replace("us-east", region))
                self.host.follow(manual("until ").replace("10.0.1.1:7101",
                                                          f"{ADDRESSES[region]}:{port}"))
                pid = host.show(unit.replace("us-east", region), "MainPID")
                self.assertNotIn("deleted", host.follow(f"sudo readlink /proc/{pid}/exe"))
        self.assert_whole()

    def test_an_upgrade_a_rollback_and_the_upgrade_again_keep_topology_and_data(self):
        topology = self.host.root / "etc/meridian/topology.yaml"
        before = topology.read_text()
        for name in ("current", "earlier", "current"):
            self.install(self.package(name))
            self.restart_in_turn()
            self.assertEqual(topology.read_text(), before)
        self.meridian(" ".join(FINALIZE))
        self.assertIn("the upgrade is finalized", self.meridian("upgrade status"))
        self.meridian("put list bread --region eu-west")
        self.assertEqual(self.meridian("get list --region ap-south").splitlines()[0], "bread")


if __name__ == "__main__":
    run_on_machines(SystemTest, devices=["/dev/net/tun"])
