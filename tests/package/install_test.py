#!/usr/bin/env python3
"""Uses Meridian outside its checkout: from an install prefix, and as a CMake subproject.

    tests/isolated tests/package/install_test.py build/release [CLASS...]

GitTest compiles the client from the last commit. That is slow, so only scripts/nightly runs it.
"""

import json
import os
import shlex
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

SOURCE = Path(__file__).resolve().parents[2]
ONE_NODE = "config/topologies/one-node.yaml"


class ConsumerCase(unittest.TestCase):
    """Each test has a directory with a copy of the consumer project."""

    build: Path

    def setUp(self) -> None:
        folder = self.enterContext(tempfile.TemporaryDirectory(prefix="meridian-install-"))
        self.folder = Path(folder)
        shutil.copytree(SOURCE / "tests/package/consumer", self.folder / "consumer")

    def execute(self, *command: str | Path, status: int = 0) -> str:
        done = subprocess.run(command, cwd=self.folder, text=True, capture_output=True,
                              env={**os.environ, "MERIDIAN_HOME": str(self.folder / "home")})
        self.assertEqual(done.returncode, status, f"{command}\n{done.stdout}{done.stderr}")
        return done.stdout if status == 0 else " ".join(done.stderr.split())

    def configure(self, *options: str, status: int = 0) -> str:
        return self.execute("cmake", "-S", "consumer", "-B", "out", "-G", "Ninja",
                            "-DCMAKE_EXPORT_COMPILE_COMMANDS=ON", *options, status=status)

    def assert_nothing_leaks(self) -> None:
        entries = json.loads((self.folder / "out/compile_commands.json").read_text())
        [command] = [entry["command"] for entry in entries if entry["file"].endswith("/cart.cc")]
        flags = {word for word in shlex.split(command) if word.startswith("-")}
        self.assertEqual(flags - {"-isystem", "-std=gnu++20", "-o", "-c"},
                         {"-Wall", "-Wextra", "-Werror"})
        self.assertNotRegex((self.folder / "out/CMakeCache.txt").read_text().lower(),
                            "rocksdb|lua5|gtest|hiredis|spdlog|prometheus|libcurl|dygraph")

    def assert_consumer_works(self, meridian: Path, topology: Path) -> None:
        self.assert_nothing_leaks()
        self.execute("ninja", "-C", "out", "-j", "1", "all", "everything")
        self.addCleanup(self.execute, meridian, "dev", "down")
        self.execute(meridian, "dev", "up", "--topology", topology)
        self.assertEqual(self.execute("out/cart", topology, "milk"), "milk\n")
        self.assertEqual(self.execute(meridian, "get", "cart", "--raw").strip(), "milk")


class PrefixTest(ConsumerCase):

    def setUp(self) -> None:
        super().setUp()
        self.prefix = self.folder / "prefix"
        self.execute("cmake", "--install", self.build, "--prefix", "prefix")

    def test_a_program_works_with_a_prefix_that_was_moved(self) -> None:
        moved = self.prefix.rename(self.folder / "another place")
        self.configure(f"-DCMAKE_PREFIX_PATH={moved}")
        self.assertNotIn(f"{SOURCE}/", (self.folder / "out/build.ninja").read_text())
        self.assert_consumer_works(moved / "bin/meridian", moved / "share/meridian" / ONE_NODE)

    @unittest.skipIf(Path("/etc/meridian").exists(), "this machine has a topology of its own")
    def test_the_sandbox_finds_its_default_topology(self) -> None:
        meridian = self.prefix / "bin/meridian"
        self.addCleanup(self.execute, meridian, "dev", "down")
        self.execute(meridian, "dev", "up")
        self.execute(meridian, "put", "cart", "milk", "--region", "ap-south")

    def test_the_units_start_the_installed_programs(self) -> None:
        for program in ["meridiand", "meridian-gateway"]:
            unit = self.prefix / f"lib/systemd/system/{program}@.service"
            self.assertIn(f'ExecStart="{self.prefix}/bin/{program}" --topology', unit.read_text())

    def test_another_version_of_boost_is_refused(self) -> None:
        (self.folder / "boost").mkdir()
        (self.folder / "boost/version.hpp").write_text('#define BOOST_LIB_VERSION "1_70"\n')
        said = self.configure(f"-DCMAKE_PREFIX_PATH={self.prefix}",
                              f"-DMERIDIAN_BOOST_INCLUDE={self.folder}", status=1)
        self.assertRegex(said, r"built with Boost 1\.\d+, but .* has Boost 1\.70")

    def test_missing_dependencies_are_named(self) -> None:
        said = self.configure(f"-DCMAKE_PREFIX_PATH={self.prefix}",
                              "-DCMAKE_IGNORE_PATH=/usr/include", status=1)
        self.assertRegex(said, r"were not found: .*zmq\.hpp")


class SourceTest(ConsumerCase):

    def test_a_subproject_leaves_its_parent_alone(self) -> None:
        self.configure("-DREPOSITORY=unused", "-DCOMMIT=unused",
                       f"-DFETCHCONTENT_SOURCE_DIR_MERIDIAN={SOURCE}")
        self.assert_nothing_leaks()
        self.execute("cmake", "--install", "out", "--prefix", "prefix")
        self.assertFalse((self.folder / "prefix").exists())

    def test_warnings_are_errors_only_in_a_build_with_tests(self) -> None:
        for options, strict in [([], False), (["-DMERIDIAN_TESTS=ON"], True),
                                (["-DMERIDIAN_TESTS=OFF"], False)]:
            self.execute("cmake", "-S", SOURCE, "-B", "out", "-G", "Ninja", *options)
            rules = (self.folder / "out/build.ninja").read_text()
            self.assertEqual("-Werror" in rules, strict, options)

    def test_sharing_the_cache_does_not_make_a_warning_fatal(self) -> None:
        command = [str(SOURCE / "cmake/share-cache"), "c++", "-Wno-error", "-c", "one.cc"]
        (self.folder / "one.cc").write_text("#warning tolerated\n")
        self.execute(*command)
        self.assertTrue((self.folder / "one.o").exists())
        (self.folder / "one.cc").write_text("#error refused\n")
        self.assertIn("refused", self.execute(*command, status=1))

    def test_only_a_crash_over_a_precompiled_header_is_retried(self) -> None:
        crash = "internal compiler error: in gt_pch_save"
        for error, failures, runs, status in [(crash, 1, 2, 0), (crash, 9, 3, 1),
                                              ("error: expected a name", 9, 1, 1)]:
            (self.folder / "runs").write_text("")
            compiler = (f"echo >> runs; [ $(wc -l < runs) -gt {failures} ] && exit 0; "
                        f"echo {error} >&2; exit 1")
            said = self.execute(SOURCE / "cmake/retry-header", "sh", "-c", compiler, status=status)
            self.assertEqual(said.count(error), status)
            self.assertEqual((self.folder / "runs").read_text(), "\n" * runs)

    def test_a_precompiled_header_is_a_cache_hit_beside_its_last_build(self) -> None:
        (self.folder / "one.h").write_text("int One();\n")
        (self.folder / "one.cc").write_text("\n")
        for source in ("one.h", "one.cc"):
            os.utime(self.folder / source, (1, 1))  # ccache distrusts a file that is new.
        ccache = ["env", f"CCACHE_DIR={self.folder}/cache",
                  "CCACHE_SLOPPINESS=pch_defines,time_macros,include_file_ctime", "ccache"]
        for flag in ("-Wno-error", "-Werror"):
            self.execute(SOURCE / "cmake/share-cache", *ccache, "c++", flag, "-x", "c++-header",
                         "-include", self.folder / "one.h", "-o", "one.h.gch", "-c", "one.cc")
        self.assertIn("direct_cache_hit\t1", self.execute(*ccache, "--print-stats"))


class GitTest(ConsumerCase):

    def test_a_program_works_with_a_git_url(self) -> None:
        commit = self.execute("git", "-C", SOURCE, "rev-parse", "HEAD").strip()
        self.configure(f"-DREPOSITORY={SOURCE.as_uri()}", f"-DCOMMIT={commit}")
        self.assert_consumer_works(self.build / "bin/meridian", SOURCE / ONE_NODE)
        self.assertEqual([path.name for path in self.folder.rglob("*.a")], ["libmeridian.a"])


if __name__ == "__main__":
    if len(sys.argv) < 2:
        sys.exit(__doc__)
    ConsumerCase.build = Path(sys.argv.pop(1)).resolve()
    unittest.main(defaultTest=["PrefixTest", "SourceTest"])
