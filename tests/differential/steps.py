"""What the test sends, and how that is printed."""

import re
from dataclasses import dataclass

SCANS = {"SCAN", "HSCAN", "SSCAN", "ZSCAN"}
PICKS = {"SPOP", "SRANDMEMBER", "HRANDFIELD", "RANDOMKEY", "ZRANDMEMBER"}
LISTINGS = {"KEYS", "DBSIZE", "RANDOMKEY"}


@dataclass(frozen=True)
class Command:
    """`calls` are the commands that a generated script runs; it returns an array of replies."""
    words: tuple
    keys: tuple = ()
    calls: tuple = ()

    @property
    def name(self):
        return self.words[0].decode().upper()

    def __str__(self):
        return " ".join(map(quoted, self.words))


@dataclass(frozen=True)
class Step:
    """Commands that are sent to one node at once. The next step waits for all their replies."""
    node: int
    commands: tuple

    @property
    def keys(self):
        return {key for command in self.commands for key in command.keys}

    def __str__(self):
        return f"node {self.node + 1}: " + "\n        ".join(map(str, self.commands))


def command(*words, keys=(), calls=()):
    return Command(tuple(word if isinstance(word, bytes) else str(word).encode() for word in words),
                   tuple(keys), tuple(calls))


def quoted(word):
    """Writes a word as redis-cli reads it."""
    if re.fullmatch(rb"[!#-&(-\[\]-~]+", word):
        return word.decode()
    return '"' + re.sub(rb'[^ -~]|["\\]', lambda c: b"\\x%02x" % c[0][0], word).decode() + '"'
