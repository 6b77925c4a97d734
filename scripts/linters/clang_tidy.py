"""Runs clang-tidy on several files at once, and reports the findings in those files only.

Nearly all of clang-tidy's time goes to library headers, so the files are concatenated into one
translation unit. Including them would turn off the checks that apply to the main file only.
"""

import json
import re
import shlex
import subprocess
import tempfile
from pathlib import Path

# Debian's default, version 14, cannot parse the ranges of g++ 12's library.
PROGRAM = "clang-tidy-16"
TREE = Path("build/lint")
COMPILE_ERROR = "[clang-diagnostic-error]"
DIAGNOSTIC_START = re.compile(r"^(?=(?:.+:\d+:\d+: )?(?:warning|error): )", re.MULTILINE)


def compiler_flags() -> list[str]:
    """Returns the include directories and definitions of all targets together."""
    subprocess.run(["cmake", "-S", Path.cwd(), "-B", TREE, "-G", "Ninja", "-DMERIDIAN_TESTS=ON",
                    "--no-warn-unused-cli",
                    "-DCMAKE_EXPORT_COMPILE_COMMANDS=ON"], stdout=subprocess.DEVNULL, check=True)
    entries = json.loads((TREE / "compile_commands.json").read_text())
    words = (word for entry in entries for word in shlex.split(entry["command"]))
    return list(dict.fromkeys(word for word in words if word.startswith(("-I", "-D", "-std="))))


def diagnostics(files: list[Path], flags: list[str]) -> list[str]:
    """Returns all diagnostics of one translation unit, located in the original files."""
    lines: list[str] = []
    origins: list[str] = []
    for path in files:
        own = [f'#include "{path}"'] if path.suffix == ".h" else path.read_text().split("\n")
        lines += own
        origins += [f"{path}:{number + 1}" for number in range(len(own))]
    folders = sorted({f"-iquote{path.parent}" for path in files})
    with tempfile.NamedTemporaryFile("w", suffix=".cc", dir=TREE.resolve()) as unit:
        unit.write("\n".join(lines))
        unit.flush()
        result = subprocess.run(
            [PROGRAM, "--quiet", "--header-filter=.*", "--warnings-as-errors=-*", unit.name, "--",
             "-w", *flags, *folders], capture_output=True, text=True)
    if result.returncode != 0 and COMPILE_ERROR not in result.stdout:
        raise OSError(f"{PROGRAM} failed:\n{result.stdout}{result.stderr}")
    output = re.sub(re.escape(unit.name) + r":(\d+)", lambda match: origins[int(match[1]) - 1],
                    result.stdout)
    return DIAGNOSTIC_START.split(output)


def check_batch(files: list[Path], flags: list[str]) -> str:
    found = diagnostics(files, flags)
    if len(files) > 1 and any(COMPILE_ERROR in text for text in found):
        # Two of the files may define the same name, which is no mistake.
        middle = len(files) // 2
        return check_batch(files[:middle], flags) + check_batch(files[middle:], flags)
    return "".join(text for text in found
                   if COMPILE_ERROR in text or Path(text.split(":")[0]).resolve() in files)


def check(files: list[Path]) -> str:
    """Returns the findings, or nothing if the files are clean."""
    flags = compiler_flags()
    batches: dict[str, list[Path]] = {}
    for path in files:
        is_program = path.stem.endswith("_fuzz") or "\nint main(" in path.read_text()
        batch = str(path) if is_program else "tests" if path.parts[0] == "tests" else "product"
        batches.setdefault(batch, []).append(path.resolve())
    return "".join(check_batch(batch, flags) for batch in batches.values())
