"""Compares what libraries ask of a server itself with Redis 7.0: COMMAND, INFO, SCRIPT, errors."""

import hashlib
import re
import shlex
from collections.abc import Iterator
from typing import Any

from tests.differential.comparison import pairs
from tests.differential.exclusions import BLOCKING, everything
from tests.differential.home_generator import THEMES, HomeGenerator
from tests.harness.resp import Connection, Line, Many, is_error, leaves, plain

PARTS = ("arity", "flags", "first key", "last key", "key step", "categories", "tips", "key specs")
# For each of these parts, the first text is replaced by the second in what Redis says.
DESCRIBED_OTHERWISE = {
    # They take WITHSCORE, and scripts may call blocking commands, both as in Redis 7.2.
    ("zrank", "arity"): ("3", "-3"),
    ("zrevrank", "arity"): ("3", "-3"),
    **{(name.lower(), "flags"): ("+noscript, ", "") for name in BLOCKING},
    # The first never writes, and the second does not read its destination.
    ("pfcount", "key specs"): ("+RW", "+RO"),
    ("sinterstore", "key specs"): ("+RW", "+OW"),
}
OWN_FIELDS = {"server_name", "node"}
EQUAL_FIELDS = """redis_mode os arch_bits multiplexing_api blocked_clients tracking_clients
    total_system_memory total_system_memory_human number_of_functions number_of_libraries maxmemory
    maxmemory_human maxmemory_policy loading async_loading rdb_bgsave_in_progress aof_enabled
    aof_rewrite_in_progress aof_rewrite_scheduled rejected_connections evicted_keys role
    connected_slaves master_failover_state repl_backlog_active cluster_enabled""".split()
NUMERIC_FIELDS = """redis_version process_id tcp_port server_time_usec uptime_in_seconds
    uptime_in_days connected_clients maxclients used_memory used_memory_human used_memory_rss
    used_memory_rss_human used_memory_peak used_memory_peak_human used_memory_peak_perc
    total_connections_received total_commands_processed instantaneous_ops_per_sec
    total_net_input_bytes total_net_output_bytes used_cpu_sys used_cpu_user expired_keys
    keyspace_hits keyspace_misses""".split()

DIGEST = hashlib.sha1(b"return 7").hexdigest()
BROKEN_DIGEST = hashlib.sha1(b"return (").hexdigest()
SAME_REPLIES = f"""
    SCRIPT LOAD 'return 7'; SCRIPT EXISTS {DIGEST} {DIGEST.upper()} x; EVALSHA {DIGEST.upper()} 0;
    SCRIPT FLUSH; SCRIPT EXISTS {DIGEST}; EVALSHA {DIGEST} 0; EVAL 'return 7' 0;
    EVALSHA_RO {DIGEST} 0; SCRIPT FLUSH ASYNC; SCRIPT FLUSH SYNC; EVALSHA {DIGEST} 0;
    SCRIPT LOAD 'return ('; SCRIPT EXISTS {BROKEN_DIGEST}; EVAL 'return (' 0; SCRIPT LOAD;
    SCRIPT LOAD a b; SCRIPT LOAD '#!lua flags=no-writes\nreturn 1';
    SCRIPT LOAD '#!lua flags=x\nreturn 1'; SCRIPT LOAD '#!js\nreturn 1'; SCRIPT LOAD '#!lua';
    SCRIPT KILL; SCRIPT DEBUG NO; SCRIPT x;
    COMMAND x; COMMAND INFO x get|x; COMMAND DOCS x; COMMAND GETKEYS; COMMAND GETKEYS x a;
    COMMAND GETKEYS get a b; COMMAND GETKEYS ping a; COMMAND GETKEYS spublish a b;
    COMMAND GETKEYS eval x 0; COMMAND GETKEYS zunion 5 a; COMMAND GETKEYS object help;
    COMMAND GETKEYSANDFLAGS lmove a b left left; COMMAND GETKEYSANDFLAGS zunionstore a 2 b c;
    COMMAND GETKEYSANDFLAGS sort a store b; COMMAND GETKEYSANDFLAGS xgroup destroy a g;
    COMMAND LIST FILTERBY x y; COMMAND LIST FILTERBY MODULE x; NONSENSE a"""
SAME_PREFIXES = """
    AUTH x; AUTH x y; HELLO 4; HELLO x; HELLO 2 AUTH x y; SELECT 9999; SELECT x; EXEC; DISCARD;
    MULTI; GET; EXEC; MULTI; MULTI; WATCH a; DISCARD; WAIT x 0; WAIT 0 -1; CLUSTER INFO;
    CLIENT x; CLIENT SETNAME 'a b'; CLIENT KILL 127.0.0.1:1; CONFIG x; CONFIG SET x y; PUBSUB x;
    SLOWLOG x; MEMORY x; OBJECT x a; SCRIPT DEBUG x; SET a x; INCR a; SADD a x; PFADD a x;
    OBJECT FREQ a; EVAL 'return redis.call("sadd", "a", 1)' 1 a; EVAL 'redis.call("x")' 0;
    EVAL 'redis.call("multi")' 0; EVAL_RO 'redis.call("del", "a")' 1 a; EVAL 'error("x")' 0;
    EVAL 'return {err = "MINE x"}' 0; EVAL 'error({err = "MINE x"})' 0; DEL a; RENAME a a"""
SAME_PREFIXES_IN_A_HOME = """
    XGROUP CREATE a g 0 MKSTREAM; XGROUP CREATE a g 0; XREADGROUP GROUP h c STREAMS a >;
    BLPOP a 1; DEL a"""


def descriptions(entries: Any) -> dict[str, dict[str, str]]:
    """Returns the parts of each command and subcommand, without Redis' notes for people."""
    found = {}
    for entry in entries.items:
        name, *parts, tips, specs, subcommands = entry.items
        parts.append((tips.mark, sorted(tips.items)))
        parts.append((specs.mark, [[pair for pair in pairs(spec.items) if pair[0] != b"notes"]
                                   for spec in specs.items]))
        found[name.decode()] = dict(zip(PARTS, map(repr, parts), strict=True))
        found |= descriptions(subcommands)
    return found


def of_descriptions(node: Connection, redis: Connection) -> Iterator[str]:
    ours, theirs = descriptions(node("COMMAND")), descriptions(redis("COMMAND"))
    for name in sorted(ours.keys() & theirs.keys()):
        for part in PARTS:
            wanted = theirs[name][part].replace(*DESCRIBED_OTHERWISE.get((name, part), ("", "")))
            if ours[name][part] != wanted:
                yield f"{part} of {name}: Meridian {ours[name][part]}, Redis {wanted}"
        # The commands of streams need a home even for this.
        is_help = name.endswith("|help") and not name.startswith("x")
        if is_help and not isinstance(reply := node.call(*name.split("|")), Many):
            yield f"{name}: {reply!r}"
    for name in sorted(theirs.keys() - ours.keys()):
        reply = node.call(*name.split("|"))
        if not repr(reply).startswith("-ERR " if "|" in name else f"-ERR unknown command '{name}'"):
            yield f"COMMAND lacks {name}, which replies {reply!r}"
    filters = [("ACLCAT", category) for category in plain(redis("ACL", "CAT"))]
    for words in [*filters, ("PATTERN", "*"), ("PATTERN", "Z*store")]:
        one, other = (set(plain(server("COMMAND", "LIST", "FILTERBY", *words)))
                      for server in (node, redis))
        if odd := (one ^ other) & ours.keys() & theirs.keys():
            yield f"COMMAND LIST FILTERBY {words} differs in {odd}"


def of_keys(node: Connection, redis: Connection) -> Iterator[str]:
    """Compares the keys of those drawn commands that Redis does not refuse."""
    for theme in range(len(THEMES)):
        steps = HomeGenerator("keys", "keys", theme).steps(600)
        for sent in (sent for step in steps for sent in everything(step) if sent.keys):
            if sent.name == "WATCH" or is_error(redis.call(*sent.words)):
                continue
            ours, theirs = (leaves(server.call("COMMAND", "GETKEYS", *sent.words))
                            for server in (node, redis))
            if ours != theirs:
                yield f"keys of {sent}: Meridian {ours}, Redis {theirs}"
    redis("FLUSHALL")


def info_of(server: Connection) -> dict[str, tuple[str, str]]:
    """Returns the section and the value of each field."""
    return {name: (section.split()[0], value) for section in server.text("INFO").split("# ")
            for name, value in re.findall(r"^(\w+):(.*)\r", section, re.MULTILINE)}


def of_info(node: Connection, redis: Connection) -> Iterator[str]:
    ours, theirs = info_of(node), info_of(redis)
    for name in sorted({*ours, *EQUAL_FIELDS, *NUMERIC_FIELDS} - OWN_FIELDS):
        both = [fields.get(name, ("no section", "")) for fields in (ours, theirs)]
        open_part = ("^" if name in EQUAL_FIELDS else
                     r"\d+[KMG]?" if name in NUMERIC_FIELDS else ".+")
        if len({(section, re.sub(open_part, "_", value)) for section, value in both}) != 1:
            yield f"INFO {name}: Meridian {both[0]}, Redis {both[1]}"


def of_replies(node: Connection, redis: Connection, lines: str, is_exact: bool) -> Iterator[str]:
    for line in lines.split(";"):
        ours, theirs = (server.call(*shlex.split(line)) for server in (node, redis))
        is_alike = (not is_exact and isinstance(ours, Line) and isinstance(theirs, Line)
                    and ours.text.split()[0] == theirs.text.split()[0])
        if ours != theirs and not is_alike:
            yield f"{line.strip()}: Meridian {ours!r}, Redis {theirs!r}"


def differences(node: Connection, redis: Connection, is_home: bool) -> Iterator[str]:
    """Both servers must be empty, and are left so."""
    yield from of_info(node, redis)
    yield from of_keys(node, redis)
    for protocol in (3, 2):
        for server in (node, redis):
            server("HELLO", protocol)
        yield from of_descriptions(node, redis)
        yield from of_replies(node, redis, SAME_REPLIES, is_exact=True)
    yield from of_replies(node, redis, SAME_PREFIXES, is_exact=False)
    if is_home:
        yield from of_replies(node, redis, SAME_PREFIXES_IN_A_HOME, is_exact=False)
