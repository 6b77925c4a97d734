"""Lints the files that were added after release 0.2. `scripts/lint --new` runs this.

The working directory is the checkout's root. Arguments limit the run to these files and folders.
Exit status 0: clean; 1: findings, or a linter could not run; 2: wrong usage.
"""

import os
import re
import shutil
import subprocess
import sys
from pathlib import Path
from typing import Callable, NamedTuple

import clang_tidy
from new_files import language, new_files

HERE = Path(__file__).resolve().parent
ESLINT = str(HERE / "node_modules/.bin/eslint")
# These are libraries and commands, although they are below tests/.
TYPED_TEST_TOOLS = ["tests/harness", "tests/drills", "tests/upgrade/rolling"]


def findings(*command: str | Path, **environment: str) -> str:
    """Returns the command's output if it fails, and nothing otherwise."""
    result = subprocess.run(command, env=os.environ | environment, text=True,
                            stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    if result.returncode == 0:
        return ""
    return result.stdout or f"{command[0]} exited with status {result.returncode}\n"


def flake8(files: list[Path]) -> str:
    return findings("flake8", "--isolated", "--max-line-length=100", *files)


def shellcheck(files: list[Path]) -> str:
    return findings("shellcheck", "--external-sources", "--format=gcc", *files)


def eslint(files: list[Path]) -> str:
    return findings(ESLINT, "--config", HERE / "eslint.config.js", "--max-warnings=0", *files)


def is_package(folder: Path) -> bool:
    return (folder / "__init__.py").exists()


def mypy(files: list[Path]) -> str:
    """Checks each folder separately, because two folders may have modules of the same name."""
    return "".join(
        findings("mypy", "--strict", "--follow-imports=silent", "--scripts-are-modules",
                 "--cache-dir=build/lint/mypy", *(path for path in files if path.parent == folder),
                 MYPYPATH="clients/python" + ("" if is_package(folder) else f":{folder}"))
        for folder in sorted({path.parent for path in files}))


def tsc(files: list[Path]) -> str:
    """Drops the errors in imported files, which tsc always checks too."""
    output = findings("tsc", "--noEmit", "--strict", "--allowJs", "--checkJs", "--pretty", "false",
                      "--target", "es2022", "--module", "es2022", "--moduleResolution", "node",
                      "--allowSyntheticDefaultImports", "--skipDefaultLibCheck",
                      "--typeRoots", HERE / "node_modules/@types", "--types", "node", *files)
    return re.sub(r"^(.+?)\(\d+,\d+\): error .*\n(?: .*\n)*",
                  lambda error: error[0] if Path(error[1]) in files else "",
                  output, flags=re.MULTILINE)


class Linter(NamedTuple):
    program: str
    check: Callable[[list[Path]], str]
    languages: set[str]
    checks_tests: bool = True


LINTERS = [
    Linter("flake8", flake8, {"python"}),
    Linter("shellcheck", shellcheck, {"shell"}),
    Linter(ESLINT, eslint, {"javascript"}),
    Linter("mypy", mypy, {"python"}, checks_tests=False),
    Linter("tsc", tsc, {"javascript", "typescript"}, checks_tests=False),
    Linter(clang_tidy.PROGRAM, clang_tidy.check, {"c++"}),
]


def is_source(path: Path) -> bool:
    """Tells source from tests and from the configuration of tools."""
    if any(map(path.is_relative_to, TYPED_TEST_TOOLS)):
        return not path.name.endswith("_test.py")
    return ({"test", "tests", "conformance"}.isdisjoint(path.parent.parts)
            and not path.name.endswith(".config.js"))


def run(linter: Linter, files: list[Path]) -> bool:
    """Prints the linter's findings, and returns whether there were none."""
    chosen = [path for path in files
              if language(path) in linter.languages and (linter.checks_tests or is_source(path))]
    if not chosen:
        return True
    name = Path(linter.program).name
    if shutil.which(linter.program):
        output = linter.check(chosen)
    else:
        output = f"{name} is not installed: run scripts/install-dependencies\n"
    print(f"{output}{name}: {'FAILED' if output else 'passed'}, {len(chosen)} checked", flush=True)
    return not output


def main() -> int:
    scopes = [Path(argument).resolve() for argument in sys.argv[1:] or ["."]]
    for scope in scopes:
        if not scope.exists():
            print(f"scripts/lint: {scope} does not exist", file=sys.stderr)
            return 2
    try:
        files = [path for path in new_files() if any(map(path.resolve().is_relative_to, scopes))]
        print(f"new files: {len(files)}", flush=True)
        results = [run(linter, files) for linter in LINTERS]
    except (OSError, subprocess.CalledProcessError) as error:
        print(f"scripts/lint: {error}", file=sys.stderr)
        return 1
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
