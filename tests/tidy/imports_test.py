"""No program in Python changes where modules are looked for. tests/python sets that for all."""

import ast
import contextlib
import unittest

from scripts.linters.new_files import language, source_files
from tests.harness import ROOT

FORBIDDEN = {"sys.path", "site.addsitedir"}


def lines_that_touch_the_path(source):
    def names(node):
        if isinstance(node, ast.ImportFrom):
            return {f"{node.module}.{one.name}" for one in node.names}
        return {ast.unparse(node)} if isinstance(node, ast.Attribute) else set()

    return [node.lineno for node in ast.walk(ast.parse(source)) if names(node) & FORBIDDEN]


class ImportsTest(unittest.TestCase):
    def test_each_kind_of_edit_is_found(self):
        for edit in ("sys.path.insert(0, x)", "sys.path += [x]", "from sys import path",
                     "site.addsitedir(x)"):
            self.assertEqual(lines_that_touch_the_path(edit), [1], edit)
        self.assertEqual(lines_that_touch_the_path("os.path.join('sys.path')"), [])

    def test_no_file_edits_the_path(self):
        with contextlib.chdir(ROOT):
            found = [f"{path}:{line}" for path in source_files() if language(path) == "python"
                     for line in lines_that_touch_the_path(path.read_bytes())]
        self.assertEqual(found, [], "import by the full name, and start it with tests/run")


if __name__ == "__main__":
    unittest.main()
