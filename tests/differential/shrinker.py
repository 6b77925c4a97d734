"""Shortens the steps that lead to a mismatch."""

import itertools
import time
from dataclasses import replace

from tests.differential.home_generator import home_keys_of
from tests.differential.steps import Step

FRAME = {"MULTI", "EXEC", "DISCARD", "SCRIPT"}
ATTEMPTS = itertools.count(1)


def renamed(sent, names):
    return replace(sent, words=tuple(names.get(word, word) for word in sent.words),
                   keys=tuple(names[key] for key in sent.keys))


def without_steps(steps, size):
    for at in reversed(range(0, len(steps) - 1, size)):
        yield steps[:at] + steps[min(at + size, len(steps) - 1):]


def without_a_command(steps):
    for at, step in enumerate(steps):
        unframed = tuple(sent for sent in step.commands if sent.name not in FRAME - {"SCRIPT"})
        shorter = [step.commands[:place] + step.commands[place + 1:]
                   for place, sent in enumerate(step.commands) if sent.name not in FRAME]
        if unframed != step.commands and all(sent.name != "WATCH" for sent in unframed):
            shorter.append(unframed)
        for commands in filter(None, shorter):
            yield steps[:at] + [Step(step.node, commands)] + steps[at + 1:]


def shrunk(player, mismatch, keys, protocol, seconds=10):
    """Returns a mismatch of the same command after as few steps as it finds in the time."""
    deadline = time.monotonic() + seconds
    size = len(mismatch.steps)
    while True:
        steps = mismatch.steps
        for shorter in without_steps(steps, size) if size else without_a_command(steps):
            if time.monotonic() > deadline:
                return mismatch
            # Each attempt has new keys, because a deleted key leaves rows behind.
            names = dict(zip(keys, home_keys_of(f"t{next(ATTEMPTS)}")))
            again = [Step(step.node, tuple(renamed(sent, names) for sent in step.commands))
                     for step in shorter]
            found = player.play(again, names.values(), protocol)
            if found and found.command.name == mismatch.command.name:
                mismatch, keys = found, list(names.values())
                break
        else:
            if size == 0:
                return mismatch
            size //= 2
