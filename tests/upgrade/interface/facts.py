"""Facts map a subject to the statements that are true of it.

    "meridian load --window": {"takes a value", "default 256", "at most 4096"}
    "GET /kv/plain":          {"status 200", ".value is a string"}

A later release may add subjects and statements, and must keep the others. Three kinds of statement
differ: the bounds "at least" and "at most" may widen, and "requires" may go but not come.
"""

import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

Facts = dict[str, set[str]]
KINDS = {str: "a string", bool: "a boolean", int: "a number", float: "a number", list: "an array",
         dict: "an object"}
# A member with such a name is an entry of a table, such as a bucket or a process, and not a field.
ENTRY_NAME = re.compile(r"\d.*|.*-\d+")


def shape(value: Any, path: str = "") -> Iterator[str]:
    """Yields the type of each field. A null stands for a value that is not known yet."""
    if value is not None and path:
        yield f"{path} is {KINDS[type(value)]}"
    if isinstance(value, dict):
        for name, member in value.items():
            yield from shape(member, f"{path}.{'*' if ENTRY_NAME.fullmatch(name) else name}")
            if name == "error" and isinstance(member, str) and " " not in member:
                yield f"{path}.error = {member}"
    elif isinstance(value, list):
        for element in value:
            yield from shape(element, f"{path}[]")


def _bound(statements: set[str], kind: str, otherwise: str) -> float:
    return float(next((one.removeprefix(kind) for one in statements if one.startswith(kind)),
                      otherwise))


def broken(recorded: set[str], found: set[str]) -> list[str]:
    """Returns the statements of one subject that a program could notice."""
    def holds(statement: str) -> bool:
        if statement.startswith("at least "):
            return _bound(found, "at least ", "-inf") <= _bound(recorded, "at least ", "")
        if statement.startswith("at most "):
            return _bound(found, "at most ", "inf") >= _bound(recorded, "at most ", "")
        return statement.startswith("requires ")

    return sorted([*(one for one in recorded - found if not holds(one)),
                   *(one for one in found - recorded if one.startswith("requires "))])


def breaks(recorded: Facts, found: Facts) -> list[str]:
    """Returns each break as its subject and its statement."""
    lines = []
    for subject, statements in recorded.items():
        if subject in found:
            lines += [f"{subject}: {one}" for one in broken(statements, found[subject])]
        else:
            lines.append(f"{subject}: exists")
    return lines


def save(facts: Facts, file: Path) -> None:
    """Each subject has a line, which its statements follow with an indent."""
    file.write_text("".join(f"{subject}\n" + "".join(f"\t{one}\n" for one in sorted(facts[subject]))
                            for subject in sorted(facts)))


def load(file: Path) -> Facts:
    facts: Facts = {}
    statements: set[str] = set()
    for line in file.read_text().splitlines():
        if line.startswith("\t"):
            statements.add(line[1:])
        else:
            statements = facts[line] = set()
    return facts
