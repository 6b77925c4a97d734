"""Runs the archive of scripts/image as a container engine would, in namespaces.

The root is always read-only, and a container has no capabilities. It needs root, and a network
namespace of its own for the bridge: see tests/isolated.
"""

import itertools
import json
import os
import shlex
import shutil
import signal
import socket
import ssl
import subprocess
import tarfile
import tempfile
import unittest
from pathlib import Path

from tests.harness import ROOT
from tests.harness.checks import eventually
from tests.harness.resp import Connection

VOLUME = "/var/lib/meridian"
BRIDGE = "containers"
BRIDGE_ADDRESS = "10.88.0.1"
DEVICES = ["null", "zero", "random", "urandom"]


def run(*command, code=0, **options):
    """Returns the standard output of a command that must exit with `code`, or else its errors."""
    done = subprocess.run(command, text=True, capture_output=True, timeout=300, **options)
    if done.returncode != code:
        raise AssertionError(f"{command} exited with {done.returncode}\n{done.stdout}{done.stderr}")
    return done.stderr if code else done.stdout


class Image:
    def __init__(self, archive, root):
        self.root = root
        with tarfile.open(archive) as files:
            [manifest] = json.load(files.extractfile("manifest.json"))
            self.tags = manifest["RepoTags"]
            self.config = json.load(files.extractfile(manifest["Config"]))["config"]
            for name in manifest["Layers"]:
                with tarfile.open(fileobj=files.extractfile(name)) as layer:
                    self.add(layer)

    def add(self, layer):
        """An entry whose name begins with .wh. deletes a file of the layers below."""
        kept = []
        for entry in layer:
            path = self.root / entry.name
            if not path.name.startswith(".wh."):
                kept.append(entry)
            elif path.name == ".wh..wh..opq":
                run("rm", "-rf", "--", *path.parent.glob("*"))
            else:
                run("rm", "-rf", "--", path.with_name(path.name.removeprefix(".wh.")))
        layer.extractall(self.root, kept, numeric_owner=True)


class Network:
    """A bridge, and a file of host names that all containers share. No address is used twice."""

    def __init__(self, hosts):
        # Without a MAC address, a bridge borrows a port's. When that container ends, the others
        # cannot reach the host until their ARP entries expire.
        run("ip", "link", "add", "name", BRIDGE, "address", "02:00:0a:58:00:01", "type", "bridge")
        run("ip", "address", "add", f"{BRIDGE_ADDRESS}/24", "dev", BRIDGE)
        run("ip", "link", "set", BRIDGE, "up")
        self.hosts, self.names, self.numbers = hosts, {}, itertools.count(2)
        hosts.touch(0o644)
        self.publish()

    def close(self):
        run("ip", "link", "delete", BRIDGE)

    def publish(self):
        """The file is mounted, so it is overwritten in place, and it is never empty meanwhile."""
        lines = ["127.0.0.1 localhost", *(f"{at} {name}" for name, at in self.names.items())]
        with self.hosts.open("r+") as file:
            file.write("\n".join(lines).ljust(8191) + "\n")

    def address_of(self, name):
        if address := self.names.get(name):
            return address
        raise OSError(f"{name} does not resolve")

    def attach(self, pid, names):
        number = next(self.numbers)
        address, link = f"10.88.0.{number}", f"veth{number}"
        run("ip", "link", "add", link, "type", "veth", "peer", "name", "eth0", "netns", str(pid))
        run("ip", "link", "set", link, "master", BRIDGE, "up")
        run("nsenter", f"--target={pid}", "--net", "ip", "-batch", "-",
            input=f"link set lo up\naddress add {address}/24 dev eth0\nlink set eth0 up\n")
        self.names |= dict.fromkeys(names, address)
        self.publish()
        return address

    def detach(self, address):
        self.names = {name: at for name, at in self.names.items() if at != address}
        self.publish()


class Container:
    """`mounts` has a source, a target and "ro" or "rw" for each. `user` is "UID:GID"."""

    def __init__(self, image, network, log, arguments=(), *, names=(), mounts=(), environment=None,
                 user=None):
        self.image, self.network, self.log = image, network, log
        self.user = user or image.config["User"]
        self.environment = image.config["Env"] + list(map("=".join, (environment or {}).items()))
        command = image.config["Entrypoint"] + list(arguments)
        setup = ["echo", "read _", *self.mount_commands(mounts)]
        setup.append(f"exec chroot {image.root} {shlex.join(self.as_user(command))} >&2")
        with log.open("w") as output:
            self.process = subprocess.Popen(
                ["unshare", "--net", "--mount", "--pid", "--ipc", "--uts", "--cgroup",
                 "--kill-child", "sh", "-ec", "\n".join(setup)],
                stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=output)
        # The shell writes a line once it is in its namespaces, and then waits for its network.
        with self.process.stdin as go, self.process.stdout as began:
            assert began.readline(), self.logs()
            parent = self.process.pid
            self.pid = int(Path(f"/proc/{parent}/task/{parent}/children").read_text())
            self.address = network.attach(self.pid, names)
            go.write(b"\n")

    def mount_commands(self, mounts):
        root = self.image.root
        yield f"mount --bind {root} {root}"
        yield f"mount -t proc proc {root}/proc"
        yield f"mount -t tmpfs -o mode=755 tmpfs {root}/dev"
        yield f"mount -t tmpfs -o mode=755 tmpfs {root}/sys"
        yield f"ln -s /proc/self/fd {root}/dev/fd"
        for number, name in enumerate(["stdin", "stdout", "stderr"]):
            yield f"ln -s /proc/self/fd/{number} {root}/dev/{name}"
        devices = [(Path("/dev", name), f"/dev/{name}", "rw") for name in DEVICES]
        for source, target, mode in sorted([*devices, (self.network.hosts, "/etc/hosts", "ro"),
                                            *mounts], key=lambda mount: mount[1]):
            # A link such as /var/run must be followed within the image.
            yield f"at={root}$(chroot {root} realpath --canonicalize-missing {target})"
            yield f"[ -e $at ] || {'mkdir -p' if source.is_dir() else 'touch'} $at"
            yield f"mount --bind -o {mode} {source} $at"
        yield f"mount -o remount,bind,ro {root}"

    def as_user(self, command):
        user, group = self.user.split(":")
        return ["env", "--ignore-environment", f"--chdir={self.image.config['WorkingDir']}",
                *self.environment, "setpriv", f"--reuid={user}", f"--regid={group}",
                "--clear-groups", "--no-new-privs", "--bounding-set=-all", *command]

    def inside(self, *command):
        return ["nsenter", f"--target={self.pid}", "--all", "--root", *self.as_user(command)]

    def execute(self, *command, code=0):
        return run(*self.inside(*command), code=code)

    def succeeds(self, *command):
        assert self.process.poll() is None, f"the container has ended:\n{self.logs()}"
        return subprocess.run(self.inside(*command), capture_output=True).returncode == 0

    def await_health(self):
        kind, *command = self.image.config["Healthcheck"]["Test"]
        assert kind == "CMD"
        # Until then, the container's root is still that of the machine.
        eventually(self.logs)
        eventually(lambda: self.succeeds(*command))

    def beside(self, *command, **options):
        """Runs a program of this machine for which the container's ports are on localhost."""
        return run("nsenter", f"--target={self.pid}", "--net", *command, **options)

    def logs(self):
        return self.log.read_text()

    def wait(self):
        code = self.process.wait(60)
        self.network.detach(self.address)
        return code

    def stop(self, how=signal.SIGTERM):
        if self.process.poll() is None:
            os.kill(self.pid, how)
        return self.wait()


class ContainerTest(unittest.TestCase):
    """Each test has a folder and a network of its own, and its containers end with it.

    Their logs stay in build/image/logs.
    """

    @classmethod
    def setUpClass(cls):
        folder = Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        cls.image = Image(os.environ["MERIDIAN_IMAGE_ARCHIVE"], folder / "root")

    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.network = Network(self.folder / "hosts")
        self.addCleanup(self.network.close)
        self.numbers = itertools.count()
        self.kept_logs = ROOT / "build/image/logs" / self.id().removeprefix("__main__.")
        shutil.rmtree(self.kept_logs, ignore_errors=True)
        self.kept_logs.mkdir(parents=True)

    def volume(self, name, target=VOLUME):
        """A new volume gets the contents and the owner that its target has in the image."""
        path = self.folder / "volumes" / name
        if not path.exists():
            path.parent.mkdir(exist_ok=True)
            run("cp", "--archive", f"{self.image.root}{target}", path)
        return path

    def launch(self, *arguments, label="container", **options):
        """The caller has to stop the container."""
        log = self.kept_logs / f"{next(self.numbers):02}-{label}.log"
        return Container(self.image, self.network, log, arguments, **options)

    def start(self, *arguments, **options):
        container = self.launch(*arguments, **options)
        self.addCleanup(container.stop, signal.SIGKILL)
        return container

    def connect(self, name, authority=None, password=None):
        """With the text of a CA, the server's certificate must be one for that name."""
        link = socket.create_connection((self.network.address_of(name), 6379), 30)
        if authority:
            context = ssl.create_default_context(cadata=authority)
            link = context.wrap_socket(link, server_hostname=name)
        client = Connection(link)
        self.addCleanup(client.close)
        if password:
            client("AUTH", password)
        return client
