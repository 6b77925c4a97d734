"""Copies of this machine to install packages on, and to throw away.

    enter_namespaces()
    machine = Machine()
    machine.run("dpkg", "--install", "/meridian.deb")

Its files are an overlay over those of this machine: what is written goes to memory and is gone with
the program. No systemd runs there; `start` starts a service as its unit says.
"""

import os
import re
import shlex
import subprocess
import sys
import unittest
from pathlib import Path

SOURCE = Path(__file__).resolve().parent.parent.parent
IN_NAMESPACES = "MERIDIAN_TEST_IN_NAMESPACES"
PLACE = Path("/mnt")
SKIPPED = 77  # the exit status, as script_tests.cmake knows it


class NotHere(Exception):
    """This machine cannot be copied; the text says why."""


def enter_namespaces(devices=()):
    """Runs this program again, with mounts, processes and a network that end with it."""
    if IN_NAMESPACES in os.environ:
        subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
        mount("tmpfs", PLACE)
        mount("tmpfs", Path("/run"))  # where `ip netns` keeps names
        return
    if os.geteuid() != 0:
        raise NotHere("only root may install packages")
    for device in devices:
        try:
            os.close(os.open(device, os.O_RDWR))
        except OSError as error:
            raise NotHere(str(error)) from error
    unshare = ["unshare", "--mount", "--net", "--pid", "--fork", "--kill-child", "--mount-proc"]
    mount_overlay = f"mount -t tmpfs tmpfs {PLACE} && cd {PLACE} && mkdir upper work root && " \
                    "mount -t overlay overlay -o lowerdir=/,upperdir=upper,workdir=work root"
    tried = subprocess.run([*unshare, "sh", "-c", mount_overlay], capture_output=True, text=True)
    if tried.returncode != 0:
        raise NotHere(f"no namespaces and overlays may be made here: {tried.stderr.strip()}")
    os.environ[IN_NAMESPACES] = "1"
    os.execvp(unshare[0], [*unshare, sys.executable, *sys.argv])


def run_on_machines(test_case, devices=()):
    """The main program of a test: its first argument says where the binaries are."""
    try:
        enter_namespaces(devices)
    except NotHere as reason:
        print(f"skipped: {reason}")
        sys.exit(SKIPPED)
    if len(sys.argv) < 2:
        sys.exit(f"{Path(sys.argv[0]).name}: say where the binaries are; see the top of this file")
    test_case.binaries = Path(sys.argv.pop(1)).resolve()
    unittest.main()


def make_package(binaries, folder):
    made = subprocess.run([SOURCE / "scripts/package", "--binaries", binaries, "--output", folder],
                          env={**os.environ, "DPKG_DEB_COMPRESSOR_TYPE": "none"},
                          stdout=subprocess.PIPE, text=True, check=True)
    return Path(made.stdout.splitlines()[-1])


def mount(kind, place, *options):
    place.mkdir(exist_ok=True)
    subprocess.run(["mount", "-t", kind, kind, place, *options], check=True)


class Machine:

    def __init__(self, name="machine", network=None):
        """`network`: the name of the network namespace that it is in; without it, that of the test.
        A machine takes the place of the one that had its name before."""
        place = PLACE / name
        self.root = place / "root"
        self.enter = ["nsenter", f"--net=/run/netns/{network}"] if network else []
        self.enter += ["chroot", self.root]
        mount("tmpfs", place)
        for folder in ["upper", "work"]:
            (place / folder).mkdir()
        mount("overlay", self.root, "-o",
              f"lowerdir=/,upperdir={place}/upper,workdir={place}/work")
        mount("proc", self.root / "proc")
        mount("tmpfs", self.root / "run")
        mount("tmpfs", self.root / "tmp", "-o", "mode=1777")
        subprocess.run(["mount", "--rbind", "/dev", self.root / "dev"], check=True)
        # Without it dpkg does not index all manual pages again, which takes five seconds each time.
        (self.root / "var/lib/man-db/auto-update").unlink(missing_ok=True)

    def run(self, *command):
        """What the command prints. Its failure is one of the test."""
        done = subprocess.run([*self.enter, *command], text=True, stdin=subprocess.DEVNULL,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        if done.returncode != 0:
            raise AssertionError(f"{shlex.join(command)}: status {done.returncode}\n{done.stdout}")
        return done.stdout

    def write_program(self, name, text):
        """Puts a script in place of a program that the machine may or may not have."""
        program = self.root / "usr/local/bin" / name
        program.write_text(text)
        program.chmod(0o755)

    def start(self, template, instance):
        """Starts an instance of the unit: its command, user, environment and folder of state."""
        unit = read_unit(self.root / "lib/systemd/system" / template, instance)
        [user], [group], [command] = unit["User"], unit["Group"], unit["ExecStart"]
        for folder in unit.get("StateDirectory", []):
            self.run("install", "--directory", f"--mode={unit['StateDirectoryMode'][0]}",
                     f"--owner={user}", f"--group={group}", f"/var/lib/{folder}")
        return subprocess.Popen([
            *self.enter, "setpriv", f"--reuid={user}", f"--regid={group}", "--init-groups",
            "--no-new-privs", "env", "--ignore-environment", *unit["Environment"],
            *shlex.split(command)])


def read_unit(file, instance):
    """The settings of a unit, key -> values, for this instance."""
    text = file.read_text(encoding="utf-8").replace("\\\n", " ").replace("%i", instance)
    settings = {}
    for key, value in re.findall(r"^(\w+)=(.*)$", text, re.MULTILINE):
        settings.setdefault(key, []).append(value)
    return settings
