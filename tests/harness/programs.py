"""Finds, builds and copies the programs, and gives them surroundings of their own."""

import ctypes
import functools
import os
import resource
import shutil
import subprocess
from pathlib import Path

from . import ROOT
from .checks import require

# The values are the targets that build them.
PROGRAMS = {"meridian": "app_meridian", "meridiand": "app_meridiand",
            "meridian-gateway": "app_meridian_gateway"}
RELEASE_BUILD = ROOT / "build/release/bin"
CLONE_NEWNS = 0x20000
CLONE_NEWNET = 0x40000000


def under_test() -> Path:
    """Returns the folder that MERIDIAN_BIN names, or else that of the release preset."""
    return Path(os.environ.get("MERIDIAN_BIN") or RELEASE_BUILD).resolve()


def build() -> Path:
    """Installs what is missing, and returns the folder of the programs."""
    built = subprocess.run([ROOT / "scripts/build", "release", *PROGRAMS.values()])
    require(built.returncode == 0, "the programs could not be built")
    return RELEASE_BUILD


def copy_programs(source: Path, target: Path, programs: dict[str, str] = PROGRAMS) -> Path:
    target.mkdir(parents=True, exist_ok=True)
    for program in programs:
        require((source / program).is_file(), f"{source} has no program {program}")
        shutil.copy(source / program, target)
    return target


def environment() -> dict[str, str]:
    """Leaves out the user's settings, which may name a real system, and this checkout's modules."""
    return {name: value for name, value in os.environ.items()
            if not name.startswith("MERIDIAN_") and name != "PYTHONPATH"}


def isolate_network() -> bool:
    """Gives this program a loopback of its own where that is allowed, so no port is in use."""
    if not shutil.which("ip") or ctypes.CDLL(None).unshare(CLONE_NEWNET) != 0:
        return False
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    return True


@functools.cache
def isolate_mounts() -> bool:
    """Returns whether only this program, and those that it starts, see its further mounts."""
    return (shutil.which("mount") is not None and ctypes.CDLL(None).unshare(CLONE_NEWNS) == 0
            and subprocess.run(["mount", "--make-rprivate", "/"]).returncode == 0)


def raise_file_limit() -> None:
    """Lets this program, and those that it starts, open as many files as may be allowed."""
    most = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (most, most))
