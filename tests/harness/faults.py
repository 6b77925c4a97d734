"""Fills disks, makes them hang and silences host names, for the processes of one test only."""

import contextlib
import errno
import fcntl
import os
import select
import shutil
import socket
import subprocess
from collections.abc import Iterable, Iterator
from pathlib import Path

from .layout import HOST
from .programs import isolate_mounts, isolate_network

MEBIBYTE = 1 << 20
DISK_BYTES = 2048 * MEBIBYTE
# A tmpfs cannot shrink below its contents, which may grow by this much while it is measured.
GROWTH_BYTES = 128 * MEBIBYTE
DNS_PORT = 53
SILENT_LOOKUP_SECONDS = 20


class Unavailable(Exception):
    """This machine does not allow the fault."""


def _prepare(*command: str | Path) -> None:
    if not shutil.which(command[0]):
        raise Unavailable(f"{command[0]} is not installed")
    done = subprocess.run(command, capture_output=True, text=True)
    if done.returncode != 0:
        raise Unavailable(f"{command[0]} failed: {done.stderr.strip()}")


def _mount(cleanup: contextlib.ExitStack, target: Path, *arguments: str | Path) -> None:
    if not isolate_mounts():
        raise Unavailable("no mount namespace may be made here")
    _prepare("mount", *arguments, target)
    cleanup.callback(subprocess.check_call, ["umount", "--lazy", target])


class SmallDisk:
    """A tmpfs at a new folder. It and its files end with `cleanup`."""

    def __init__(self, folder: Path, cleanup: contextlib.ExitStack) -> None:
        self._folder = folder
        folder.mkdir(parents=True)
        _mount(cleanup, folder, "-t", "tmpfs", "-o", f"size={DISK_BYTES}", "tmpfs")

    def _resize(self, size: int) -> None:
        subprocess.run(["mount", "-o", f"remount,size={size}", self._folder], check=True)

    @contextlib.contextmanager
    def filled(self, free_bytes: int) -> Iterator[None]:
        """The disk shrinks first, so that filling it takes little memory."""
        self._resize(shutil.disk_usage(self._folder).used + free_bytes + GROWTH_BYTES)
        filler = self._folder / "filler"
        with filler.open("wb", buffering=0) as file:
            try:
                while shutil.disk_usage(self._folder).free > free_bytes:
                    file.write(bytes(MEBIBYTE))
            except OSError as error:
                if error.errno != errno.ENOSPC:
                    raise
        try:
            yield
        finally:
            filler.unlink()
            self._resize(DISK_BYTES)


class SyncGates:
    """Can hold up the syncs of each process that has `settings` in its environment."""

    def __init__(self, folder: Path) -> None:
        self._folder = folder
        folder.mkdir(parents=True)
        library = folder / "sync_gate.so"
        _prepare("cc", "-shared", "-fPIC", "-o", library, Path(__file__).with_name("sync_gate.c"))
        self.settings = {"LD_PRELOAD": str(library), "SYNC_GATES": str(folder)}

    @contextlib.contextmanager
    def closed(self, pid: int) -> Iterator[None]:
        with (self._folder / str(pid)).open("w") as gate:
            fcntl.flock(gate, fcntl.LOCK_EX)
            yield


class HostNames:
    """Until `cleanup`, these names mean the loopback, and the name server never answers."""

    def __init__(self, folder: Path, names: Iterable[str], cleanup: contextlib.ExitStack) -> None:
        if not isolate_network():
            raise Unavailable("no network namespace may be made here")
        self._names = ["localhost", *names]
        self._hosts = folder / "hosts"
        self._server = cleanup.enter_context(socket.socket(type=socket.SOCK_DGRAM))
        self._server.bind((HOST, DNS_PORT))
        folder.mkdir(parents=True)
        self._publish(set())
        (folder / "resolv.conf").write_text(
            f"nameserver {HOST}\nsearch .\noptions timeout:{SILENT_LOOKUP_SECONDS} attempts:1\n")
        (folder / "nsswitch.conf").write_text("hosts: files dns\n")
        for file in folder.iterdir():
            _mount(cleanup, Path("/etc", file.name), "--bind", file)

    def _publish(self, silent: set[str]) -> None:
        """Each line keeps its place, so a lookup meanwhile finds the names that stay."""
        with open(os.open(self._hosts, os.O_WRONLY | os.O_CREAT, 0o644), "w") as file:
            file.writelines(f"{'#' if name in silent else ' '}{HOST} {name}\n"
                            for name in self._names)

    @contextlib.contextmanager
    def silenced(self, names: Iterable[str]) -> Iterator[None]:
        self._publish(set(names))
        try:
            yield
        finally:
            self._publish(set())

    def has_unanswered_query(self) -> bool:
        return bool(select.select([self._server], [], [], 0)[0])
