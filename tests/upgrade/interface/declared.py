"""Reads what the programs declare: their --help pages and the OpenAPI description."""

import re
import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import yaml

from tests.harness.programs import environment

from .facts import Facts

PROGRAMS = ("meridian", "meridiand", "meridian-gateway", "meridian-bench")
NUMBER = r"-?\d+(?:\.\d+)?(?:e\+\d+)?"
# Only a default that is a literal is held, because a description may be reworded.
DEFAULT = re.compile(rf"\bdefault:? ({NUMBER}(?=[):;])|'[^']*'|[\w./-]+(?=\)))|(\w+) \(default\)")
RANGE = re.compile(rf"in \[({NUMBER}) - ({NUMBER})\]|[(;] ?({NUMBER}) to ({NUMBER})[;)]")


def _entries(page: str, section: str) -> list[str]:
    listing = page.partition(f"\n{section}:\n")[2].partition("\n\n")[0]
    return re.findall(r"^  \S.*(?:\n   .*)*", listing, re.M)


def _statements(entry: str) -> Iterator[str]:
    if not re.match(r"  \S+ [A-Z]{2,}\b", entry):
        return
    yield "takes a value"
    entry = " ".join(entry.split())
    if default := DEFAULT.search(entry):
        yield f"default {(default[1] or default[2]).strip(chr(39))}"
    if bounds := RANGE.search(entry):
        yield f"at least {bounds[1] or bounds[3]}"
        yield f"at most {bounds[2] or bounds[4]}"
    if variable := re.search(r"\(Env:(\w+)\)", entry):
        yield f"reads {variable[1]}"


def flags(binaries: Path, *command: str) -> Facts:
    """Returns the facts of a command and of all its subcommands."""
    page = subprocess.run([binaries / command[0], *command[1:], "--help"], env=environment(),
                          stdout=subprocess.PIPE, text=True, check=True).stdout
    name = " ".join(command)
    facts: Facts = {name: set()}
    arguments = re.search(r"^Usage:.*", page, re.M)[0].split()[len(command) + 1:]
    arguments = [word for word in arguments if word not in ("[OPTIONS]", "SUBCOMMAND")]
    for number, word in enumerate(arguments, 1):
        facts[name].add(f"takes {'many of ' * ('...' in word)}argument {number}")
        if not word.startswith("["):
            facts[name].add(f"requires argument {number}")
    for entry in _entries(page, "Options"):
        spellings = re.sub(r"\{\w+\}", "", entry.split()[0]).split(",")
        for spelling in spellings:
            facts[f"{name} {spelling}"] = set(_statements(entry))
        if re.search(r"\bREQUIRED\b|\(required[;)]", entry):
            facts[name].add(f"requires {max(spellings, key=len)}")
    for entry in _entries(page, "Subcommands"):
        facts |= flags(binaries, *command, entry.split()[0])
    return facts


def _resolved(part: Any, description: dict[str, Any]) -> Any:
    if isinstance(part, list):
        return [_resolved(element, description) for element in part]
    if not isinstance(part, dict):
        return part
    if "$ref" in part:
        _, _, kind, name = part["$ref"].split("/")
        return _resolved(description["components"][kind][name], description)
    return {name: _resolved(member, description) for name, member in part.items()}


def _input_facts(subject: str, schema: dict[str, Any]) -> Facts:
    statements = {f"accepts {value}" for value in schema.get("enum", [])}
    statements |= {f"requires {name}" for name in schema.get("required", [])}
    statements |= {f"{words} {schema[name]}" for name, words in (
        ("default", "default"), ("minimum", "at least"), ("maximum", "at most")) if name in schema}
    facts = {subject: statements}
    for name, member in schema.get("properties", {}).items():
        facts |= _input_facts(f"{subject}.{name}", member)
    if "items" in schema:
        facts |= _input_facts(f"{subject}[]", schema["items"])
    return facts


def routes(openapi: str) -> Facts:
    """Returns each route with what it takes. The probes find what it answers."""
    description = yaml.safe_load(openapi)
    facts: Facts = {}
    for path, item in _resolved(description["paths"], description).items():
        shared = item.pop("parameters", [])
        for method, operation in item.items():
            route = f"{method.upper()} {re.sub(r'{[^}]*}', '*', path)}"
            facts[route] = {"needs no token"} if operation.get("security") == [] else set()
            for parameter in shared + operation.get("parameters", []):
                if parameter["in"] != "path":
                    name = f"{parameter['in']} {parameter['name']}"
                    facts |= _input_facts(f"{route} {name}", parameter["schema"])
                    if parameter.get("required"):
                        facts[route].add(f"requires {name}")
            for kind, body in operation.get("requestBody", {}).get("content", {}).items():
                facts |= _input_facts(f"{route} {kind}", body["schema"])
    return facts


def has_path(facts: Facts, target: str) -> bool:
    path = re.sub(r"^/ns/\w+|\?.*", "", target)
    patterns = (words[1] for words in map(str.split, facts) if words[0].isupper())
    return any(re.fullmatch(pattern.replace("*", "[^/]+"), path) for pattern in patterns)


def has_command(facts: Facts, words: list[str]) -> bool:
    command = words[0]
    for word in words[1:]:
        if f"{command} {word}" in facts and not word.startswith("-"):
            command += f" {word}"
        elif word.startswith("--"):
            if f"{command} {word}" not in facts and f"{words[0]} {word}" not in facts:
                return False
        elif any(re.match(rf"{command} \w", subject) for subject in facts):
            return False  # The command has subcommands, and this is none of them.
    return True
