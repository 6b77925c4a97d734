"""Draws the rounds for a home, whose transactions and scripts may take any keys.

Rounds take turns with the older types, lists and streams. Half of them begin with large keys.
"""

from collections.abc import Callable

from tests.differential.exclusions import BEFORE_REDIS_7_2, IN_A_HOME
from tests.differential.generator import NODES, Generator, keys_of
from tests.differential.grammar import FORMS
from tests.differential.home_grammar import (KEY_FORMS, LIST_FORMS, NEWER_STREAM_FORMS, ON_ANY_KEY,
                                             SORTED_POP_FORMS, STREAM_FORMS, Clock, Filling,
                                             HomeGrammar)
from tests.differential.steps import Command, Step, command

DATABASES = 2
SORT_FORMS = {form: weight for form, weight in ON_ANY_KEY.items() if form.startswith("SORT")}
# Each theme has its forms, and the types of its keys.
THEMES = [
    (FORMS | ON_ANY_KEY | SORTED_POP_FORMS, ("string", "hash", "set", "zset")),
    (LIST_FORMS | SORT_FORMS | KEY_FORMS, ("list",)),
    (STREAM_FORMS | KEY_FORMS, ("stream",)),
]
# A leaf holds 64 entries or under 4 KiB, and an inner node 128 children. So these have trees of
# two, three and more levels.
FILLINGS = [None, Filling(250), None, Filling(600, padding=990), None, Filling(9000)]
FILLED_AT_ONCE = 500
FILL_STREAM = ("for i = tonumber(ARGV[1]), tonumber(ARGV[2]) do "
               "redis.call('XADD', KEYS[1], i .. '-0', 'f', ARGV[3] .. i) end")


def home_keys_of(label: str) -> dict[bytes, str]:
    """Returns the keys of a round without a home, and then those of lists and streams."""
    return keys_of(label) | {f"{label}:{name}".encode(): name[:-1]
                             for name in ("list1", "list2", "list3", "stream1", "stream2")}


def filling_commands(key: bytes, kind: str, filling: Filling) -> list[Command]:
    commands = [("DEL", key)]
    for first in range(1, filling.count, FILLED_AT_ONCE):
        numbers = range(first, min(first + FILLED_AT_ONCE, filling.count))
        names = [filling.name(number) for number in numbers]
        commands.append({
            "list": ("RPUSH" if key.endswith(b"1") else "LPUSH", key, *names),
            "set": ("SADD", key, *names),
            "hash": ("HSET", key, *(word for pair in zip(names, numbers) for word in pair)),
            "zset": ("ZADD", key, *(word for n in numbers for word in (n // 3, filling.name(n)))),
            "stream": ("EVAL", FILL_STREAM, 1, key, first, numbers[-1], "x" * filling.padding),
        }[kind])
    if kind == "stream":
        commands.append(("XGROUP", "CREATE", key, "g", 0))
        commands += [("XREADGROUP", "GROUP", "g", consumer, "COUNT", filling.count // 4, "STREAMS",
                      key, ">") for consumer in ("c", filling.name(0), "d")]
    return [command(*words, keys=[key]) for words in commands]


class HomeGenerator(Generator):
    """`number` chooses the theme and the filling. `only_streams` needs Redis 7.4."""

    def __init__(self, seed: str, label: str, number: int, only_streams: bool = False) -> None:
        forms, self.kinds = THEMES[-1 if only_streams else number % len(THEMES)]
        self.filling = FILLINGS[number // len(THEMES) % len(FILLINGS)]
        if self.filling:
            # Many members would lie at one distance from a place, and so come in any order.
            forms = {form: weight for form, weight in forms.items() if not form.startswith("GEO")}
        super().__init__(seed, label, forms | (NEWER_STREAM_FORMS if only_streams else {}))
        self.keys = home_keys_of(label)
        self.label = label
        self.only_streams = only_streams
        self.exclusions = IN_A_HOME | ({} if only_streams else BEFORE_REDIS_7_2)
        self.clock = Clock(self.filling.count if self.filling else 1)

    def steps(self, commands: int) -> list[Step]:
        first = self.filling_steps() if self.filling else self.grouping_steps()
        return [*first, *super().steps(commands), *self.reading_steps()]

    def filling_steps(self) -> list[Step]:
        return [Step(at % NODES, tuple(filling_commands(key, kind, self.filling)))
                for at, (key, kind) in enumerate(self.keys.items())
                if kind in self.kinds and kind != "string"]

    def grouping_steps(self) -> list[Step]:
        """Without these, most commands on groups would find none for much of the round."""
        return [Step(0, (command("XGROUP", "CREATE", key, "g", 0, "MKSTREAM", keys=[key]),))
                for key, kind in self.keys.items() if kind == "stream" and kind in self.kinds]

    def reading_steps(self) -> list[Step]:
        """Returns steps that read what the keys hold in each database."""
        reads = ["TYPE _", "PEXPIRETIME _", "LRANGE _ 0 -1", "XRANGE _ - +", "XINFO STREAM _",
                 f"XPENDING _ g - + {2**31}", f"XPENDING _ h - + {2**31}",
                 *(["XINFO STREAM _ FULL"] if self.only_streams else [])]
        of_older_types = ["GET _", "HGETALL _", "SMEMBERS _", "ZRANGE _ 0 -1 WITHSCORES"]
        return [Step(0, self.in_database(database, [
            command(*(key if word == "_" else word for word in read.split()), keys=[key])
            for read in reads + (of_older_types if database else [])]))
            for key in self.keys for database in range(DATABASES)]

    def in_database(self, database: int, commands: list[Command]) -> tuple[Command, ...]:
        return (command("SELECT", database), *commands, command("SELECT", 0))

    def shapes(self) -> dict[Callable, int]:
        return super().shapes() | {self.elsewhere: 3}

    def elsewhere(self, grammar: HomeGrammar) -> tuple[Command, ...]:
        return self.in_database(1, self.several(grammar, 1, 3))

    def grammar(self) -> HomeGrammar:
        """Returns a grammar of the theme's keys, of one of them, or seldom of all types."""
        keys = [key for key, kind in self.keys.items() if kind != "sketch"]
        sketches = [key for key in self.keys if key not in keys]
        own = [key for key in keys if self.keys[key] in self.kinds]
        chosen = self.random.choice([keys, own, own, own, [self.random.choice(own)]])
        return HomeGrammar(self.random, {key: self.keys[key] for key in chosen}, sketches,
                           self.forms, self.label, self.clock, self.filling)

    def watched(self, grammar: HomeGrammar) -> list[Command]:
        keys = [grammar.key("key") for _ in range(self.random.randint(1, 2))]
        return [command("WATCH", *keys, keys=keys), *super().watched(grammar)]

    def declared(self, keys: list[bytes]) -> list[bytes]:
        return keys[:self.random.randint(0, len(keys))]
