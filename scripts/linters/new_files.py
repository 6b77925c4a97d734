"""Finds the source files that were added after release 0.2.

A shallow clone has no history, so baseline.txt lists that release's source files. Each path is
followed by the checksums of a sample of its lines, which identify the file after a move.
"""

import re
import subprocess
import zlib
from pathlib import Path

BASELINE = Path("scripts/linters/baseline.txt")
SAMPLE_SIZE = 10
SUFFIXES = {".cc": "c++", ".h": "c++", ".py": "python", ".sh": "shell", ".bash": "shell",
            ".js": "javascript", ".mjs": "javascript", ".cjs": "javascript", ".ts": "typescript"}
INTERPRETERS = {rb"python[\d.]*": "python", rb"(ba|da)?sh": "shell", rb"node(js)?": "javascript"}


def language(path: Path) -> str | None:
    """Returns the language that the file's suffix or its #! line names."""
    if path.suffix in SUFFIXES:
        return SUFFIXES[path.suffix]
    with path.open("rb") as file:
        first_line = file.readline(200)
    for interpreter, name in INTERPRETERS.items():
        if re.match(rb"#!.*\b" + interpreter + rb"\b", first_line):
            return name
    return None


def source_files() -> list[Path]:
    """Returns the source files that git tracks or would add."""
    listed = subprocess.run(["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard"],
                            stdout=subprocess.PIPE, text=True, check=True).stdout
    paths = {Path(name) for name in listed.split("\0")}
    return sorted(path for path in paths
                  if path.is_file() and not path.is_symlink() and language(path))


def line_checksums(path: Path) -> set[str]:
    """Leaves out short lines, includes and the like, which unrelated files have in common."""
    lines = {line.strip() for line in path.read_bytes().splitlines()} if path.is_file() else set()
    distinctive = {line for line in lines if len(line) > 15
                   and not re.match(rb"#include|#!|import |(\}  // )?namespace", line)}
    return {f"{zlib.crc32(line):08x}"[:6] for line in distinctive or lines}


def baseline_text() -> str:
    """Returns the baseline of the checkout in the working directory."""
    return "".join(f"{path}\t{' '.join(sorted(line_checksums(path))[:SAMPLE_SIZE])}\n"
                   for path in source_files())


def new_files() -> list[Path]:
    """An old file has moved if most of its sample has left its path and is in an added file."""
    entries = (line.split("\t") for line in BASELINE.read_text().splitlines())
    samples = {Path(name): set(sample.split()) for name, sample in entries}
    added = {path: line_checksums(path) for path in source_files() if path not in samples}
    for old_path, sample in samples.items():
        best = max(added, key=lambda path: len(sample & added[path]), default=None)
        if best and (len(sample & added[best]) > len(sample) / 2
                     >= len(sample & line_checksums(old_path))):
            del added[best]
    return list(added)
