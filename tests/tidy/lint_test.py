#!/usr/bin/env python3
"""Runs the real linters of `scripts/lint --new` on a small repository that has no history."""

import os
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
LINTERS = ROOT / "scripts/linters"

# Every linter would object to one of these.
OLD_FILES = {
    "src/old.h": "#pragma once\ninline int old_function() { return 1; }\n",
    "src/old.cc": "int another_old_function() { return 2; }\n",
    "src/old.py": "import os\nLIMIT = 1\ndef untyped(argument): return argument\n",
    "src/old.js": "const unused = 1;\nexport function old(untyped) { return untyped; }\n",
    "old-script": "#!/bin/sh\necho unquoted argument $1\n",
    "CMakeLists.txt": "cmake_minimum_required(VERSION 3.25)\nproject(Old CXX)\n"
                      "add_library(old src/old.cc)\n",
    ".gitignore": "build\n",
}


class LintTest(unittest.TestCase):

    def setUp(self):
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        subprocess.run(["git", "init", "--quiet", self.root], check=True)
        shutil.copy(ROOT / ".clang-tidy", self.root)
        self.write(OLD_FILES)
        baseline = self.python("-c", "import new_files; print(new_files.baseline_text(), end='')",
                               PYTHONPATH=str(LINTERS))
        self.write({"scripts/linters/baseline.txt": baseline.stdout})

    def write(self, files):
        for name, text in files.items():
            (self.root / name).parent.mkdir(parents=True, exist_ok=True)
            (self.root / name).write_text(text)

    def python(self, *arguments, **environment):
        return subprocess.run([sys.executable, "-B", *arguments], cwd=self.root, text=True,
                              env=os.environ | environment, capture_output=True)

    def lint(self, status, *arguments, **environment):
        result = self.python(LINTERS / "lint_new.py", *arguments, **environment)
        self.assertEqual(result.returncode, status, result.stdout + result.stderr)
        return result.stdout + result.stderr

    def test_each_linter_reports_new_files(self):
        cases = {
            "src/new.h": ("int bad_name();\n", ":1:.*identifier-naming"),
            "tests/a_test.cc": ("int* Null() { return 0; }\n", ":1:.*use-nullptr"),
            "tests/b_test.cc": ("namespace a { class B; }\nusing a::B;\n", ":2:.*unused-using"),
            "apps/broken.cc": ("\nint main() { return missing; }\n", ":2:.*undeclared"),
            "tests/new_test.py": ("import os\n", ":1:.*F401"),
            "tests/shell-script": ("#!/usr/bin/env bash\necho $1\n", ":2:.*SC2086"),
            "tests/new.mjs": ("missing();\n", r"\n.*no-undef"),
            "tests/node-script": ("#!/usr/bin/env node\nmissing();\n", r"\n.*no-undef"),
            "python-script": ("#!/usr/bin/env python3\nA: int = ''\n", ":2:.*Incompatible"),
            "src/new.js": ("export const a = Math.abs('');\n", r"\(1,.*TS2345"),
        }
        self.write({name: text for name, (text, _) in cases.items()})
        output = self.lint(1)
        for name, (_, finding) in cases.items():
            self.assertRegex(output, name + finding)

    def test_included_old_files_and_the_types_of_tests_are_not_checked(self):
        source = '#include "old.h"\nstatic int SameName() { return old_function(); }\n'
        self.write({
            "src/a.cc": source,
            "src/b.cc": source,
            "src/new.py": "import old\nprint(old.LIMIT)\n",
            "src/new.js": "import { old } from './old.js';\nold(process.pid);\n",
            "tests/new_test.py": "def check(value):\n    assert value\n",
            "tests/new.mjs": "export const same = (value) => value;\n",
        })
        self.assertIn("new files: 6", self.lint(0))

    def test_a_neighbour_of_one_file_hides_no_header_of_another(self):
        self.write({
            "CMakeLists.txt": OLD_FILES["CMakeLists.txt"] + "include_directories(src)\n",
            "src/a/old.h": "#pragma once\ninline int Near() { return 1; }\n",
            "src/a/a.cc": '#include "old.h"\nint UsesNear() { return Near(); }\n',
            "src/b/b.cc": '#include "old.h"\nint UsesFar() { return old_function(); }\n',
            "counting/clang-tidy-22":
                f'#!/bin/sh\necho run >> runs\nexec {shutil.which("clang-tidy-22")} "$@"\n',
        })
        (self.root / "counting/clang-tidy-22").chmod(0o755)
        self.lint(0, "src", PATH=f"{self.root}/counting:{os.environ['PATH']}")
        self.assertEqual((self.root / "runs").read_text(), "run\n")

    def test_tests_may_use_the_same_names_and_are_still_checked(self):
        text = ("namespace a {{\nnamespace {{\nint Same() {{ return 1; }}\nint {}();\n"
                "}}  // namespace\n}}  // namespace a\n")
        self.write({"tests/one_test.cc": text.format("Fine"),
                    "tests/other_test.cc": text.format("badly_named")})
        output = self.lint(1, "tests")
        self.assertIn("other_test.cc:4:", output)
        self.assertNotIn("runs again", output)

    def test_moved_and_edited_files_stay_old(self):
        (self.root / "src").rename(self.root / "lib")
        (self.root / "old-script").unlink()
        self.write({"renamed": OLD_FILES["old-script"] + "echo one more argument $2\n"})
        self.assertIn("new files: 0", self.lint(0))

    def test_a_copy_is_new(self):
        self.write({"copy": OLD_FILES["old-script"]})
        self.assertIn("SC2086", self.lint(1))

    def test_a_missing_linter_fails(self):
        self.write({"new.sh": "#!/bin/sh\n"})
        (self.root / "git").symlink_to(shutil.which("git"))
        self.assertIn("shellcheck is not installed", self.lint(1, PATH=str(self.root)))

    def test_a_misspelled_path_is_refused(self):
        self.assertIn("does not exist", self.lint(2, "scr"))


if __name__ == "__main__":
    unittest.main()
