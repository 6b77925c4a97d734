"""Reads a node's disk with RocksDB's `ldb` (docs/storage.md), without changing them."""

import subprocess

# In format 2, a vote's version, slot and two ballots come before its flag `open`.
NUMBERS_BEFORE_OPEN = 6


def scan(disk, column):
    printed = subprocess.run(["ldb", f"--db={disk}", f"--column_family={column}",
                              "--ignore_unknown_options", "--hex", "scan"],
                             check=True, stdout=subprocess.PIPE, text=True).stdout
    pairs = (line.split() for line in printed.splitlines())
    return {bytes.fromhex(pair[0][2:]): bytes.fromhex(pair[-1][2:]) for pair in pairs}


def is_open(vote):
    ends_of_varints = [place for place, byte in enumerate(vote) if byte < 0x80]
    return vote[ends_of_varints[NUMBERS_BEFORE_OPEN - 1] + 1] == 1


def open_votes(disk):
    """Returns the votes that may hold rows. In format 3 that is each partition's last one."""
    return [vote for key, vote in scan(disk, "meta").items()
            if key.startswith(b"ballot") or (key.startswith(b"slot") and is_open(vote))]


def values_in(records, values):
    """Returns those of the values that occur in any record."""
    joined = b"\0".join(records)
    return {value for value in values if value.encode() in joined}
