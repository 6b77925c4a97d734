"""Plays the cases of this folder to a client, against a system that it starts.

    tests/run clients/conformance/conformance.py [--only FILE,FILE] BINARIES RUNNER...

for instance: tests/run clients/conformance/conformance.py build/release/bin node clients/conformance/runner.mjs

A runner makes the calls that it reads, a line of JSON each, and answers each with a line. README.md has the
words of cases and of runners.
"""

import argparse
import json
import os
import subprocess
import sys
import time
from pathlib import Path

from clients.conformance.race import race
from clients.conformance.system import stage
from tests.harness.checks import poll

FOLDER = Path(__file__).resolve().parent
PATIENCE_SECONDS = 30
RACE_TIMEOUT_MS = 2000  # A write that reached a dying node waits this long.


class Runner:
    """The client's side."""

    def __init__(self, command, topology):
        self.process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True,
                                        env={**os.environ, "MERIDIAN_TOPOLOGY": str(topology)})

    def begin(self, request):
        self.process.stdin.write(json.dumps(request) + "\n")
        self.process.stdin.flush()

    def end(self):
        answer = self.process.stdout.readline()
        if not answer:
            raise RuntimeError(f"the runner has ended with {self.process.wait()}")
        return json.loads(answer)

    def ask(self, request):
        self.begin(request)
        return self.end()

    def close(self):
        self.process.stdin.close()
        return self.process.wait(timeout=PATIENCE_SECONDS)


def filled_in(part, names):
    """A part of a case, with what the names after a '$' stand for."""
    if isinstance(part, str) and part.startswith("$"):
        return names[part[1:]]
    if isinstance(part, dict) and part.keys() == {"times", "text"}:
        return part["text"] * part["times"]
    if isinstance(part, dict) and "times" in part:
        return [filled_in(part["each"], {**names, "index": str(index)}) for index in range(part["times"])]
    if isinstance(part, list):
        return [filled_in(each, names) for each in part]
    if isinstance(part, dict):
        return {name: filled_in(each, names) for name, each in part.items()}
    return part


def matches(told, wanted):
    """An object may have more members than are wanted."""
    if isinstance(wanted, dict):
        return isinstance(told, dict) and all(matches(told.get(name), each) for name, each in wanted.items())
    if isinstance(wanted, list):
        return isinstance(told, list) and len(told) == len(wanted) and all(map(matches, told, wanted))
    return told == wanted


def play(step, runner, system, names):
    """Makes the call, while `during` happens to the system. What is wrong with the answer, or None."""
    call = {name: part for name, part in step.items() if name not in ("wanted", "save", "during", "eventually")}
    script = call.pop("script", [])
    system.scripted.load(script)
    runner.begin(filled_in(call, names))
    for command in step.get("during", []):
        system.meridian(*command.split())
    told = runner.end()
    if not matches(system.scripted.requests, [exchange.get("request", {}) for exchange in script]):
        return f"{json.dumps(call)}\n    sent {json.dumps(system.scripted.requests)}"
    if "save" in step and "returned" in told:
        names[step["save"]] = told["returned"].get("cursor") or told["returned"]["context"]
    wanted = filled_in(step.get("wanted", {}), names)
    if matches(told, wanted) and ("error" in wanted or "error" not in told):
        return None
    return f"{json.dumps(call)}\n    wanted {json.dumps(wanted)}\n    told   {json.dumps(told)}"


def play_patiently(step, runner, system, names):
    """As often as it takes, if it is to be so eventually."""
    return poll(lambda: play(step, runner, system, names), PATIENCE_SECONDS if "eventually" in step else 0,
                until=lambda trouble: trouble is None)


def play_race(step, runner, system, names):
    """The rival is a second process, which lists the regions in the opposite order."""
    client = {**filled_in(system.client, names), "timeout_ms": RACE_TIMEOUT_MS}
    runner.ask({"client": client})
    rival = Runner(runner.process.args, system.box.topology)
    try:
        rival.ask({"client": {**client, "regions": dict(reversed(client["regions"].items()))}})
        return race(step["race"], [runner.ask, rival.ask],
                    lambda: [system.meridian(*command.split()) for command in step["during"]])
    finally:
        rival.close()


def play_case(case, runner, system):
    """Each begins with a client of its own. The first trouble, or None."""
    names = dict(system.names)
    for step in [{"client": system.client}, *case["steps"]]:
        trouble = None
        if "meridian" in step:
            system.meridian(*step["meridian"].split())
        elif "race" in step:
            trouble = play_race(step, runner, system, names)
        elif "client" in step:
            runner.begin({"client": filled_in({**system.client, **step["client"]}, names)})
            runner.end()
        else:
            trouble = play_patiently(step, runner, system, names)
        if trouble:
            return trouble
    return None


def play_files(paths, binaries, command, without, is_encrypted=False):
    """How many cases failed."""
    failed = 0
    with stage(binaries, is_encrypted) as system:
        runner = Runner(command, system.box.topology)
        for case in (case for path in paths for case in json.loads(path.read_text(encoding="utf-8"))):
            if case.get("needs") in without.split(","):
                print(f"left out     {case['name']}", flush=True)
                continue
            begun = time.monotonic()
            trouble = play_case(case, runner, system)
            print(f"{'failed' if trouble else 'ok'}  {time.monotonic() - begun:5.2f} s  {case['name']}", flush=True)
            if trouble:
                print(f"    {trouble}", flush=True)
                failed += 1
        if runner.close() != 0:
            failed += 1
    return failed


def main():
    arguments = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    arguments.add_argument("--only", default="values,types,conditions,batches,changes,faults,encrypted", help="files of cases")
    arguments.add_argument("--without", default="", help="leaves out the cases that need one of these")
    arguments.add_argument("binaries", help="the folder of `meridian`")
    arguments.add_argument("runner", nargs=argparse.REMAINDER)
    told = arguments.parse_args()
    paths = [FOLDER / f"{name}.json" for name in told.only.split(",")]
    encrypted = [path for path in paths if path.stem == "encrypted"]
    failed = play_files([path for path in paths if path not in encrypted], told.binaries, told.runner, told.without)
    if encrypted:
        failed += play_files(encrypted, told.binaries, told.runner, told.without, is_encrypted=True)
    if failed:
        sys.exit(f"{failed} failed")


if __name__ == "__main__":
    main()
