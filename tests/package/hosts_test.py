"""Three hosts in three places, made a system by the commands of docs/getting-started.md.

    tests/python tests/package/hosts_test.py BINARIES      for instance build/release/bin

Each host is a copy of this machine with a network card of its own, 40 ms there and back from the
others, and some packets are lost. Exit status 77: skipped, for this machine cannot be copied; it
says why.
"""

import re
import secrets
import shutil
import signal
import subprocess
import tempfile
import textwrap
import unittest
from pathlib import Path

from tests.harness.checks import eventually
from tests.harness.layout import sample_topology
from tests.package.capture import Capture
from tests.package.machine import SOURCE, Machine, make_package, run_on_machines

GUIDE = SOURCE / "docs/getting-started.md"
ADDRESSES = {"us-east": "10.0.1.1", "eu-west": "10.0.2.1", "ap-south": "10.0.3.1"}
USER, HOME = "ada", "home/ada"  # who follows the guide
PATH = "/usr/local/bin:/usr/bin:/bin"
PATIENCE_SECONDS = 60
RECORDS = 5000

# What a host has and a copy of this machine has not. `scp FILE... ADDRESS:` finds the homes of the
# others under /others. What systemd is asked for is done when the block of commands has ended.
STAND_INS = {
    "scp": '#!/bin/bash\nto="${!#}"\ncp "${@:1:$#-1}" "/others/${to%:}"\n',
    "systemctl": '#!/bin/sh\necho "$@" >> /asked\n',
}
# A block begins where the one before ended, as in one terminal.
TERMINAL = "cd; if [ -e .terminal ]; then . ./.terminal; fi; trap 'export -p > .terminal' EXIT; set -e\n"


def blocks_of(page):
    """Hosts, whether it is to be repeated until it succeeds, and commands of each block."""
    for block in re.findall(r"(?:^ {4}.*\n)+", page.read_text(encoding="utf-8"), re.MULTILINE):
        commands = textwrap.dedent(block)
        where, again = re.match(r"# on ([\w -]+)(, again)?", commands).groups()
        yield list(ADDRESSES) if where == "every host" else [where], bool(again), commands


class Host(Machine):

    def __init__(self, name, package):
        super().__init__(name, network=name)
        self.services = []
        self.run("useradd", "--create-home", f"--home-dir=/{HOME}", USER)
        (self.root / "etc/sudoers.d/ada").write_text(f"{USER} ALL=(ALL) NOPASSWD: ALL\n")
        shutil.copy(package, self.root / HOME)
        for program, text in STAND_INS.items():
            self.write_program(program, text)

    def let_copy_to(self, address, other):
        place = self.root / "others" / address
        place.mkdir(parents=True)
        subprocess.run(["mount", "--bind", other.root / HOME, place], check=True)

    def follow(self, commands):
        said = self.run("runuser", f"--user={USER}", "--", "env", "--ignore-environment",
                        f"HOME=/{HOME}", f"PATH={PATH}", "bash", "-c", TERMINAL + commands)
        self.start_what_was_asked_for()
        return said

    def start_what_was_asked_for(self):
        asked = self.root / "asked"
        if not asked.exists():
            return
        for unit in asked.read_text().replace("enable --now ", "").split():
            program, instance = unit.split("@")
            self.services.append(self.start(f"{program}@.service", instance))
        asked.unlink()

    def follow_again(self, commands):
        # The list makes empty output count as a success.
        return eventually(lambda: [self.follow(commands)], PATIENCE_SECONDS, pause=0.2,
                          despite=AssertionError)[0]


class HostsTest(unittest.TestCase):

    @classmethod
    def setUpClass(cls):
        subprocess.run([SOURCE / "scripts/far_apart.py", *map("=".join, ADDRESSES.items())],
                       check=True)
        with tempfile.TemporaryDirectory(prefix="meridian-hosts-") as folder:
            package = make_package(cls.binaries, Path(folder))
            cls.hosts = {name: Host(name, package) for name in ADDRESSES}
        for host in cls.hosts.values():
            for name, address in ADDRESSES.items():
                host.let_copy_to(address, cls.hosts[name])
        cls.said = ""
        for where, again, commands in blocks_of(GUIDE):
            for host in map(cls.hosts.get, where):
                cls.said = host.follow_again(commands) if again else host.follow(commands)

    @classmethod
    def tearDownClass(cls):
        services = [each for host in cls.hosts.values() for each in host.services]
        for service in services:
            service.send_signal(signal.SIGTERM)
        for service in services:
            service.wait(PATIENCE_SECONDS)

    def meridian(self, command, again=False):
        host = self.hosts["us-east"]
        follow = host.follow_again if again else host.follow
        return follow(f"meridian {command} --topology topology.yaml")

    def test_the_guide_ends_with_the_value_in_another_region(self):
        self.assertEqual(self.said.splitlines()[0], "milk")

    def test_redis_clients_get_sixteen_databases_that_can_be_flushed(self):
        token = "meridian credentials token web --role write --dir credentials"
        said = self.hosts["us-east"].follow(
            f"REDISCLI_AUTH=$({token}) redis-cli --tls --cacert credentials/admin.keys "
            "-h 10.0.1.1 -p 7131 <<< $'select 15\\nset k v\\nflushdb\\nexists k'")
        self.assertEqual(said.split()[-4:], ["OK", "OK", "OK", "0"])

    def test_the_guide_has_the_job_a_merged_prefix_sentinels_and_the_limits_of_the_samples(self):
        host = self.hosts["us-east"]
        client = "redis-cli -e --tls --cacert credentials/web.keys -h 10.0.2.1"
        self.assertEqual(host.follow(f"{client} -p 7131 lindex jobs 0"), "resize:42\n")
        host.follow(f"{client} -p 7131 set session:42 ada")
        read = self.meridian("get session:42 --namespace local --region eu-west")
        self.assertEqual(read.splitlines()[0], "ada")
        host.follow_again(f"{client} -p 7141 sentinel get-master-addr-by-name eu-west | grep 7131")
        [limits] = re.findall(r"(?m)^limits: .*", sample_topology("three-regions"))
        self.assertIn(limits, self.meridian("topology show"))

    def test_regions_hold_the_same_records(self):
        records = self.hosts["us-east"].root / HOME / "records"
        records.write_text("".join(f"key-{n}\t{secrets.token_hex(200)}\n" for n in range(RECORDS)))
        said = self.meridian("demo records --format lines --region us-east")
        self.assertRegex(said, r"mismatches +0\n")

    def test_nobody_on_the_way_can_read_a_value(self):
        capture = Capture(ADDRESSES)
        self.addCleanup(capture.close)
        values = [secrets.token_hex(16) for _ in range(10)]
        for number, value in enumerate(values):
            # The client is far from this node, and the gateways carry it on.
            self.meridian(f"put secret-{number} {value} --region eu-west")
            read = self.meridian(f"get secret-{number} --region ap-south", again=True)
            self.assertEqual(read.splitlines()[0], value)
        in_clear = secrets.token_hex(16)
        self.hosts["us-east"].follow(f"echo {in_clear} > /dev/udp/10.0.2.1/9")
        seen = capture.take()
        self.assertIn(in_clear.encode(), seen)
        self.assertEqual([value for value in values if value.encode() in seen], [])


if __name__ == "__main__":
    run_on_machines(HostsTest, devices=["/dev/net/tun"])
