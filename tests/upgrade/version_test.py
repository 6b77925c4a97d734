"""Checks that everything that tells a version tells that of CMakeLists.txt.

    tests/run tests/upgrade/version_test.py BIN_DIR

tests/package checks the Debian package.
"""

import json
import re
import shutil
import subprocess
import sys
import tempfile
import tomllib
import unittest
from pathlib import Path

from tests.harness import ROOT
from tests.harness.layout import region_of, topology_text
from tests.harness.programs import environment, isolate_network
from tests.harness.system import System
from tests.upgrade.rolling.releases import NEWEST_FORMAT, RELEASES

VERSION = re.search(r"project\(Meridian VERSION (\S+)", (ROOT / "CMakeLists.txt").read_text())[1]
PROGRAMS = ("meridian", "meridiand", "meridian-gateway", "meridian-bench", "meridian-sim")
PAGES = [ROOT / "README.md", *ROOT.glob("docs/**/*.md")]
CHANGELOG = ROOT / "docs/changelog.md"
TABLE = {name: (commit, int(format_)) for name, commit, format_ in re.findall(
    r"^\| (\d+\.\d+) \| (\w+) \| (\d+)", CHANGELOG.read_text(), re.MULTILINE)}


class VersionTest(unittest.TestCase):
    binaries: Path

    def new_folder(self) -> Path:
        return Path(self.enterContext(tempfile.TemporaryDirectory(prefix="meridian-")))

    def test_every_program_tells_it_whatever_the_environment_holds(self) -> None:
        wrong = environment() | {"MERIDIAN_TOPOLOGY": "wrong", "MERIDIAN_MEMORY": "wrong"}
        for program in PROGRAMS:
            with self.subTest(program):
                self.assertEqual(subprocess.check_output([self.binaries / program, "--version"],
                                                         env=wrong, text=True), f"{VERSION}\n")

    def test_running_processes_tell_it(self) -> None:
        processes = region_of("us-east", 18900, nodes=1)
        system = System(self.new_folder(), processes)
        self.addCleanup(system.kill_all)
        (system.folder / "topology.yaml").write_text(
            topology_text("version", 1, processes, {"default": "policy: lww"}))
        system.create_secret()
        system.start(self.binaries, system.processes)
        shown = json.loads(system.try_meridian(self.binaries, "upgrade", "status", "--json").stdout)
        for name in system.processes:
            self.assertEqual(system.status(name)["version"], VERSION)
            self.assertEqual(shown["processes"][name]["version"], VERSION)
            for path, line in (("metrics", f'meridian_build_info{{version="{VERSION}"}} 1'),
                               ("openapi.yaml", f"  version: {VERSION}")):
                page = subprocess.check_output(["curl", "--silent", "--noproxy", "*",
                                                f"{system.endpoint(name).url}/{path}"], text=True)
                self.assertIn(line, page.splitlines())

    def test_the_client_packages_have_it(self) -> None:
        package = json.loads((ROOT / "clients/js/package.json").read_text())
        project = tomllib.loads((ROOT / "clients/python/pyproject.toml").read_text())["project"]
        self.assertEqual((package["version"], project["version"]), (VERSION, VERSION))

    def test_cmake_finds_it_for_a_project_that_asks_for_an_earlier_release(self) -> None:
        folder = self.new_folder()
        shutil.copy(self.binaries / "../install/meridian-config-version.cmake", folder)
        (folder / "meridian-config.cmake").touch()
        for wanted, is_found in (("0.5", True), (f"{VERSION} EXACT", True), ("99", False)):
            (folder / "CMakeLists.txt").write_text(
                "cmake_minimum_required(VERSION 3.25)\nproject(user NONE)\n"
                f"find_package(Meridian {wanted} REQUIRED PATHS {folder} NO_DEFAULT_PATH)\n")
            done = subprocess.run(["cmake", "-G", "Ninja", "-S", folder, "-B", folder / "build"],
                                  capture_output=True, text=True)
            self.assertEqual(done.returncode == 0, is_found, f"{wanted}: {done.stderr}")

    def test_the_table_of_releases_is_right(self) -> None:
        for release in RELEASES.values():
            self.assertEqual(TABLE[release.name], (release.commit, release.format))
        self.assertEqual(TABLE[VERSION.rpartition(".")[0]][1], NEWEST_FORMAT)

    def test_the_manual_installs_this_version(self) -> None:
        named = {version for page in PAGES
                 for version in re.findall(r"_([\d.]+)_\w+\.deb", page.read_text())}
        self.assertEqual(named, {VERSION})

    def test_only_the_table_names_a_release_by_its_commit(self) -> None:
        commits = re.compile("|".join({commit for commit, _ in TABLE.values()} - {"unreleased"}))
        files = [*PAGES, *ROOT.glob("src/**/*.cc"), *ROOT.glob("apps/**/*.cc")]
        self.assertEqual([str(file.relative_to(ROOT)) for file in files
                          if file != CHANGELOG and commits.search(file.read_text())], [])


if __name__ == "__main__":
    if len(sys.argv) < 2 or sys.argv[1].startswith("-"):
        sys.exit(__doc__)
    VersionTest.binaries = Path(sys.argv.pop(1)).resolve()
    isolate_network()
    unittest.main()
