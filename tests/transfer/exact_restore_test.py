"""Undoes seeded mistakes with `restore --exact`, and tries its preview. SEED varies them."""

import os
import pty
import random
import subprocess
import unittest

from tests.harness.case import SandboxTest
from tests.harness.checks import eventually
from tests.harness.resp import Connection

SEED = int(os.environ.get("SEED", "1"))
RESTORE = "meridian restore saved -n cache"
LATER = 2**41
READS = {b"+string": ("GET",), b"+set": ("SMEMBERS",), b"+hash": ("HGETALL",),
         b"+zset": ("ZRANGE", 0, -1, "WITHSCORES")}


def random_write(dice: random.Random, key: str) -> tuple:
    name, number = dice.choice("abc"), dice.randrange(-3, 9)
    deadline = LATER + dice.randrange(3) * 10**7
    command, *rest = dice.choice([
        ("SET", "text"), ("SET", number), ("SET", number, "PXAT", deadline), ("INCRBY", number),
        ("INCRBYFLOAT", 0.5), ("HSET", name, "text"), ("HSET", name, number),
        ("HINCRBY", name, number), ("HINCRBYFLOAT", name, 0.5), ("HDEL", name),
        ("HPEXPIREAT", deadline, "FIELDS", 1, name), ("HPERSIST", "FIELDS", 1, name),
        ("SADD", name), ("SREM", name), ("ZADD", number, name), ("ZINCRBY", number, name),
        ("ZREM", name), ("PFADD", name), ("PEXPIREAT", deadline), ("PEXPIREAT", deadline),
        ("PERSIST",), ("DEL",), ("DEL",)])
    return command, key, *rest


def random_writes(dice: random.Random, keys: int, most: int) -> list[tuple]:
    """Those that meet a key of another type are refused, and change nothing."""
    return [random_write(dice, f"k{key}") for key in range(keys)
            for _ in range(dice.randrange(most))]


def rounded(deadline: int) -> int:
    """A restore moves a deadline by its own delay."""
    return deadline if deadline < 0 else round((deadline - LATER) / 10**7) + 1


def state(client: Connection) -> dict:
    """Returns the value of each key, its deadline, and those of its fields."""
    keys = client("KEYS", "*").items
    types = [reply.text for reply in client.many(("TYPE", key) for key in keys)]
    values = client.many((READS[of_key][0], key, *READS[of_key][1:])
                         for key, of_key in zip(keys, types, strict=True))
    deadlines = client.many(("PEXPIRETIME", key) for key in keys)
    of_fields = client.pipeline(("HPEXPIRETIME", key, "FIELDS", 3, *"abc") for key in keys)
    found = {}
    for key, of_key, value, deadline, fields in zip(keys, types, values, deadlines, of_fields,
                                                    strict=True):
        ends = [rounded(end) for end in fields.items] if of_key == b"+hash" else []
        found[key] = (value if of_key == b"+string" else value.items, rounded(deadline), ends)
    return found


def values_of(client: Connection) -> dict:
    return {key: value for key, (value, *_) in state(client).items()}


def differences(one: dict, other: dict) -> dict:
    return {key: (one.get(key), other.get(key)) for key in one.keys() | other.keys()
            if one.get(key) != other.get(key)}


class ExactRestoreTest(SandboxTest):
    def answer(self, line: str, typed: bytes) -> tuple[int, str]:
        """Runs a command at a terminal, and returns its exit code and its output."""
        ours, theirs = pty.openpty()
        self.addCleanup(os.close, ours)
        self.addCleanup(os.close, theirs)
        os.write(ours, typed)
        done = subprocess.run(line, shell=True, cwd=self.folder, env=self.box.environment,
                              text=True, stdin=theirs, stderr=theirs, stdout=subprocess.PIPE)
        return done.returncode, done.stdout

    def test_every_key_is_as_it_was_in_all_regions(self) -> None:
        dice = random.Random(SEED)
        self.sandbox(regions=2, options="--no-wan-emulation")
        east, west = self.connect(7131), self.connect(7231)
        east.pipeline([*random_writes(dice, 400, 12), ("SADD", "large", *range(2500))])
        wanted = state(east)
        self.shell("meridian backup saved -r us-east")
        for _ in range(2):
            east.pipeline([*random_writes(dice, 450, 6), ("SADD", "large", *range(2500, 5000)),
                           ("HSET", "new", *range(5000))])
            harmed = state(east)
            lines = self.shell(f"{RESTORE} --exact --dry-run 2>/dev/null").splitlines()
            self.assertEqual(state(east), harmed)
            listed = dict(line.encode().rsplit(b" ", 1)[::-1] for line in lines[:-1])
            self.assertEqual(len(listed), len(lines) - 1)
            for key, (saved, now) in differences(wanted, harmed).items():
                verb = b"delete" if not saved else b"rewrite" if now else b"bring back"
                self.assertEqual(listed.get(key), verb, f"seed {SEED}: {key} {saved} {now}")
            self.shell(f"{RESTORE} --exact --yes")
            self.assertEqual(differences(wanted, state(east)), {}, f"seed {SEED}")
            self.says(f"{RESTORE} --exact --dry-run", 0, "no key of namespace cache would change")
        eventually(lambda: state(west) == wanted)

    def test_only_the_chosen_keys_change_and_only_after_a_yes(self) -> None:
        self.sandbox()
        client = self.connect(7131)
        client.many([("SET", "user:1", "ada"), ("SADD", "user:2", "a"), ("SET", "balance", 5)])
        self.shell("meridian backup saved")
        client.many([("SET", "user:1", "eve"), ("DEL", "user:2"), ("SET", "user:junk", 1),
                     ("INCR", "balance"), ("SET", "other", 1)])
        harmed, exact = state(client), f"{RESTORE} --match 'user:*' --exact"
        told = self.shell(exact, 2)
        self.assertIn("3 keys of namespace cache would change: 1 rewritten, 1 brought back, 1 del",
                      told)
        self.assertIn("add --yes", told)
        for line in exact, RESTORE:
            code, told = self.answer(line, b"n\n")
            self.assertEqual((code, "rewrite user:1" in told), (1, True), told)
        self.says(f"{RESTORE} --dry-run", 0, "2 keys of namespace cache would change")
        self.assertEqual(state(client), harmed)
        self.assertNotIn("restore", self.shell("meridian events"))

        self.assertEqual(self.answer(exact, b"y\n")[0], 0)
        self.assertEqual(values_of(client),
                         {b"user:1": b"ada", b"user:2": (b"a",), b"balance": b"6", b"other": b"1"})
        client.many([("DEL", "user:2"), ("HSET", "user:2", "a", 1)])
        self.says(f"{RESTORE} --key user:2 --exact --yes", 0, "changed: 1 rewritten")
        self.says(f"{RESTORE} --key other --exact --yes", 0, "0 brought back, 1 deleted")
        self.assertEqual(values_of(client),
                         {b"user:1": b"ada", b"user:2": (b"a",), b"balance": b"6"})
        for options in "", "--exact --yes", "--exact --dry-run":
            self.says(f"{RESTORE} --match 'none*' {options}", 1, "nothing of it in namespace cache")
        self.says("meridian restore saved --dry-run", 2, "require --key, --match or --namespace")

    def test_a_token_that_only_reads_is_refused_as_wrong_usage(self) -> None:
        self.sandbox(options="--encrypted")
        self.shell("meridian credentials token viewer --role read")
        self.shell("meridian put a 1 && meridian backup saved && meridian put junk 1")
        self.says("meridian --credentials home/credentials/viewer.keys "
                  "restore saved -n default --exact --yes", 2, "has the role read")
        self.shell("meridian get junk")

    def test_a_key_with_siblings_loses_every_kind_and_half_that_it_got(self) -> None:
        self.sandbox()
        self.shell("meridian put a 1 && meridian map put b name ada && meridian backup saved")
        before = self.shell("meridian map get b name --raw")
        self.shell("meridian put a 2 && meridian counter add a 1 && meridian set add a x && "
                   "meridian map add b name 3 && meridian put c 1 && meridian put c 2")
        self.shell("meridian restore saved -n default --exact --yes")
        self.assertEqual(sorted(self.shell("meridian keys").splitlines()), ["a\tkv", "b\tmap"])
        self.assertEqual(self.shell("meridian get a --raw").strip(), "1")
        self.assertEqual(self.shell("meridian map list b"), f"name\t{before.strip()}\n")


if __name__ == "__main__":
    unittest.main()
