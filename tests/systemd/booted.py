"""A host that systemd-nspawn has booted, and the operator's terminal on it."""

import secrets
import shutil
import subprocess
from pathlib import Path

from tests.harness.checks import require, wait_until
from tests.package.hosts_test import HOME, PATH, TERMINAL, USER
from tests.package.machine import PLACE, mount

COMMAND_SECONDS = 300


def make_cgroups():
    """Returns a new cgroup below this process's own, in each hierarchy that systemd arranges."""
    lines = Path("/proc/self/cgroup").read_text().splitlines()
    own = dict(line.split(":", 2)[1:] for line in lines)
    mounts = {"": ""} if "name=systemd" not in own else {"name=systemd": "systemd", "": "unified"}
    # systemd keeps the two hierarchies alike, so both folders have the same name.
    leaf = f"meridian-{secrets.token_hex(4)}"
    groups = [Path(f"/sys/fs/cgroup/{place}{own[name]}", leaf)
              for name, place in mounts.items() if name in own]
    for group in groups:
        group.mkdir()
    return groups


def remove_cgroup(group):
    for below in filter(Path.is_dir, group.iterdir()):
        remove_cgroup(below)
    group.rmdir()


class BootedHost:
    """Its files are an overlay over `debian`, and it is in the network namespace of its name."""

    def __init__(self, name, debian):
        self.name = name
        self._place = PLACE / name
        self.root = self._place / "root"
        self._nspawn = None
        mount("tmpfs", self._place)
        for folder in ("upper", "work"):
            (self._place / folder).mkdir()
        mount("overlay", self.root, "-o",
              f"lowerdir={debian},upperdir={self._place}/upper,workdir={self._place}/work")
        with (self.root / "etc/hosts").open("a") as hosts:
            print(f"127.0.0.1 localhost {name}", file=hosts)
        (self.root / "etc/hostname").write_text(f"{name}\n")
        (self.root / "etc/sudoers.d" / USER).write_text(f"{USER} ALL=(ALL) NOPASSWD: ALL\n")
        subprocess.run(["chroot", self.root, "useradd", "--create-home", "--shell=/bin/bash",
                        "--password=*", USER], check=True)

    def give(self, file):
        shutil.copy(file, self.root / HOME)

    def boot(self):
        self._cgroups = make_cgroups()

        def enter_cgroups():
            for group in self._cgroups:
                (group / "cgroup.procs").write_text("0")

        with (self._place / "console").open("w") as console:
            self._nspawn = subprocess.Popen(
                ["systemd-nspawn", "--boot", f"--directory={self.root}", f"--machine={self.name}",
                 f"--network-namespace-path=/run/netns/{self.name}", "--register=no", "--keep-unit",
                 "--link-journal=no", "--resolv-conf=off", "--console=read-only"],
                stdin=subprocess.DEVNULL, stdout=console, stderr=console, preexec_fn=enter_cgroups)
        self._init = wait_until(self._find_init, f"systemd to start on {self.name}")
        wait_until(lambda: self.try_run("systemctl", "is-system-running").stdout.strip()
                   in ("running", "degraded"), f"{self.name} to boot", COMMAND_SECONDS)

    def _find_init(self):
        pid = self._nspawn.pid
        require(self._nspawn.poll() is None,
                f"systemd-nspawn has ended:\n{(self._place / 'console').read_text()}")
        for child in Path(f"/proc/{pid}/task/{pid}/children").read_text().split():
            try:
                if Path(f"/proc/{child}/comm").read_text() == "systemd\n":
                    return child
            except (FileNotFoundError, ProcessLookupError):
                pass  # This one has only prepared the namespaces.
        return None

    def power_off(self):
        if self._nspawn:
            self._nspawn.terminate()  # It asks systemd for an orderly shutdown.
            self._nspawn.wait(COMMAND_SECONDS)
            self._nspawn = None
            for group in self._cgroups:
                remove_cgroup(group)

    def try_run(self, *command):
        return subprocess.run(["nsenter", f"--target={self._init}", "--all", *command], text=True,
                              env={"PATH": f"{PATH}:/usr/sbin"}, stdin=subprocess.DEVNULL,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                              timeout=COMMAND_SECONDS)

    def try_follow(self, commands):
        return self.try_run("setpriv", f"--reuid={USER}", f"--regid={USER}", "--init-groups",
                            "env", f"HOME=/{HOME}", f"PATH={PATH}", "bash", "-c",
                            TERMINAL + commands)

    def follow(self, commands):
        """Returns what the operator's commands print. They must succeed."""
        done = self.try_follow(commands)
        require(done.returncode == 0, f"on {self.name}: {commands}\nstatus {done.returncode}\n"
                                      f"{done.stdout}\n{self.journal()}")
        return done.stdout

    def follow_again(self, commands):
        try:
            return wait_until(lambda: (done := self.try_follow(commands)).returncode == 0 and done,
                              commands).stdout
        except AssertionError:
            return self.follow(commands)  # This fails with the reason.

    def journal(self):
        return self.try_run("journalctl", "--unit=meridian*", "--lines=30").stdout

    def show(self, unit, setting):
        return self.try_run("systemctl", "show", "--value", f"--property={setting}",
                            unit).stdout.strip()
