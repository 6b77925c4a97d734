"""Runs clang-tidy on several files at once, and reports the findings in those files only.

Most of clang-tidy's time goes to parsing library headers, so the files are concatenated into one
translation unit. Including them would turn off the checks that apply to the main file only.
"""

import json
import re
import shlex
import subprocess
import tempfile
from pathlib import Path

# Earlier versions check all library headers too, which takes three times as long.
PROGRAM = "clang-tidy-22"
TREE = Path("build/lint")
COMPILE_ERROR = "[clang-diagnostic-error]"
INCLUDE = re.compile(r'^#include "([^"]+)"', re.MULTILINE)
LAST_UNNAMED_NAMESPACE = re.compile(
    r"^namespace \{$((?:(?!^\}  // namespace$).)*)^\}(  // namespace\n\}  // namespace \S+\n)\Z",
    re.MULTILINE | re.DOTALL)
DIAGNOSTIC_START = re.compile(r"^(?=(?:.+:\d+:\d+: )?(?:warning|error): )", re.MULTILINE)


def compiler_flags() -> list[str]:
    """Returns the include directories and definitions of all targets together."""
    subprocess.run(["cmake", "-S", Path.cwd(), "-B", TREE, "-G", "Ninja", "-DMERIDIAN_TESTS=ON",
                    "--no-warn-unused-cli",
                    "-DCMAKE_EXPORT_COMPILE_COMMANDS=ON"], stdout=subprocess.DEVNULL, check=True)
    entries = json.loads((TREE / "compile_commands.json").read_text())
    words = (word for entry in entries for word in shlex.split(entry["command"]))
    return list(dict.fromkeys(word for word in words if word.startswith(("-I", "-D", "-std="))))


def with_own_names(text: str, number: int) -> str:
    """Hides the names of a file that ends in its unnamed namespace, as tests do, from others."""
    return LAST_UNNAMED_NAMESPACE.sub(rf"namespace file_{number} {{ namespace {{\1}}}}\2", text)


def own_lines(path: Path, number: int) -> list[str]:
    """Returns the file as part of a unit that is elsewhere, so its neighbours get absolute paths.

    Adding its folder to the search path would hide other files' headers: src/crdt has a types/ too.
    """
    if path.suffix == ".h":
        return [f'#include "{path}"']

    def absolute(include: re.Match[str]) -> str:
        neighbour = path.parent / include[1]
        return f'#include "{neighbour}"' if neighbour.is_file() else include[0]

    return INCLUDE.sub(absolute, with_own_names(path.read_text(), number)).split("\n")


def diagnostics(files: list[Path], flags: list[str]) -> list[str]:
    """Returns all diagnostics of one translation unit, located in the original files."""
    lines: list[str] = []
    origins: list[str] = []
    for path in files:
        own = own_lines(path, len(lines))
        lines += own
        origins += [f"{path}:{number + 1}" for number in range(len(own))]
    with tempfile.NamedTemporaryFile("w", suffix=".cc", dir=TREE.resolve()) as unit:
        unit.write("\n".join(lines))
        unit.flush()
        result = subprocess.run(
            [PROGRAM, "--quiet", "--header-filter=.*", "--warnings-as-errors=-*", unit.name, "--",
             "-w", "-ferror-limit=0", *flags], capture_output=True, text=True)
    if result.returncode != 0 and COMPILE_ERROR not in result.stdout:
        raise OSError(f"{PROGRAM} failed:\n{result.stdout}{result.stderr}")
    output = re.sub(re.escape(unit.name) + r":(\d+)", lambda match: origins[int(match[1]) - 1],
                    result.stdout)
    return DIAGNOSTIC_START.split(output)


def file_of(diagnostic: str) -> Path:
    return Path(diagnostic.split(":")[0]).resolve()


def check_batch(files: list[Path], flags: list[str]) -> str:
    found = diagnostics(files, flags)
    failed = {file_of(text) for text in found if COMPILE_ERROR in text}
    if len(files) > 1 and failed:
        # Two of the files may define the same name, which is no mistake. Each run takes minutes,
        # so the files that failed are set apart at once. Halving is the last resort.
        apart = [path for path in files if path in failed]
        if len(apart) in (0, len(files)):
            apart = files[len(files) // 2:]
        print(f"{PROGRAM} runs again, because these do not compile with the others:",
              *(path.name for path in apart), flush=True)
        rest = [path for path in files if path not in apart]
        return check_batch(rest, flags) + check_batch(apart, flags)
    return "".join(text for text in found if COMPILE_ERROR in text or file_of(text) in files)


def check(files: list[Path]) -> str:
    """Returns the findings, or nothing if the files are clean."""
    flags = compiler_flags()
    batches: dict[str, list[Path]] = {}
    for path in files:
        is_program = path.stem.endswith("_fuzz") or "\nint main(" in path.read_text()
        batch = str(path) if is_program else "tests" if path.parts[0] == "tests" else "product"
        batches.setdefault(batch, []).append(path.resolve())
    return "".join(check_batch(batch, flags) for batch in batches.values())
