"""Checks that scripts install what they need, on a pretended machine that has no packages."""

import os
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
# Each notes its call. A script ends at the first ninja, and has touched nothing by then.
STUBS = {"dpkg-query": "exit 1", "apt-cache": "", "apt-get": "", "cmake": "", "npm": "exit 1",
         "ninja": "exit 1", "id": "echo 1000", "sudo": '[ "$1" != tee ] || cat'}
NEED_ONLY_PYTHON = {"far_apart.py", "tidy.py", "install-dependencies"}
# These install through the Python file that is named beside them.
IN_PYTHON = {"drill": "tests/harness/programs.py", "soak": "tests/harness/programs.py",
             "upgrade-test": "tests/upgrade/rolling/releases.py",
             "weaken-rules": "scripts/weaken_rules.py"}


def scripts_in(folder):
    return sorted(path for path in folder.iterdir() if path.is_file() and os.access(path, os.X_OK))


class DependenciesTest(unittest.TestCase):

    def setUp(self):
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        for folder in ["scripts", "benchmarks", "clients/python", "tests"]:
            shutil.copytree(ROOT / folder, self.root / folder,
                            ignore=shutil.ignore_patterns("node_modules", "*.cc", "*.h"))
        (self.root / "stubs").mkdir()
        for name, body in STUBS.items():
            self.stub(name, body)

    def stub(self, name: str, body: str) -> None:
        stub = self.root / "stubs" / name
        stub.write_text(f'#!/bin/sh\necho {name} "$@" >> "{self.root}/calls"\n{body}\n')
        stub.chmod(0o755)

    def asked_of_apt(self, *arguments: str, lacking: str = "nothing") -> set[str]:
        """Returns the words of the install command. `lacking` is a pattern of the shell."""
        self.stub("apt-cache", f'case $2 in {lacking}) echo "Candidate: (none)" ;;'
                               ' --*) ;; *) echo "Candidate: 1.0" ;; esac')
        self.stub("sudo", 'case $* in tee*) cat ;; *" install "*) exit 1 ;; esac')
        calls = self.calls_of("scripts/install-dependencies", *arguments)
        return set(calls.partition("apt-get install ")[2].splitlines()[0].split())

    def calls_of(self, *command):
        (self.root / "calls").write_text("")
        path = f"{self.root}/stubs:{os.environ['PATH']}"
        variables = os.environ | {"PATH": path, "MERIDIAN_BIN": ""}
        done = subprocess.run(command, cwd=self.root, env=variables, text=True,
                              capture_output=True, timeout=60)
        self.assertNotEqual(done.returncode, 0, done.stdout + done.stderr)
        return (self.root / "calls").read_text()

    def test_the_plain_tests_need_no_browser_and_no_linter(self) -> None:
        plain, everything = self.asked_of_apt("test"), self.asked_of_apt()
        self.assertLess(self.asked_of_apt("build") | {"iproute2", "nodejs", "redis-server"}, plain)
        self.assertLess(plain, everything)
        self.assertLess({"chromium", "clang-tidy-22", "php-cli"}, everything - plain)

    def test_packages_have_the_names_of_the_host(self) -> None:
        lacking = {"libtcmalloc-minimal4", "chromium", "clang-tidy-22"}
        usual, here = self.asked_of_apt(), self.asked_of_apt(lacking="|".join(lacking))
        self.assertEqual(usual - here, lacking)
        self.assertEqual(here - usual, {"libtcmalloc-minimal4t64", "chromium-browser"})

    def test_a_package_under_its_other_name_counts_as_installed(self) -> None:
        self.stub("dpkg-query", 'case $3 in *t64) echo "install ok installed" ;; esac')
        self.assertNotIn("tcmalloc", " ".join(self.asked_of_apt("test")))

    def test_the_drill_builds_with_what_it_has_installed(self):
        self.assertRegex(self.calls_of("scripts/drill"),
                         r"install .*librocksdb-dev(.|\n)*\ncmake .*-DMERIDIAN_TESTS=OFF\nninja")

    def test_every_benchmark_installs_before_it_measures(self):
        arguments = {"replication": ["repair"], "redis": ["cpu"], "scale": ["ycsb"],
                     "prepare": ["redis", "build/optimized/bin"]}
        for script in scripts_in(self.root / "benchmarks"):
            with self.subTest(script.name):
                calls = self.calls_of(script, *arguments.get(script.name, []))
                self.assertRegex(calls, r"install .*librocksdb-dev")

    def test_a_script_in_python_installs_python_first(self):
        for tool in ["bash", "dirname", "cat"]:
            (self.root / "stubs" / tool).symlink_to(shutil.which(tool))
        for name in IN_PYTHON:
            (self.root / "calls").write_text("")
            subprocess.run([f"scripts/{name}"], cwd=self.root, env={"PATH": f"{self.root}/stubs"},
                           capture_output=True, timeout=60)
            self.assertRegex((self.root / "calls").read_text(), r"install .* python3\n", name)

    def test_every_script_names_an_installer(self):
        for script in scripts_in(ROOT / "scripts"):
            if script.name in NEED_ONLY_PYTHON:
                continue
            text = (ROOT / IN_PYTHON.get(script.name, script)).read_text()
            self.assertRegex(text, r"(?m)^[^#\n]*scripts/(install-dependencies|build)\b", script)


if __name__ == "__main__":
    unittest.main()
