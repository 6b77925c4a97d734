"""Runs an earlier release's clients and command line against the upgraded system.

The clients play the conformance cases that need only a region, and read what the load has written.
"""

import importlib.util
import json
import sys
from pathlib import Path
from types import ModuleType, SimpleNamespace
from typing import Any

from tests.harness.checks import require
from tests.harness.layout import nodes_of
from tests.harness.system import System

from .ledger import Ledger
from .load import COUNTER, MEMBERS

RUNNERS = {"js": ("node", "runner.mjs"), "python": (sys.executable, "runner.py")}
# The cases use fixed keys, so each language has its own copies of their namespaces.
POLICIES = {"default": "siblings", "latest": "lww"}
NAMESPACES = {f"{language}-{name}": f"policy: {policy}"
              for language in RUNNERS for name, policy in POLICIES.items()}


class CaseSystem:
    """Stands for the class System of clients/conformance."""

    def __init__(self, system: System, binaries: Path, language: str, region: str) -> None:
        nodes = nodes_of(list(system.processes.values()), region)
        self.names: dict[str, str] = {}
        # From 0.3 on, the suite has fake regions. No case that is played here asks them.
        self.scripted = SimpleNamespace(load=lambda script: None, requests=[])
        self.client: dict[str, Any] = {
            "regions": {region: [system.endpoint(node.name).url for node in nodes]},
            "timeout_ms": 20_000}
        if system.login:
            self.client |= {"token": system.login.token, "authority": system.login.authority}
        self._system = system
        self._binaries = binaries
        self._language = language

    def own_namespace(self, name: str) -> str:
        return f"{self._language}-{name}" if name in POLICIES else name

    def meridian(self, *arguments: str) -> str:
        return self._system.meridian(self._binaries, *map(self.own_namespace, arguments))


def _conformance_cases(folder: Path, target: CaseSystem) -> list[Any]:
    cases = [case for name in ("values.json", "types.json")
             for case in json.loads((folder / name).read_text())
             if not any("script" in step for step in case["steps"])]
    for step in (step for case in cases for step in case["steps"] if "call" in step):
        namespace = step.setdefault("namespace", {})
        namespace["name"] = target.own_namespace(namespace.get("name", "default"))
    return cases


def _ledger_case(ledger: Ledger) -> dict[str, Any]:
    return {"name": "What was written during the upgrade can be read", "steps": [
        {"on": [query.split("/")[3:]], "call": call, "wanted": {"returned": ledger.expected(query)}}
        for query, call in ((COUNTER, "value"), (MEMBERS, "members"))]}


def _load_suite(folder: Path) -> ModuleType:
    """The modules import each other by their bare names, so each comes after those it needs."""
    for name in ("links", "scripted", "race", "system", "conformance"):
        file = folder / f"{name}.py"
        if file.exists():
            spec = importlib.util.spec_from_file_location(name, file)
            assert spec and spec.loader
            sys.modules[name] = importlib.util.module_from_spec(spec)
            spec.loader.exec_module(sys.modules[name])
    return sys.modules["conformance"]


def check_client(system: System, source: Path, binaries: Path, language: str, region: str,
                 ledger: Ledger) -> int:
    """Returns the number of cases, all of which have passed."""
    folder = source / "clients/conformance"
    conformance = _load_suite(folder)
    target = CaseSystem(system, binaries, language, region)
    cases = [*_conformance_cases(folder, target), _ledger_case(ledger)]
    interpreter, script = RUNNERS[language]
    runner = conformance.Runner([interpreter, folder / script], system.folder / "topology.yaml")
    try:
        for case in cases:
            trouble = conformance.play_case(case, runner, target)
            require(not trouble, f"the old {language} client: {case['name']}: {trouble}")
    finally:
        status = runner.close()
    require(status == 0, f"the old {language} client exited with {status}")
    return len(cases)


def check_command_line(system: System, binaries: Path, ledger: Ledger) -> None:
    def expect(command: str, output: object) -> None:
        printed = system.meridian(binaries, *command.split())
        require(str(output) in printed.split(), f"`meridian {command}` printed {printed!r}")

    system.meridian(binaries, "put", "greeting", "hello", "--level", "each_quorum",
                    "--timeout-ms", "20000")
    expect("get greeting --region ap-south --raw", "hello")
    expect("counter get visits --region eu-west", ledger.expected(COUNTER))
    expect("set list visitors", ledger.expected(MEMBERS)[0])
    for command in ("del greeting", "status", "lag", "topology status", "region status",
                    "restore backup --check"):
        system.meridian(binaries, *command.split())


def check_backups(system: System, old: Path, new: Path) -> None:
    """Requires a finalized system, of which the old command line had made one backup before."""
    def files() -> dict[Path, bytes]:
        return {file: file.read_bytes() for folder in ("backup", "fresh")
                for file in system.folder.glob(f"{folder}/*/*")}

    saved = files()
    for command in ("backup backup", "backup backup --full", "backup fresh", "restore backup"):
        done = system.try_meridian(old, *command.split())
        require(done.returncode == 2 and "upgrade the command line" in done.stderr,
                f"the old `meridian {command}` should be refused, but exited with "
                f"{done.returncode}: {done.stdout}{done.stderr}")
        require(files() == saved, f"the old `meridian {command}` has changed the backups")
    done = system.try_meridian(new, "restore", "fresh", "--check")
    require("there is no backup" in done.stderr, f"a refused backup has left this: {done.stdout}")

    system.meridian(new, "backup", "backup")
    listed = system.meridian(new, "backup", "backup", "--list").splitlines()[1:]
    require([line.split()[-1] for line in listed] == ["full", "incremental"],
            f"the new command line should continue the old chain, but lists {listed}")
    system.meridian(new, "restore", "backup", "--check")
    for option in ("--check", "--namespace=latest"):
        done = system.try_meridian(old, "restore", "backup", option)
        require(done.returncode != 0 and "is newer than" in done.stderr,
                f"the old `restore {option}` should refuse a new backup, but exited with "
                f"{done.returncode}: {done.stdout}{done.stderr}")
