"""Makes in build/systemd what the hosts need, while there is still a network.

    tests/python tests/systemd/prepare.py BINARIES EARLIER_BINARIES      the second may be empty

    debian      a minimal Debian 12. What the packages depend on is downloaded, but not installed.
    current     this release's package
    earlier     the last release's package, made by its own rules, and its source
"""

import os
import shutil
import subprocess
import sys
from pathlib import Path

from tests.harness import ROOT
from tests.package.machine import make_package
from tests.upgrade.rolling import releases

FOLDER = ROOT / "build/systemd"
DEBIAN = FOLDER / "debian"
# The guide asks for no more than these.
PACKAGES = "systemd,systemd-sysv,dbus,sudo,openssh-server,openssh-client,redis-tools"


def run(*command):
    subprocess.run(command, check=True)


def make_debian():
    partial = FOLDER / "debian.partial"
    shutil.rmtree(partial, ignore_errors=True)
    run("unshare", "--mount", "mmdebstrap", "--variant=minbase", f"--include={PACKAGES}",
        '--aptopt=APT::Get::Assume-Yes "true"', "--dpkgopt=force-unsafe-io", "bookworm", partial)
    partial.rename(DEBIAN)


def download_dependencies(package):
    shutil.copy(package, DEBIAN / "tmp/meridian.deb")
    run("chroot", DEBIAN, "apt-get", "install", "-qq", "--download-only", "/tmp/meridian.deb")
    (DEBIAN / "tmp/meridian.deb").unlink()


def make_earlier_package(binaries):
    release = releases.RELEASES[releases.PREVIOUS]
    source = releases.extract(release, FOLDER / "earlier", "CMakeLists.txt", "config", "docs",
                              "packaging", "scripts")
    made = subprocess.run(
        [source / "scripts/package", "--binaries", binaries or releases.programs_of(release),
         "--output", source], env=os.environ | {"DPKG_DEB_COMPRESSOR_TYPE": "none"},
        stdout=subprocess.PIPE, text=True, check=True)
    return Path(made.stdout.splitlines()[-1])


def main(binaries, earlier_binaries):
    for name in ("current", "earlier"):
        shutil.rmtree(FOLDER / name, ignore_errors=True)
        (FOLDER / name).mkdir(parents=True)
    if not DEBIAN.is_dir():
        make_debian()
    shutil.copy("/etc/resolv.conf", DEBIAN / "etc/resolv.conf")
    run("chroot", DEBIAN, "apt-get", "update", "-qq")
    download_dependencies(make_package(binaries, FOLDER / "current"))
    download_dependencies(make_earlier_package(earlier_binaries))


if __name__ == "__main__":
    main(*sys.argv[1:])
