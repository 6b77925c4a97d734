"""Everything that the generator could draw and does not send, with the reason.

A difference belongs here only if docs/redis.md states it, or the limits or the list of failing
cases that it links to. Any other difference is a bug in the server or in that page.

The grammar itself stays inside the other limits, and draws nothing from the table "not offered".
"""

import re
from collections.abc import Callable, Iterable

from tests.differential.grammar import MAX, MIN, TODAY
from tests.differential.steps import LISTINGS, PICKS, SCANS, Command, Step

BLOCKING = {"BLPOP", "BRPOP", "BLMOVE", "BRPOPLPUSH", "BLMPOP", "BZPOPMIN", "BZPOPMAX", "BZMPOP"}
SUBCOMMAND_ARITIES = {b"CREATE": -5, b"SETID": -5, b"DESTROY": 4, b"CREATECONSUMER": 5,
                      b"DELCONSUMER": 5, b"STREAM": -3, b"GROUPS": 3, b"CONSUMERS": 4}


def slots(keys):
    return {key[:key.index(b"}")] if key.startswith(b"{") else key for key in keys}


def everything(step):
    return [each for command in step.commands for each in (command, *command.calls)]


def in_scripts(step):
    return {call.name for command in step.commands for call in command.calls}


def names(step):
    return {command.name for command in step.commands}


def command_needs_one_slot(step):
    writers = ("MSETNX", "RENAME", "RENAMENX", "COPY", "SMOVE", "ZMPOP", "BITOP", "PFMERGE",
               "GEORADIUS", "GEORADIUSBYMEMBER")
    return any((command.name in writers or command.name.endswith("STORE"))
               and len(slots(command.keys)) > 1 for command in step.commands)


def script_leaves_its_slot(step):
    return any(command.name.startswith("EVAL") and len(slots(command.keys)) > 1
               for command in step.commands)


def watch_leaves_its_slot(step):
    return "WATCH" in names(step) and len(slots(step.keys)) > 1


def sets_past_deadline(command: Command) -> bool:
    past = {b"EXAT": TODAY, b"PXAT": TODAY * 1000}
    return command.name == "SET" and any(
        word.isdigit() and int(word) < past.get(before.upper(), 0)
        for before, word in zip(command.words, command.words[1:]))


def watched_set_expires_at_once(step):
    return "WATCH" in names(step) and any(map(sets_past_deadline, everything(step)))


def listing_in_transaction(step):
    return bool(LISTINGS & in_scripts(step) or "MULTI" in names(step) and LISTINGS & names(step))


def script_loaded_in_transaction(step):
    order = [command.name for command in step.commands]
    return "MULTI" in order and "SCRIPT" in order[order.index("MULTI"):]


def copy_names_a_database(step):
    return any(command.name == "COPY" and b"DB" in map(bytes.upper, command.words)
               for command in everything(step))


def rank_has_an_option(step):
    return any(command.name in ("ZRANK", "ZREVRANK") and len(command.words) > 3
               for command in everything(step))


def subcommand_has_wrong_arity(step):
    return len(everything(step)) > 1 and any(map(has_wrong_arity, everything(step)))


def has_wrong_arity(command: Command) -> bool:
    if command.name not in ("OBJECT", "XGROUP", "XINFO") or len(command.words) < 2:
        return False
    arity = 3 if command.name == "OBJECT" else SUBCOMMAND_ARITIES.get(command.words[1].upper(), 0)
    return len(command.words) < -arity if arity < 0 else len(command.words) != arity


def blocking_in_script(step: Step) -> bool:
    return any(call.name in BLOCKING or b"BLOCK" in map(bytes.upper, call.words)
               for command in step.commands for call in command.calls)


def streams_are_unbalanced(step: Step) -> bool:
    reads = [[word.upper() for word in each.words] for each in everything(step)]
    return any(b"STREAMS" in words and (len(words) - words.index(b"STREAMS")) % 2 == 0
               for words in reads)


def read_only_script_counts_a_sketch(step: Step) -> bool:
    return "PFCOUNT" in in_scripts(step) and bool(names(step) & {"EVAL_RO", "EVALSHA_RO"})


def bit_range_is_malformed(step: Step) -> bool:
    return any(map(has_malformed_bit_range, everything(step)))


def has_malformed_bit_range(command: Command) -> bool:
    if command.name not in ("BITCOUNT", "BITPOS"):
        return False
    words = command.words[2 if command.name == "BITCOUNT" else 3:]
    are_integers = all(re.fullmatch(rb"0|-?[1-9]\d*", word) and MIN <= int(word) <= MAX
                       for word in words[:2])
    lacks_end = command.name == "BITCOUNT" and len(words) == 1
    unit = [word.upper() for word in words[2:]]
    return not are_integers or lacks_end or unit not in ([], [b"BIT"], [b"BYTE"])


def pick_in_script(step):
    return bool(PICKS & in_scripts(step))


def count_in_transaction(step: Step) -> bool:
    return "DBSIZE" in in_scripts(step) or {"MULTI", "DBSIZE"} <= names(step)


def scan_among_others(step):
    return len(everything(step)) > 1 and any(each.name in SCANS for each in everything(step))


WITHOUT_A_HOME = {
    command_needs_one_slot: 'Commands: renames, copies, stores and their like take "keys of one '
                            'slot".',
    script_leaves_its_slot: 'Scripts: "A script that uses another slot ... is aborted".',
    watch_leaves_its_slot: 'Transactions: with WATCH, a cross-slot MULTI "fails with CROSSSLOT".',
    listing_in_transaction: 'Transactions: "Commands without keys ... run after it", and a script '
                            "is a transaction on one slot.",
    copy_names_a_database: 'tests/redis/suite_failures.txt: "COPY stays in its database".',
}
IN_A_HOME = {
}
# Streams and blocking follow Redis 7.4, so these are left out beside Debian's Redis 7.0.
BEFORE_REDIS_7_2 = {
    blocking_in_script: "Redis 7.0 refuses these in a script. Later ones run them without waiting.",
    streams_are_unbalanced: "Redis 7.2 has reworded this error.",
}
# These are sent only beside Redis 7.0, whose replies Meridian gives.
AFTER_REDIS_7_0 = {
    bit_range_is_malformed: 'Known incompatibilities: "BITCOUNT and BITPOS look at the key before '
                            'they check a range".',
}
EVERYWHERE = {
    read_only_script_counts_a_sketch: 'Known incompatibilities: "EVAL_RO may call PFCOUNT".',
    watched_set_expires_at_once: 'Known incompatibilities: "WATCH ignores a SET of a missing key".',
    script_loaded_in_transaction: 'Transactions: "Commands without keys ... run after it".',
    rank_has_an_option: 'Known incompatibilities: "ZRANK and ZREVRANK take WITHSCORE".',
    subcommand_has_wrong_arity: 'Known incompatibilities: "A subcommand is checked when it runs".',
}
# Redis leaves these replies open, and the test can judge them only outside such steps.
NOT_COMPARABLE = {
    pick_in_script: "Redis cannot be made to follow a random pick in the middle of a script.",
    count_in_transaction: "Redis counts expired keys until a scan, which cannot be put in there.",
    scan_among_others: "The size of a page is open, so a scan is followed to its end by itself.",
}


def is_excluded(step: Step, further: Iterable[Callable[[Step], bool]]) -> bool:
    return any(applies(step) for applies in (*further, *EVERYWHERE, *NOT_COMPARABLE))
