"""Draws the steps of a round: commands, pipelines, transactions and scripts on a few new keys."""

import hashlib
from random import Random

from tests.differential.exclusions import WITHOUT_A_HOME, is_excluded
from tests.differential.grammar import FIELD_TTL_FORMS, FORMS, Grammar
from tests.differential.steps import Step, command

NODES = 3
# These are like the scripts of rate limiters and locks, and the ways in which a script can end.
SCRIPTS = [
    "local n = redis.call('INCR', KEYS[1]) "
    "if n == 1 then redis.call('PEXPIRE', KEYS[1], 900000000) end return n",
    "if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('DEL', KEYS[1]) end return 0",
    "local old = redis.call('GET', KEYS[1]) redis.call('SET', KEYS[1], ARGV[1]) return old",
    "redis.call('SET', KEYS[1], ARGV[1]) return redis.error_reply('MINE kept')",
    "redis.call('APPEND', KEYS[1], ARGV[1]) error('kept')",
    "redis.call('DEL', KEYS[1]) for i = 1, 5 do redis.call('HINCRBY', KEYS[1], 'f', i) end "
    "return redis.call('HGET', KEYS[1], 'f')",
    "local all = redis.call('SMEMBERS', KEYS[1]) "
    "for _, m in ipairs(all) do redis.call('SREM', KEYS[1], m) end "
    "return {#all, redis.call('EXISTS', KEYS[1])}",
    "return {redis.call('TYPE', KEYS[1]).ok, 2.9, true, false, redis.status_reply('FINE'), nil, 1}",
]


def keys_of(label):
    """Returns the keys of a round with their usual types. Nine of them share a slot."""
    tagged = {f"{{{label}}}{name}": name[:-1]
              for name in ("string1", "string2", "hash1", "set1", "set2", "zset1", "zset2",
                           "sketch1", "sketch2")}
    plain = {f"{label}:{name}": name for name in ("string", "hash", "set", "zset", "sketch")}
    return {key.encode(): kind for key, kind in (tagged | plain).items()}


class Generator:
    """The seed alone decides the steps. The label only names their keys."""

    exclusions = WITHOUT_A_HOME

    def __init__(self, seed, label, forms=FORMS):
        self.random = Random(seed)
        self.keys = keys_of(label)
        self.forms = forms

    def steps(self, commands):
        steps = []
        while commands > 0:
            step = self.step()
            if not is_excluded(step, self.exclusions):
                steps.append(step)
                commands -= len(step.commands)
        return steps

    def shapes(self):
        return {self.single: 70, self.pipeline: 8, self.transaction: 9, self.watched: 3,
                self.script: 10}

    def step(self):
        shapes = self.shapes()
        [shape] = self.random.choices(list(shapes), shapes.values())
        return Step(self.random.randrange(NODES), tuple(shape(self.grammar())))

    def grammar(self):
        """Returns a grammar of all keys, of those with the tag, or of a single key."""
        keys = [key for key, kind in self.keys.items() if kind != "sketch"]
        sketches = [key for key in self.keys if key not in keys]
        chosen = self.random.choice([keys, keys, keys[:5], keys[:5], [self.random.choice(keys)]])
        return Grammar(self.random, {key: self.keys[key] for key in chosen}, sketches, self.forms)

    def single(self, grammar):
        return [grammar.command()]

    def several(self, grammar, low, high):
        return [each for _ in range(self.random.randint(low, high))
                for each in (self.script if self.random.random() < 0.05 else self.single)(grammar)]

    def pipeline(self, grammar):
        commands = self.several(grammar, 2, 8)
        if self.random.random() < 0.2:
            commands += self.transaction(grammar) + self.several(grammar, 1, 2)
        return commands

    def transaction(self, grammar):
        queued = self.several(grammar, 0, 5)
        if self.random.random() < 0.05:
            # Redis 8 words the error for an unknown command differently.
            unknown = [] if self.forms is FIELD_TTL_FORMS else ["NONSENSE"]
            queued.append(command(self.random.choice(["MULTI", "PING", "UNWATCH", *unknown])))
        ending = self.random.choices([["EXEC"], ["DISCARD"], ["EXEC", "EXEC"]], [30, 2, 1])[0]
        return [command("MULTI"), *queued, *map(command, ending)]

    def watched(self, grammar):
        key = grammar.key("key")
        between = self.several(grammar, 0, 2)
        if self.random.random() < 0.1:
            between.append(command("UNWATCH"))
        return [command("WATCH", key, keys=[key]), *between, *self.transaction(grammar)]

    def script(self, grammar):
        if self.random.random() < 0.3:
            source, calls = self.random.choice(SCRIPTS), []
            keys, arguments = [grammar.key("key")], [grammar.argument("value")]
        else:
            calls = [grammar.command() for _ in range(self.random.randint(1, 4))]
            keys = list(dict.fromkeys(key for call in calls for key in call.keys))
            keys = keys or [grammar.key("key")]
            source, arguments = self.source(calls), [word for call in calls for word in call.words]
        declared = self.declared(keys) if calls else keys
        count = len(declared) if self.random.random() < 0.97 else self.random.choice([-1, 99, "x"])
        suffix = "_RO" if self.random.random() < 0.1 else ""
        if self.random.random() < 0.8:
            before, words = [], ["EVAL" + suffix, source]
        else:
            # Each node has its own scripts, so the script is loaded in the same step.
            before = [command("SCRIPT", "LOAD", source)]
            digest = hashlib.sha1(source.encode()).hexdigest()
            words = ["EVALSHA" + suffix, digest if self.random.random() < 0.9 else "0" * 40]
        return [*before, command(*words, count, *declared, *arguments, keys=keys, calls=calls)]

    def declared(self, keys):
        """Returns those of a script's keys that its command names."""
        return keys

    def source(self, calls):
        """Returns a script that takes the words of these calls from ARGV."""
        parts, used = [], 0
        for call in calls:
            function = self.random.choice(["call", "pcall", "pcall"])
            parts.append(f"redis.{function}(unpack(ARGV,{used + 1},{used + len(call.words)}))")
            used += len(call.words)
        return "return {" + ", ".join(parts) + "}"
