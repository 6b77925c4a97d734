"""Decides whether two replies agree.

They must be equal, with their RESP types and the texts of errors, except where Redis promises
nothing: in the order of members, fields and keys, in random picks, in the time that has passed, and
in what XINFO says about the way a stream is stored. Coordinates may have the notation of Redis 7.
"""

from tests.differential.steps import PICKS, command
from tests.harness.resp import Line, Many, is_error, leaves

UNORDERED = {"SMEMBERS", "SDIFF", "SINTER", "SUNION", "HKEYS", "HVALS", "KEYS", "SCAN", "SSCAN"}
UNORDERED_PAIRS = {"HGETALL", "HSCAN", "ZSCAN"}
MILLIS_PER_UNIT = {"TTL": 1000, "EXPIRETIME": 1000, "PTTL": 1, "PEXPIRETIME": 1}
FIELD_TTLS = {"H" + name for name in MILLIS_PER_UNIT}
CONSUMER_TIMES = (b"idle", b"inactive", b"seen-time", b"active-time")
STREAM_STORAGE = (b"radix-tree-keys", b"radix-tree-nodes")
NO_DATABASE = b"-ERR DB index is out of range"

# This runs at Redis in place of a random pick. It returns Redis' own pick and all that could have
# been picked. SPOP pops from a copy, and the real set loses what Meridian popped.
FOLLOW_PICK = """
local words = {unpack(ARGV, 2, ARGV[1] + 1)}
local name, key = words[1]:upper(), words[2]
if name == 'RANDOMKEY' then return {redis.pcall(unpack(words)), redis.call('KEYS', '*')} end
local all = name == 'ZRANDMEMBER' and redis.pcall('ZRANGE', key, 0, -1, 'WITHSCORES')
    or redis.pcall(name == 'HRANDFIELD' and 'HGETALL' or 'SMEMBERS', key)
if name ~= 'SPOP' then return {redis.pcall(unpack(words)), all} end
redis.call('COPY', key, 'copy')
words[2] = 'copy'
local own = redis.pcall(unpack(words))
redis.call('DEL', 'copy')
redis.pcall('SREM', key, unpack(ARGV, ARGV[1] + 2))
return {own, all}
"""


def has_picked(sent, ours):
    return sent.name in PICKS and bool(leaves(ours))


def for_redis(sent, ours):
    """Returns what Redis is sent, given Meridian's reply to the command."""
    if not has_picked(sent, ours):
        return sent
    return command("EVAL", FOLLOW_PICK, 0, len(sent.words), *sent.words, *leaves(ours))


def unfolded(commands, replies):
    """Gives each queued command its reply from EXEC, which keeps only how many there were."""
    replies, queued = list(replies), []
    for at, (sent, reply) in enumerate(zip(commands, replies)):
        if reply == Line(b"+QUEUED"):
            queued.append(at)
        elif sent.name in ("EXEC", "DISCARD"):
            if isinstance(reply, Many) and len(reply.items) == len(queued):
                for place, item in zip(queued, reply.items):
                    replies[place] = item
                replies[at] = Line(f"{reply.mark}{len(queued)} replies".encode())
            queued = []
    return replies


def differences(sent, ours, theirs, slack_ms=0):
    """Returns the command with its replies if they differ, or those calls of a script that do."""
    if all(isinstance(reply, Many) and reply.mark == "*" and len(reply.items) == len(sent.calls) > 0
           for reply in (ours, theirs)):
        parts = zip(sent.calls, ours.items, theirs.items)
    else:
        parts = [(sent, ours, theirs)]
    return [part for part in parts if not agree(*part, slack_ms)]


def agree(sent, ours, theirs, slack_ms):
    """`slack_ms` is how much later one server may have run a command than the other."""
    if has_picked(sent, ours):
        return isinstance(theirs, Many) and is_possible_pick(sent, ours, *theirs.items)
    if isinstance(ours, Many) and isinstance(theirs, Many):
        if (ours.mark, len(ours.items)) != (theirs.mark, len(theirs.items)):
            return False
        if sent.name in UNORDERED:
            return sorted(ours.items, key=repr) == sorted(theirs.items, key=repr)
        if sent.name.startswith("GEO"):
            depth = 2 if sent.name == "GEOPOS" else 3
            return ours in (theirs, with_long_coordinates(theirs, depth))
        if sent.name in FIELD_TTLS:
            of_a_key = command(sent.name[1:])
            return all(agree(of_a_key, *pair, slack_ms) for pair in zip(ours.items, theirs.items))
        if sent.name in ("XINFO", "XPENDING"):
            return stream_facts_agree(ours, theirs, sent.name == "XPENDING", slack_ms)
        if sent.name in ("SORT", "SORT_RO"):
            # Redis compares texts only up to a zero byte, so it leaves the order of these open.
            return all(one.rstrip(b"\0") == other.rstrip(b"\0")
                       for one, other in zip(leaves(ours), leaves(theirs)))
        if sent.name in UNORDERED_PAIRS:
            return sorted(pairs(ours.items), key=repr) == sorted(pairs(theirs.items), key=repr)
    if sent.name in MILLIS_PER_UNIT and all(type(n) is int and n >= 0 for n in (ours, theirs)):
        return abs(ours - theirs) <= slack_ms // MILLIS_PER_UNIT[sent.name] + 1
    if b"FIELDS" in map(bytes.upper, sent.words) and is_error(ours) and is_error(theirs):
        # Redis has reworded the errors of these commands from release to release.
        return ours.text.split()[0] == theirs.text.split()[0]
    if is_error(theirs) and is_error(ours) and theirs.text.startswith(NO_DATABASE):
        # Meridian goes on to say which databases it could be. A script then adds its name and line.
        return (ours.text.startswith(NO_DATABASE)
                and ours.text.endswith(theirs.text.removeprefix(NO_DATABASE)))
    if sent.name == "GET" and all(isinstance(text, bytes) and text.startswith(b"HYLL")
                                  for text in (ours, theirs)):
        # Bytes 8 to 15 of a HyperLogLog are the count that Redis has cached.
        return ours[:8] + ours[16:] == theirs[:8] + theirs[16:]
    return ours == theirs


def with_long_coordinates(reply: object, depth: int) -> object:
    """Writes the numbers that are inside `depth` arrays with 17 decimals, as Redis 7 does.

    Redis 8 writes the fewest digits that give the same double, so this loses nothing.
    """
    if isinstance(reply, Many):
        items = tuple(with_long_coordinates(item, depth - 1) for item in reply.items)
        return Many(reply.mark, items)
    if depth == 0 and isinstance(reply, bytes):
        return (b"%.17f" % float(reply)).rstrip(b"0").rstrip(b".")
    if depth == 0 and isinstance(reply, Line) and reply.text.startswith(b","):
        return Line(b",%b" % with_long_coordinates(reply.text[1:], 0))
    return reply


def stream_facts_agree(ours: object, theirs: object, is_pending: bool, slack_ms: int) -> bool:
    """`is_pending` says that these list pending entries, which end with a time and a count."""
    if not isinstance(ours, Many) or not isinstance(theirs, Many):
        return ours == theirs
    if (ours.mark, len(ours.items)) != (theirs.mark, len(theirs.items)):
        return False
    is_entry = is_pending and len(ours.items) > 2 and type(ours.items[-1]) is int
    for at, (one, other) in enumerate(zip(ours.items, theirs.items)):
        label = ours.items[at - 1] if at % 2 else None
        are_numbers = all(type(number) is int and number >= 0 for number in (one, other))
        if are_numbers and (label in CONSUMER_TIMES or is_entry and at == len(ours.items) - 2):
            if abs(one - other) > slack_ms:
                return False
        elif not (are_numbers and label in STREAM_STORAGE or stream_facts_agree(
                one, other, is_pending or label == b"pending", slack_ms)):
            return False
    return True


def pairs(items):
    return list(zip(items[::2], items[1::2]))


def is_possible_pick(sent, ours, own, everything):
    if is_error(own) or isinstance(ours, Many) != isinstance(own, Many):
        return False
    picked, possible = leaves(ours), leaves(everything)
    if len(picked) != len(leaves(own)):
        return False
    if sent.name in ("HRANDFIELD", "ZRANDMEMBER") and len(sent.words) == 4:
        picked, possible = pairs(picked), pairs(possible)
    elif sent.name in ("HRANDFIELD", "ZRANDMEMBER"):
        possible = possible[::2]
    may_repeat = len(sent.words) > 2 and sent.words[2].startswith(b"-")
    return set(picked) <= set(possible) and (may_repeat or len(set(picked)) == len(picked))
