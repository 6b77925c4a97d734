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
IN_PYTHON = {"drill": "drills/*.py", "soak": "drills/*.py", "upgrade-test": "upgrade/*.py",
             "weaken-rules": "weaken_rules.py"}


def scripts_in(folder):
    return sorted(path for path in folder.iterdir() if path.is_file() and os.access(path, os.X_OK))


class DependenciesTest(unittest.TestCase):

    def setUp(self):
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        for folder in ["scripts", "benchmarks", "clients/python"]:
            shutil.copytree(ROOT / folder, self.root / folder,
                            ignore=shutil.ignore_patterns("node_modules"))
        (self.root / "stubs").mkdir()
        for name, body in STUBS.items():
            stub = self.root / "stubs" / name
            stub.write_text(f'#!/bin/sh\necho {name} "$@" >> "{self.root}/calls"\n{body}\n')
            stub.chmod(0o755)

    def calls_of(self, *command):
        (self.root / "calls").write_text("")
        path = f"{self.root}/stubs:{os.environ['PATH']}"
        done = subprocess.run(command, cwd=self.root, env=os.environ | {"PATH": path}, text=True,
                              capture_output=True, timeout=60)
        self.assertNotEqual(done.returncode, 0, done.stdout + done.stderr)
        return (self.root / "calls").read_text()

    def test_the_drill_builds_with_what_it_has_installed(self):
        self.assertRegex(self.calls_of("scripts/drill"),
                         r"install .*librocksdb-dev(.|\n)*\ncmake .*-DMERIDIAN_TESTS=OFF\nninja")

    def test_every_benchmark_installs_before_it_measures(self):
        arguments = {"collection": ["churn"], "redis": ["cpu"], "scale": ["ycsb"],
                     "prepare": ["outage", "build/optimized/bin"]}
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
            sources = script.parent.glob(IN_PYTHON.get(script.name, script.name))
            text = "".join(source.read_text() for source in sources)
            self.assertRegex(text, r"(?m)^[^#\n]*scripts/(install-dependencies|build)\b", script)


if __name__ == "__main__":
    unittest.main()
