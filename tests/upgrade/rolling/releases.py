"""Knows the earlier releases, builds them from git, and builds this one from the work tree."""

import os
import shlex
import shutil
import subprocess
from dataclasses import dataclass
from pathlib import Path

from tests.harness import ROOT
from tests.harness.checks import require
from tests.harness.programs import PROGRAMS, copy_programs


@dataclass(frozen=True)
class Release:
    name: str
    commit: str
    format: int


# This release opens the disks of these. docs/changelog.md has the whole table.
RELEASES = {one.name: one for one in (Release("0.2", "8fd20b4", 2), Release("0.3", "be4f266", 3),
                                      Release("0.4", "94637dd", 4), Release("0.5", "92dda91c", 5))}
PREVIOUS = "0.5"
# A system of an older format takes this one when it is opened.
OLDEST_RUN_FORMAT = 5
NEWEST_FORMAT = 6
# Scripts finalize an upgrade with these arguments of `meridian`.
FINALIZE = ("upgrade", "finalize", "--yes")
# Every earlier release can read a topology with these settings.
SETTINGS = ("partitions: 16",)
# The C++ client as the conformance suite drives it. No package has it.
CPP_RUNNER = "conformance_runner"
RELEASE_PROGRAMS = {**PROGRAMS, "meridian-bench": "app_meridian_bench", CPP_RUNNER: CPP_RUNNER}


def _run(folder: Path, *command: str | Path) -> None:
    status = subprocess.run(command, cwd=folder).returncode
    require(status == 0, f"`{' '.join(map(str, command))}` exited with {status}")


def install_dependencies() -> None:
    _run(ROOT, ROOT / "scripts/install-dependencies")


def extract(release: Release, target: Path, *paths: str) -> Path:
    """Copies these paths of the release's source, or all of it, out of git."""
    found = subprocess.run(["git", "cat-file", "-e", f"{release.commit}^{{commit}}"], cwd=ROOT,
                           capture_output=True)
    require(found.returncode == 0,
            f"release {release.name} (commit {release.commit}) is not in this checkout's history; "
            "in a shallow clone, run `git fetch --unshallow` first")
    target.mkdir(parents=True, exist_ok=True)
    archive = target.resolve() / "source.tar"
    _run(ROOT, "git", "archive", "--output", archive, release.commit, *paths)
    _run(target, "tar", "--extract", "--file", archive)
    archive.unlink()
    return target


def build(source: Path, programs: dict[str, str] = PROGRAMS) -> Path:
    """Builds the release preset, and returns the folder of its programs."""
    jobs = os.environ.get("MERIDIAN_JOBS", str(len(os.sched_getaffinity(0))))
    _run(source, "cmake", "--preset", "release", "--log-level=WARNING")
    _run(source, "cmake", "--build", "build/release", "-j", jobs, "--target", *programs.values())
    return source / "build/release/bin"


def programs_of(release: Release, prebuilt: Path | None = None) -> Path:
    """Returns the folder of the release's programs. Unless they are prebuilt, they are built once.

    An interrupted build goes on where it stopped.
    """
    if prebuilt:
        _require_release(release, prebuilt)
        return prebuilt.resolve()
    kept = ROOT / "build/releases" / release.name  # It exists only once it is complete.
    if not kept.is_dir():
        print(f"building release {release.name}; the result is kept in {kept}", flush=True)
        work = kept.with_name(f"{release.name}.partial")
        built = build(extract(release, work / "source"), RELEASE_PROGRAMS)
        copy_programs(built, work / "bin", RELEASE_PROGRAMS).rename(kept)
        shutil.rmtree(work)
    return kept


def _require_release(release: Release, folder: Path) -> None:
    """Releases up to 0.3 all report 0.1.0, so the commands that each has added tell them apart."""
    for program in PROGRAMS:
        require((folder / program).is_file(), f"{folder} has no program {program}")
    found = version_of(folder).rpartition(".")[0]
    if found == "0.1":
        listed = subprocess.run([folder / "meridian", "--help"], capture_output=True, text=True)
        found = ("0.3" if "\n  upgrade " in listed.stdout else
                 "0.2" if "\n  backup " in listed.stdout else "0.1")
    require(found == release.name,
            f"{folder} has the programs of release {found or 'unknown'}, not {release.name}")


def held_to_protocol(folder: Path, protocol: int, target: Path) -> Path:
    """Returns a folder of servers that found a system as the release of that protocol would."""
    target.mkdir()
    for program in ("meridiand", "meridian-gateway"):
        (target / program).write_text(
            f'#!/bin/sh\nexec {shlex.quote(str(folder / program))} --protocol {protocol} "$@"\n')
        (target / program).chmod(0o755)
    return target


def version_of(folder: Path) -> str:
    return subprocess.run([folder / "meridian", "--version"], capture_output=True,
                          text=True).stdout.strip()
