"""Everything that the generator could draw and does not send, with the reason.

A difference belongs here only if docs/redis.md states it, or the limits or the list of failing
cases that it links to. Any other difference is a bug in the server or in that page.

The grammar itself stays inside the other limits, and draws nothing from the table "not offered".
"""

from grammar import TODAY
from steps import LISTINGS, PICKS, SCANS


def slots(keys):
    return {key[:key.index(b"}")] if key.startswith(b"{") else key for key in keys}


def everything(step):
    return [each for command in step.commands for each in (command, *command.calls)]


def in_scripts(step):
    return {call.name for command in step.commands for call in command.calls}


def names(step):
    return {command.name for command in step.commands}


def command_needs_one_slot(step):
    return any(command.name in ("MSETNX", "RENAMENX", "SMOVE", "ZMPOP")
               and len(slots(command.keys)) > 1 for command in step.commands)


def script_leaves_its_slot(step):
    return any(command.name.startswith("EVAL") and len(slots(command.keys)) > 1
               for command in step.commands)


def watch_leaves_its_slot(step):
    return "WATCH" in names(step) and len(slots(step.keys)) > 1


def watched_set_expires_at_once(step):
    past = {b"EXAT": TODAY, b"PXAT": TODAY * 1000}
    return "WATCH" in names(step) and any(
        command.name == "SET" and word.isdigit() and int(word) < past.get(before.upper(), 0)
        for command in everything(step) for before, word in zip(command.words, command.words[1:]))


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
    return len(everything(step)) > 1 and any(command.name == "OBJECT" and len(command.words) != 3
                                             for command in everything(step))


def pick_in_script(step):
    return bool(PICKS & in_scripts(step))


def scan_among_others(step):
    return len(everything(step)) > 1 and any(each.name in SCANS for each in everything(step))


DOCUMENTED = {
    command_needs_one_slot: 'Commands: MSETNX, RENAMENX, SMOVE and ZMPOP take "keys of one slot".',
    script_leaves_its_slot: 'Scripts: "A script that uses another slot ... is aborted".',
    watch_leaves_its_slot: 'Transactions: with WATCH, a cross-slot MULTI "fails with CROSSSLOT".',
    watched_set_expires_at_once: 'Known incompatibilities: "WATCH ignores a SET of a missing key".',
    listing_in_transaction: 'Transactions: "Commands without keys ... run after it", and a script '
                            "is a transaction on one slot.",
    script_loaded_in_transaction: 'Transactions: "Commands without keys ... run after it".',
    copy_names_a_database: 'tests/redis/suite_failures.txt: "COPY stays in its database".',
    rank_has_an_option: 'Known incompatibilities: "ZRANK and ZREVRANK take WITHSCORE".',
    subcommand_has_wrong_arity: 'Known incompatibilities: "A subcommand is checked when it runs".',
}
# Redis leaves these replies open, and the test can judge them only outside such steps.
NOT_COMPARABLE = {
    pick_in_script: "Redis cannot be made to follow a random pick in the middle of a script.",
    scan_among_others: "The size of a page is open, so a scan is followed to its end by itself.",
}


def is_excluded(step):
    return any(applies(step) for applies in DOCUMENTED | NOT_COMPARABLE)
