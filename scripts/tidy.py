#!/usr/bin/env python3
"""Checks what the compiler does not: sizes, layers, banned calls, links. Run by ctest.

    scripts/tidy.py [ROOT]      prints path:line: what is wrong and what to do; exit 1 if anything is.
                                Warnings are questions, and change nothing about the exit status

Every rule is a function from (File) or (Tree) to complaints; tests/tidy/tidy_test.py shows each of
them firing. Standard library only.
"""

import re
import sys
from fnmatch import fnmatch
from pathlib import Path

LONG_FILE_LINES = 400  # warns: a file is one thing, however long that is
MAX_FUNCTION_LINES = 60
MAX_COLUMNS = 100

# What a folder of src/ may include, itself apart.
LAYERS = {
    "base": [],
    "crdt": ["base"],
    "types": ["crdt", "base"],
    "homelog": ["base"],
    "resp": ["base"],
    "topology": ["crdt", "base"],
    "api": ["topology", "crdt", "base"],
    "redis": ["api", "topology", "types", "resp", "base"],
    "local": ["api", "topology", "types", "crdt", "base"],
    "wan": ["local", "api", "topology", "crdt", "base"],
    "node": ["wan", "local", "api", "topology", "types", "homelog", "crdt", "base"],
    "io": ["redis", "api", "resp", "base"],
    "sim": ["node", "wan", "local", "redis", "api", "topology", "types", "homelog", "crdt", "base"],
    "client": ["io", "api", "topology", "crdt", "base"],
    "cli": ["client", "io", "api", "topology", "types", "resp", "crdt", "base"],
}

# Headers that only some of src/ may include: pattern, where, what to do instead.
THREADING = "thread|shared_mutex|atomic|condition_variable|stop_token|semaphore|latch|barrier"
RESTRICTED_INCLUDES = [
    (r"zmq\.hpp?|zmq_addon\.hpp", ["io"], "go through io/loop/transport.h"),
    (r"rocksdb/.*", ["io"], "take a Storage (base/ports.h)"),
    # What UTF-8 is, Boost.Locale says in a header without I/O.
    (r"lua5\.1/.*|mpack\.h|openssl/sha\.h", ["redis", "io"], "scripts and their names belong to src/redis"),
    (r"(openssl(?!/sha\.h)|curl|hiredis|boost(?!/locale/utf\.hpp)|spdlog|prometheus)/.*|zstd\.h", ["io"],
     "keep it behind src/io"),
    (rf"({THREADING})", ["io"], "machines are single-threaded; threads live in src/io"),
    (r"mutex|future", ["io", "client", "cli"], "machines are single-threaded; threads live in src/io"),
    (r"(sys|netinet|arpa|net|linux)/.*|(unistd|fcntl|poll|signal|netdb|spawn|pthread)\.h|csignal",
     ["io"], "the operating system is called from src/io only"),
    (r"filesystem|fstream", ["io"], "files are read and written in src/io only"),
    (r"random", ["io"], "take a Random& (base/random.h)"),
    (r"unordered_(map|set)", ["io", "base/id_table.h"], "use std::map or a sorted vector: the order must not leak"),
    (r"yaml-cpp/.*", ["topology"], "topology text is read in src/topology"),
    (r"nlohmann/.*", ["local", "wan", "node", "io", "cli"], "JSON is for local, wan, node, io and cli"),
    (r"CLI/.*", ["cli"], "command lines are for apps and cli"),
    (r"cereal/.*", ["base/codec.h"], "use Encode and Decode of base/codec.h"),
    (r"sodium(\.h|/.*)", ["base/base64url.cc"], "use the functions of base/base64url.h"),
    (r"xxhash\.h", ["base/hash.cc"], "use TokenOf and HashOf of base/hash.h"),
]

# This hash table never lists its records, so its order cannot leak.
UNLISTED_TABLE = "src/base/id_table.h"

# Calls that make a run differ from the next: pattern, what to do instead.
BANNED_CALLS = [
    (r"\b(steady|system|high_resolution|utc)_clock\s*::\s*now\b", "take `now` as an argument"),
    (r"\bclock_gettime\b|\bgettimeofday\b|\btime\s*\(\s*(nullptr|NULL|0)\s*\)",
     "take `now` as an argument"),
    (r"\brandom_device\b|\bmt19937(_64)?\b|(?<![\w.>])s?rand\s*\(", "take a Random& (base/random.h)"),
    (r"\bunordered_(multi)?(map|set)\b", "use std::map or a sorted vector: the order must not leak"),
    (r"\bsleep_(for|until)\b|(?<![\w.>])u?sleep\s*\(",
     "return the wanted instant from NextDeadline; drivers in src/io wait"),
]
# They are fine here: real drivers, and the tests of real drivers and processes.
CALLS_ALLOWED = ["src/io", "tests/io", "tests/unit/redis", "tests/process", "tests/fault",
                 "tests/support", "benchmarks"]

# src/<path>/x.cc needs tests/unit/<path>/x_test.cc; these folders are tested whole instead.
UNTESTED_FOLDERS = {"io": "tests/io", "sim": "tests/sim", "client": "tests/process",
                    "cli": "tests/process"}
# Files without a unit test of their own, each pattern with the test that covers them.
UNTESTED_FILES = {
    # A line a message; the test goes through all of them.
    "local/messages/*_messages.cc": "tests/unit/local/messages/ring_message_test.cc",
    "wan/messages/*_messages.cc": "tests/unit/wan/messages/messages_test.cc",
    "node/shards/shard_map.cc": "tests/unit/node/shards/shard_router_test.cc",
    # What these promise is about several nodes, so whole ones are run.
    "node/moves/*.cc": "tests/scenario/key_moves_test.cc",
    "node/requests/key_routes.cc": "tests/scenario/key_moves_test.cc",
    "resp/*_reading.cc": "tests/scenario/key_moves_test.cc",
    "redis/jobs/*_copy.cc": "tests/scenario/key_moves_test.cc",
    "redis/jobs/key_copier.cc": "tests/scenario/key_moves_test.cc",
    "redis/conversation_routes.cc": "tests/scenario/key_moves_test.cc",
    "redis/databases.cc": "tests/scenario/prefixes_test.cc",
    "redis/routing.cc": "tests/scenario/prefixes_test.cc",
    "redis/reply_view.cc": "tests/scenario/prefixes_test.cc",
    "redis/jobs/spanning.cc": "tests/scenario/prefixes_test.cc",
    "topology/key_routing.cc": "tests/unit/topology/key_moves_test.cc",
    "topology/prefix_settings.cc": "tests/unit/topology/key_moves_test.cc",
    "local/collection/lines.cc": "tests/scenario/lines_test.cc",
    "local/collection/*_sweep.cc": "tests/scenario/lines_test.cc",
    "local/collection/type_sweeper.cc": "tests/scenario/lines_test.cc",
    "local/coordinator/parked_orders.cc": "tests/scenario/cold_disk_test.cc",
    "node/message_reads.cc": "tests/scenario/cold_disk_test.cc",
    "local/coordinator/cell_choice.cc": "tests/scenario/lines_test.cc",
    "local/collection/timer_sweeper.cc": "tests/scenario/eras_test.cc",
    "local/coordinator/plain_write.cc": "tests/scenario/eras_test.cc",
    "node/requests/emptied_keys.cc": "tests/scenario/eras_test.cc",
    "local/replica/hidden_changes.cc": "tests/scenario/large_keys_test.cc",
    "local/replica/key_index.cc": "tests/scenario/key_count_test.cc",
    "local/replica/key_walk.cc": "tests/scenario/key_count_test.cc",
    "node/listings/key_counter.cc": "tests/scenario/key_count_test.cc",
    "local/replica/key_summaries.cc": "tests/scenario/large_keys_test.cc",
    "local/replica/local_rows.cc": "tests/scenario/large_keys_test.cc",
    "local/replica/member_index.cc": "tests/scenario/large_keys_test.cc",
    "types/home/database.cc": "tests/unit/redis/home_test.cc",
    "types/home/home_*.cc": "tests/unit/redis/home_test.cc",
    "types/home/rows.cc": "tests/unit/redis/home_test.cc",
    "types/summary.cc": "tests/property/tally_test.cc",
    "types/tally.cc": "tests/property/tally_test.cc",
    "local/upgrade/upgrade.cc": "tests/scenario/upgrade_test.cc",
    "local/collection/clearance.cc": "tests/scenario/large_system_test.cc",
    "local/collection/possible_holders.cc": "tests/scenario/large_system_test.cc",
    "local/collection/dead_nodes.cc": "tests/scenario/dead_node_test.cc",
    "local/ordered/batch_run.cc": "tests/scenario/sequencer_test.cc",
    "local/ordered/ordering.cc": "tests/scenario/sequencer_test.cc",
    "local/ordered/partition_voter.cc": "tests/scenario/sequencer_test.cc",
    "local/ordered/proposals.cc": "tests/scenario/sequencer_test.cc",
    "local/ordered/sequencer*.cc": "tests/scenario/sequencer_test.cc",
    "local/ordered/slot_reports.cc": "tests/scenario/one_round_test.cc",
    "local/replica/open_votes.cc": "tests/scenario/one_round_test.cc",
    "node/client_service_peers.cc": "tests/unit/node/client_service_test.cc",
    "node/client_service_nearest.cc": "tests/scenario/nearest_reads_test.cc",
    "node/requests/own_writes.cc": "tests/scenario/nearest_reads_test.cc",
    "base/glob.cc": "tests/unit/redis/text_test.cc",
    "redis/channel_rights.cc": "tests/unit/redis/pubsub_commands_test.cc",
    "redis/conversation_messages.cc": "tests/scenario/pubsub_test.cc",
    "node/requests/heard_writes.cc": "tests/scenario/pubsub_test.cc",
    "node/pubsub/dependency_finder.cc": "tests/scenario/pubsub_test.cc",
    "node/pubsub/held_publications.cc": "tests/scenario/pubsub_test.cc",
    "node/pubsub/own_subscribers.cc": "tests/scenario/pubsub_test.cc",
    "node/pubsub/remote_subscribers.cc": "tests/scenario/pubsub_test.cc",
    "node/pubsub/seen_poll.cc": "tests/scenario/pubsub_test.cc",
    "node/requests/forwarder_groups.cc": "tests/scenario/step_groups_test.cc",
    "node/requests/step_groups.cc": "tests/scenario/step_groups_test.cc",
    "node/ordered_requests.cc": "tests/scenario/sequencer_test.cc",
    "node/requests/row_requests.cc": "tests/unit/node/client_service_test.cc",
    "node/requests/majority_waits.cc": "tests/scenario/global_quorum_test.cc",
    "wan/shipping/held_questions.cc": "tests/scenario/global_quorum_test.cc",
    "wan/shipping/peer_reports.cc": "tests/scenario/global_quorum_test.cc",
    "wan/gateway_evidence.cc": "tests/scenario/verdicts_test.cc",
    "node/ring_node_*.cc": "tests/unit/node/ring_node_test.cc",
    "wan/gateway_beats.cc": "tests/unit/wan/gateway_test.cc",
    "wan/gateway_status.cc": "tests/unit/wan/gateway_test.cc",
    "wan/lifecycle/acknowledged_teller.cc": "tests/scenario/loading_test.cc",
    "wan/lifecycle/loading_check.cc": "tests/scenario/loading_test.cc",
    "node/lost_homes.cc": "tests/scenario/lost_homes_test.cc",
    "node/region_loading.cc": "tests/scenario/loading_test.cc",
    "wan/shipping/relay.cc": "tests/scenario/relay_test.cc",
    "node/listings/change_feed.cc": "tests/scenario/change_feed_test.cc",
    "node/backup_service.cc": "tests/scenario/backup_test.cc",
    "node/homes/home_service.cc": "tests/scenario/homes_test.cc",
    "node/homes/home_order.cc": "tests/scenario/homes_test.cc",
    "node/homes/home_requests.cc": "tests/scenario/homes_test.cc",
    "node/homes/home_sweeper.cc": "tests/scenario/homes_test.cc",
    "wan/home_relay.cc": "tests/scenario/homes_test.cc",
    "node/eviction/*.cc": "tests/scenario/eviction_test.cc",
    "node/message_intake.cc": "tests/scenario/health_test.cc",
    "local/membership/health_watch.cc": "tests/scenario/health_test.cc",
    "local/membership/shortage.cc": "tests/scenario/health_test.cc",
    "node/standbys/*.cc": "tests/scenario/standbys_test.cc",
    "node/home_backups/*.cc": "tests/scenario/home_backups_test.cc",
    "homelog/mem*.cc": "tests/sim/home_log_test.cc",
    "homelog/step*.cc": "tests/sim/home_log_test.cc",
    "homelog/progress.cc": "tests/sim/home_log_test.cc",
    # Through their programs, and through the readers of rows.
    "node/transactions/*.cc": "tests/unit/redis/transactions_test.cc",
    "topology/merged_databases.cc": "tests/unit/topology/merge_settings_test.cc",
    "types/slot.cc": "tests/unit/redis/data_commands_test.cc",
    "types/entry_reader.cc": "tests/unit/redis/data_commands_test.cc",
    "types/keys/*.cc": "tests/unit/redis/in_parts_test.cc",
    "api/exchange.cc": "tests/unit/redis/conversation_test.cc",
    "api/program.cc": "tests/unit/redis/scripts_test.cc",
    "api/typed_steps.cc": "tests/unit/redis/typed_steps_test.cc",
    # Through conversations with a whole node.
    "redis/*.cc": "tests/unit/redis/data_commands_test.cc",
}

# Files of a folder are compiled at once (MERIDIAN_UNITY); some with those of another, some apart.
COMPILED_TOGETHER = {"tests/scenario": "tests/sim"}
COMPILED_APART = ["tests/unit/crdt", "tests/fuzz"]

SPLIT_WORDS = ["TO" + "DO", "FIX" + "ME", "X" * 3]


class File:
    """A source file: its text, and its code with comments and literals blanked out."""

    def __init__(self, root, path):
        self.path = path.relative_to(root).as_posix()
        self.text = path.read_text(encoding="utf-8")
        self.lines = self.text.splitlines()
        self.code = blank(self.text)

    def line_of(self, offset):
        return self.text.count("\n", 0, offset) + 1

    def at(self, line, what):
        return f"{self.path}:{line}: {what}"


LITERALS = re.compile(
    r"//[^\n]*"
    r"|/\*.*?\*/"
    r'|R"(?P<tag>[^\s()\\]{0,16})\(.*?\)(?P=tag)"'
    r'|"(?:\\.|[^"\\\n])*"'
    r"|(?<![0-9a-zA-Z_])'(?:\\.|[^'\\\n])+'",
    re.DOTALL)


def blank(text):
    """Comments and literals as spaces, the same length and lines."""
    return LITERALS.sub(lambda match: re.sub(r"[^\n]", " ", match.group()), text)


# ---- rules on one C++ file


def file_size(file):
    if len(file.lines) > LONG_FILE_LINES:
        yield file.at(len(file.lines), f"warning: {len(file.lines)} lines: is this still one thing?")


def line_length(file):
    for number, line in enumerate(file.lines, 1):
        if len(line) > MAX_COLUMNS:
            yield file.at(number, f"{len(line)} columns, at most {MAX_COLUMNS}")


def functions(code):
    """(start, end) offsets of every function body with its head, found by matching braces."""
    code = re.sub(r"^[ \t]*#(?:[^\n]*\\\n)*[^\n]*", lambda m: re.sub(r"[^\n]", " ", m.group()), code,
                  flags=re.MULTILINE)
    head = 0  # where the declaration now being read starts
    inside = 0  # depth of braces within a body or an initializer
    for match in re.finditer(r"[{};]", code):
        offset = match.start()
        if inside:
            inside += {"{": 1, "}": -1, ";": 0}[match.group()]
            if inside:
                continue
            if "(" in code[head:offset]:
                yield head + len(code[head:offset]) - len(code[head:offset].lstrip()), offset
            # `Foo() : a_{1}, b_{2} {` goes on after its braces, everything else has ended.
            if not re.match(r"\}\s*[,{)]", code[offset:offset + 200]):
                head = offset + 1
        elif match.group() == "{" and not opens_scope(code[head:offset]):
            inside = 1
        else:
            head = offset + 1


SCOPE = re.compile(r"\s*((public|private|protected)\s*:\s*)*(inline\s+)?(typedef\s+)?"
                   r"(namespace|class|struct|union|enum|extern\s)\b")


def opens_scope(head):
    """Whether a brace after this head opens a namespace or a type, rather than a body."""
    head = re.sub(r"^(\s*(public|private|protected)\s*:)+", "", head)
    template = re.match(r"\s*template\s*<", head)
    while template:
        depth, end = 1, template.end()
        while depth and end < len(head):
            depth += {"<": 1, ">": -1}.get(head[end], 0)
            end += 1
        head = head[end:]
        template = re.match(r"\s*template\s*<", head)
    return not head.strip() or bool(SCOPE.match(re.sub(r"^\s*requires\b[^\n]*", "", head)))


def function_size(file):
    for start, end in functions(file.code):
        first, last = file.line_of(start), file.line_of(end)
        if last - first + 1 > MAX_FUNCTION_LINES:
            yield file.at(first, f"a function of {last - first + 1} lines, at most "
                                 f"{MAX_FUNCTION_LINES}: give its steps names")


def header_comment(file):
    if file.path.endswith(".h"):
        if not file.text.startswith("//"):
            yield file.at(1, "a header opens with a comment: what it is, an example, its rules")
        if "#pragma once" not in file.lines:
            yield file.at(1, "a header has #pragma once")


def split_words(file):
    for number, line in enumerate(file.lines, 1):
        for word in SPLIT_WORDS:
            if re.search(rf"\b{word}\b", line):
                yield file.at(number, f"{word}: do it, or open an issue")


def folder_of(file):
    parts = file.path.split("/")
    return parts[1] if parts[0] == "src" and len(parts) > 2 else None


def layers(file):
    folder = folder_of(file)
    if folder is None:
        return
    if folder not in LAYERS:
        yield file.at(1, f"src/{folder} is not in the layer table of scripts/tidy.py")
        return
    for number, line in enumerate(file.lines, 1):
        match = re.match(r'\s*#\s*include\s+"([^"]+)"', line)
        if not match:
            continue
        target = match.group(1)
        owner = target.split("/")[0]
        if owner == folder or owner in LAYERS[folder]:
            continue
        allowed = ", ".join(LAYERS[folder]) or "nothing else"
        yield file.at(number, f'"{target}": src/{folder} may include {allowed}')


def restricted_includes(file):
    folder = folder_of(file)
    if folder is None:
        return
    for number, line in enumerate(file.lines, 1):
        match = re.match(r'\s*#\s*include\s+[<"]([^>"]+)[>"]', line)
        for pattern, places, instead in RESTRICTED_INCLUDES if match else []:
            if not re.fullmatch(pattern, match.group(1)):
                continue
            if folder not in places and file.path.removeprefix("src/") not in places:
                yield file.at(number, f"<{match.group(1)}> belongs to {', '.join(places)}: {instead}")


def banned_calls(file):
    if any(file.path.startswith(place + "/") for place in CALLS_ALLOWED):
        return
    for pattern, instead in BANNED_CALLS:
        if file.path == UNLISTED_TABLE and "unordered" in pattern:
            continue
        for match in re.finditer(pattern, file.code):
            start = file.code.rfind("\n", 0, match.start()) + 1
            if file.code[start:].lstrip().startswith("#"):
                continue  # an include: said already
            yield file.at(file.line_of(match.start()), f"{match.group().strip()}: {instead}")


def storage_calls(file):
    """Calls that can lose data without an error."""
    if not file.path.startswith(("src/", "apps/")):
        return
    rules = [(r"\bDeleteRange\b", "reads ignore range tombstones; delete each key")]
    if not re.search(r"\bCheckedReadOptions\b|\bignore_range_deletions = true", file.code):
        rules.append((r"\bNewIterators?\b", "use CheckedReadOptions, or a scan may miss an error"))
    if file.path != "src/io/process/files.cc":
        rules.append((r"\brename(at2?)?(?=\s*\()|\bofstream\b", "use io::WriteFile, which syncs"))
    for pattern, instead in rules:
        for match in re.finditer(pattern, file.code):
            yield file.at(file.line_of(match.start()), f"{match.group()}: {instead}")


COMMAND_NAME = re.compile(r"[Cc]ommand(?:\([^()]*\))?(?:->|\.)(?:name|group)\b"
                          r"|\b(?:Lower|Upper|IsWord)\((?:\w+(?:\.|->))?words\[0\]"
                          r"|\bcall(?:\.|->)words\[0\](?= *[=!]=)")
AS_TEXT = re.compile(r"(\b(string|Bytes|ByteView|Upper|Text)\(|\blast_command = )[\w.>-]*$")
COMPARED = re.compile(r"\)*\s*([=!]=|\.(starts_with|ends_with|find|compare)\b)")


def command_names(file):
    """Outside of the command table, the name of a Redis command is only shown."""
    is_table = file.path == "src/redis/command_table.cc"
    if is_table or not file.path.startswith(("src/redis/", "src/io/")):
        return
    for match in COMMAND_NAME.finditer(file.code):
        if not AS_TEXT.search(file.code[:match.start()][-80:]) or COMPARED.match(file.code, match.end()):
            yield file.at(file.line_of(match.start()), "a command's name decides: give its row in the "
                                                       "table a flag, or a handler of its own")


CONTINUATION = re.compile(r"(?:\.|->)(?:Ask\s*\(|(?:then|asked|answers)\b)|\bThen\b")
HANDLER_HEAD = re.compile(r"\b(?:Slot|OpenKey)&")
BEYOND_A_HANDLER = re.compile(r"\bapi::\w+|\b(?:Call|function)\b")
# They carry the requests of jobs to the node, and the answers back.
JOB_DRIVERS = ("src/redis/call.", "src/redis/conversation.", "src/redis/conversation_messages.",
               "src/redis/conversation_requests.", "src/redis/conversation_batches.",
               "src/redis/call_queue.")


def straight_handlers(file):
    """A command is one synchronous function of its words and a slot. Only jobs wait for answers."""
    if not file.path.startswith(("src/redis/", "src/types/keys/")):
        return
    if file.path.startswith(("src/redis/jobs/", *JOB_DRIVERS)):
        return
    for match in CONTINUATION.finditer(file.code):
        yield file.at(file.line_of(match.start()), "a continuation: a handler reads and writes its "
                                                   "Slot at once; a job belongs in src/redis/jobs")
    for start, end in functions(file.code):
        if HANDLER_HEAD.search(file.code, start, file.code.index("{", start)):
            for match in BEYOND_A_HANDLER.finditer(file.code, start, end):
                yield file.at(file.line_of(match.start()), f"{match.group()}: a handler knows only its "
                                                           "words, its Slot and its Reply")


# The files that name the Kind of a collection. All may name those of a string.
KIND_TABLES = ["crdt/element.*", "crdt/kind_traits.h", "sim/*",
               # These map a path, a default or a benchmark's operation to its type.
               "io/http/type_routes.cc", "api/command.h", "cli/bench/bench_calls.cc"]
OWN_FILES_OF_KINDS = {
    "kSet": ["types/keys/set_key.*", "cli/data/set_command.cc", "cli/transfer/region_deadlines.cc"],
    "kMap": ["types/keys/hash_key.*", "cli/data/map_command.cc", "cli/transfer/region_deadlines.cc",
             # These have the routes, the conditional writes and the counters of fields.
             "io/http/batch_body.cc", "io/http/type_commands.cc", "node/requests/write_condition.cc",
             "types/writes.cc", "local/collection/marked_counters.cc"],
    "kHyperLogLog": ["types/keys/hyperloglog_key.*"],
    "kList": ["types/keys/list_key.*"],
    "kStream": ["types/keys/stream_key.*"],
    "kSortedSet": ["types/keys/sorted_set_key.*", "types/sorted_set.*"],
}


def kind_names(file):
    """What is generic over types reads their traits."""
    name = file.path.removeprefix("src/")
    if name == file.path or any(fnmatch(name, table) for table in KIND_TABLES):
        return
    for match in re.finditer(r"\b(?<!ParsedReply::)Kind::(\w+)", file.code):
        own_files = OWN_FILES_OF_KINDS.get(match.group(1))
        if own_files and not any(fnmatch(name, own) for own in own_files):
            yield file.at(file.line_of(match.start()), f"{match.group()} is named outside its type's "
                                                       "files: read crdt/kind_traits.h instead")


# The code that raises a format, stores it on a disk, or simulates that.
UPGRADE_CODE = ["src/base/format.h", "src/local/upgrade/*", "src/local/transfer/disk_owner.cc",
                "src/cli/admin/upgrade_command.cc", "src/sim/faults/upgrade_plan.cc",
                "src/sim/world/sim_cluster.cc"]
UNNAMED_FORMAT = re.compile(r"\bk(Newest|Previous)Format\w*|\bkFormat(Revision|Releases)\b"
                            r"|\bis_final\(|(<|[<>=!]=) *kNewestProtocol\b"
                            r"|\bformat(\(\)|_)? *([<>]|[<>=!]=) *\d+")


def format_names(file):
    """What depends on the newest format would switch off in running systems with the next one."""
    if not file.path.startswith(("src/", "apps/")):
        return
    if any(fnmatch(file.path, pattern) for pattern in UPGRADE_CODE):
        return
    for match in UNNAMED_FORMAT.finditer(file.code):
        yield file.at(file.line_of(match.start()), f"{match.group()} belongs to the code of upgrades: "
                                                   "ask for a capability of base/capability.h")


FILE_RULES = [file_size, line_length, function_size, header_comment, split_words, layers,
              restricted_includes, banned_calls, storage_calls, command_names, straight_handlers,
              kind_names, format_names]


# ---- rules on the whole tree


def unit_tests(root):
    for source in sorted(root.glob("src/*/**/*.cc")):
        name = source.relative_to(root / "src").as_posix()
        test = f"tests/unit/{name.removesuffix('.cc')}_test.cc"
        if name.split("/")[0] in UNTESTED_FOLDERS or (root / test).exists():
            continue
        covering = [other for files, other in UNTESTED_FILES.items() if fnmatch(name, files)]
        if not covering:
            yield f"src/{name}:1: has no {test}"
        elif not (root / covering[0]).exists():
            yield f"src/{name}:1: exempt because of {covering[0]}, which is not there"


def prose(root):
    return sorted(root.glob("*.md")) + sorted(root.glob("docs/**/*.md"))


def anchors(path):
    """The names that links into a page may use after '#', as forges derive them from headings."""
    text = re.sub(r"```.*?```", "", path.read_text(encoding="utf-8"), flags=re.DOTALL)
    headings = re.findall(r"^#+\s+(.*)$", text, re.MULTILINE)
    return {re.sub(r"[^\w\- ]", "", heading.strip().lower()).replace(" ", "-")
            for heading in headings}


def markdown_links(root):
    for page in prose(root):
        text = page.read_text(encoding="utf-8")
        code = re.compile(r"```.*?```|`[^`\n]*`", re.DOTALL)
        text = code.sub(lambda match: re.sub(r"[^\n]", " ", match.group()), text)
        for match in re.finditer(r"\]\(\s*<?([^)\s>]+)>?[^)]*\)", text):
            link, _, anchor = match.group(1).partition("#")
            if re.match(r"[a-z]+:", link):
                continue
            where = f"{page.relative_to(root).as_posix()}:{text.count(chr(10), 0, match.start()) + 1}"
            target = page if not link else root / link[1:] if link[0] == "/" else page.parent / link
            if not target.exists():
                yield f"{where}: the link to {link} leads nowhere"
            elif anchor and target.suffix == ".md" and anchor not in anchors(target):
                yield f"{where}: {link or 'this page'} has no heading #{anchor}"


def runbooks(root):
    tested = set()
    for source in root.glob("tests/**/*_test.cc"):
        tested.update(re.findall(r'\bRunbook(?: \w+)?\("([\w-]+)"\)',
                                 source.read_text(encoding="utf-8")))
    for source in root.glob("tests/process/*_test.py"):
        tested.update(re.findall(r'\bexamples\("docs/runbooks/([\w-]+)\.md"\)',
                                 source.read_text(encoding="utf-8")))
    for page in sorted(root.glob("docs/runbooks/*.md")):
        if page.name != "README.md" and page.stem not in tested:
            yield (f"{page.relative_to(root).as_posix()}:1: no test runs it as "
                   f'Runbook("{page.stem}")')


# What a file keeps for itself: `namespace {` ... `}  // namespace`, and in it types and constants.
UNNAMED = re.compile(r"^namespace \{\n(.*?)^\}  // namespace\n", re.DOTALL | re.MULTILINE)
PRIVATE_NAME = re.compile(r"^(?:(?:struct|class|enum class|enum) (\w+)|using (\w+) ="
                          r"|(?:constexpr|const) [^;={(]*\b(\w+)(?:\[\w*\])?\s*[={])", re.MULTILINE)


# A function of a namespace: its name and its parameters.
FREE_FUNCTION = re.compile(r"^(?!return\b|else\b)[A-Za-z][\w:<>,&* ]*[ &*](\w+)\(([^()]*)\)[^;{}]*\{",
                           re.MULTILINE)


def compiled_folder(path):
    """The folder whose files, with those of its rooms, are compiled together."""
    return "/".join(path.parts[:3 if path.parts[:2] == ("tests", "unit") else 2])


def private_names_of(text):
    """(offset, name) of what no other file that is compiled at once may have, too. A function may, with
    other parameters."""
    for body in UNNAMED.finditer(text):
        for match in PRIVATE_NAME.finditer(body.group(1)):
            yield body.start(1) + match.start(), next(group for group in match.groups() if group)
    for match in FREE_FUNCTION.finditer(text):
        types = [re.sub(r"\s*\b\w+$", "", each.strip()) for each in match.group(2).split(",")]
        yield match.start(), f"{match.group(1)}({', '.join(types)})"


def private_names(root):
    first = {}
    for source in sorted(root.glob("src/**/*.cc")) + sorted(root.glob("tests/**/*.cc")):
        folder = compiled_folder(source.relative_to(root))
        if folder in COMPILED_APART:
            continue
        together = COMPILED_TOGETHER.get(folder, folder)
        text = source.read_text(encoding="utf-8")
        for offset, name in private_names_of(text):
            # Beside a type or a constant no function of its name can be, whatever its parameters.
            bare = name.split("(")[0]
            rivals = [name, bare if bare != name else bare + "(...)"]
            found = [first.get((together, rival)) for rival in rivals]
            other = next((each for each in found if each not in (None, source)), None)
            first.setdefault((together, name), source)
            if bare != name:
                first.setdefault((together, bare + "(...)"), source)
            if other is not None:
                yield (f"{folder}/{source.name}:{text.count(chr(10), 0, offset) + 1}: {other.name} has a "
                       f"{name} of its own, and both are compiled at once: share it, or give it a name "
                       "that says more")


def room_of(path):
    """The room of a file below src/: "local/hints" of "local/hints/hint_store.h", else None."""
    parts = path.split("/")
    return "/".join(parts[:2]) if len(parts) > 2 else None


def rooms(root):
    """Rooms of one folder include each other in one direction: from the tree alone it must be clear
    which is the foundation of which. The files that lie beside the rooms may use all of them."""
    uses = {}  # room -> room it includes -> one place that does
    for source in sorted(root.glob("src/*/*/*")):
        room = room_of(source.relative_to(root / "src").as_posix())
        if room is None or source.suffix not in (".h", ".cc"):
            continue
        for number, line in enumerate(source.read_text(encoding="utf-8").splitlines(), 1):
            match = re.match(r'\s*#\s*include\s+"([^"]+)"', line)
            target = room_of(match.group(1)) if match else None
            if target and target != room and target.split("/")[0] == room.split("/")[0]:
                uses.setdefault(room, {}).setdefault(
                    target, f"{source.relative_to(root).as_posix()}:{number}")
    for room in sorted(uses):
        for target, place in sorted(uses[room].items()):
            way_back = way_between(uses, target, room)
            if way_back:
                yield (f"{place}: src/{room} includes src/{target}, which leads back: "
                       + " -> ".join(way_back))


def way_between(uses, start, end):
    """The shortest chain of includes from one room to another, or nothing."""
    ways = [[start]]
    seen = {start}
    for way in ways:
        if way[-1] == end:
            return way
        for following in sorted(uses.get(way[-1], {})):
            if following not in seen:
                seen.add(following)
                ways.append(way + [following])
    return None


TREE_RULES = [unit_tests, private_names, rooms, markdown_links, runbooks]


def check(root):
    """Every complaint about the tree at `root`."""
    complaints = []
    for top in ["src", "apps", "tests", "benchmarks"]:
        for path in sorted((root / top).glob("**/*")):
            if path.suffix in (".h", ".cc"):
                file = File(root, path)
                for rule in FILE_RULES:
                    complaints.extend(rule(file))
    for rule in TREE_RULES:
        complaints.extend(rule(root))
    return complaints


def main():
    root = Path(sys.argv[1] if len(sys.argv) > 1 else Path(__file__).parent.parent).resolve()
    complaints = check(root)
    for complaint in complaints:
        print(complaint)
    wrong = sum(": warning: " not in complaint for complaint in complaints)
    if wrong:
        sys.exit(f"tidy: {wrong} complaints")


if __name__ == "__main__":
    main()
