"""Draws the commands that only a home has, and arguments that reach into large keys.

grammar.py says how a form is written.
"""

from dataclasses import dataclass
from random import Random

from tests.differential.grammar import ARGUMENTS, DAY, FORMS, MAX, MIN, NOT_INTEGERS, TODAY, Grammar

Forms = dict[str, float]

SIDE = "LEFT|RIGHT"
SORTING = "DESC? LIMIT,index,page? GET,lookup? GET,#?"
ON_ANY_KEY: Forms = {
    "MOVE key database": 3,
    "COPY key key DB,database REPLACE?": 3,
    f"SORT list|set|zset ALPHA|ALPHA|ASC|BY,lookup {SORTING} STORE,key?": 3,
    f"SORT_RO list|set|zset BY,lookup {SORTING}": 1,
    # Unless it is stored, a set that is not sorted comes in any order.
    f"SORT list|set|zset BY nosort STORE list STORE list {SORTING}": 1,
}
SORTED_POP_FORMS: Forms = {
    "BZPOPMIN zset+ timeout": 2,
    "BZPOPMAX zset+ timeout": 2,
    "BZMPOP timeout 1,zset|2,zset,zset|0,zset MIN|MAX COUNT,count?": 2,
}
LIST_FORMS: Forms = {
    "LPUSH list item+": 12,
    "RPUSH list item+": 12,
    "LPUSHX list item+": 2,
    "RPUSHX list item+": 2,
    "LPOP list count?": 3,
    "RPOP list count?": 3,
    "LLEN list": 2,
    "LINDEX list index": 4,
    "LRANGE list index index": 5,
    "LSET list index item": 4,
    "LTRIM list index index": 2,
    "LINSERT list BEFORE|AFTER|BEFORE|AFTER|LEFT item item": 7,
    "LREM list count item": 5,
    "LPOS list item RANK,rank? COUNT,count? MAXLEN,count?": 6,
    f"LMOVE list list {SIDE} {SIDE}|{SIDE}|UP": 3,
    "RPOPLPUSH list list": 2,
    f"LMPOP 1,list|2,list,list|2,list,list|0,list|9,list {SIDE} COUNT,count?": 2,
    "BLPOP list+ timeout": 2,
    "BRPOP list+ timeout": 2,
    f"BLMOVE list list {SIDE} {SIDE} timeout": 2,
    "BRPOPLPUSH list list timeout": 1,
    f"BLMPOP timeout 1,list|2,list,list|0,list {SIDE} COUNT,count?": 2,
}
# "MINID ~" is left out: Redis keeps a node for the sake of an entry that it has deleted.
TRIM = "MAXLEN,size|MAXLEN,=,size|MAXLEN,~,size|MAXLEN,~,size,LIMIT,size|MINID,id|MINID,=,id"
CLAIM = "IDLE,idle|TIME,moment|RETRYCOUNT,count|FORCE|JUSTID|LASTID,id"
STREAM_FORMS: Forms = {
    "XADD stream next_id field,value+": 22,
    f"XADD stream NOMKSTREAM? {TRIM}|LIMIT,size? next_id|next_id|next_id|id field,value": 4,
    f"XTRIM stream {TRIM} LIMIT,size|MAXLEN,size?": 1,
    f"XTRIM stream {TRIM}": 2,
    "XDEL stream id+": 5,
    "XLEN stream": 1,
    "XRANGE stream start end COUNT,count?": 3,
    "XREVRANGE stream end start COUNT,count?": 3,
    "XREAD COUNT,count? BLOCK,wait? STREAMS stream,after|stream,stream,after,after": 4,
    "XGROUP CREATE stream group 0|0|$|id MKSTREAM? ENTRIESREAD,count?": 9,
    "XGROUP SETID stream group 0|$|id|start ENTRIESREAD,count?": 2,
    "XGROUP DESTROY stream group": 0.5,
    "XGROUP DELCONSUMER stream group consumer": 1,
    "XREADGROUP GROUP group consumer COUNT,count? BLOCK,wait? NOACK? STREAMS "
    "stream,unread|stream,stream,unread,unread": 5,
    "XREADGROUP GROUP group consumer COUNT,count STREAMS stream unread": 10,
    "XACK stream group id+": 4,
    "XPENDING stream group": 3,
    "XPENDING stream group IDLE,min_idle? start end count consumer?": 4,
    "XCLAIM stream group consumer min_idle id+ JUSTID?": 3,
    f"XCLAIM stream group consumer min_idle id+ {CLAIM}+": 5,
    "XAUTOCLAIM stream group consumer min_idle start COUNT,count? JUSTID?": 4,
    "XINFO STREAM stream": 2,
}
# Redis 7.2 and 7.4 have changed these, or when a consumer comes to exist.
NEWER_STREAM_FORMS: Forms = {
    "XREAD COUNT,count? BLOCK,wait? STREAMS stream,+|stream,stream,+,after|stream,after": 2,
    "XSETID stream id|next_id ENTRIESADDED,size? MAXDELETEDID,id?": 1.5,
    "XGROUP CREATECONSUMER stream group consumer": 2,
    "XINFO STREAM stream FULL COUNT,count?": 3,
    "XINFO GROUPS stream": 8,
    "XINFO CONSUMERS stream group": 3,
}
HOME_NAMES = {form.split()[0] for form in (
    ON_ANY_KEY | SORTED_POP_FORMS | LIST_FORMS | STREAM_FORMS | NEWER_STREAM_FORMS)}
# These few of the older commands are drawn among those of lists and streams.
KEY_FORMS: Forms = {form: weight / 6 for form, weight in (FORMS | ON_ANY_KEY).items()
                    if form.split()[0] in ("DEL", "TYPE", "RENAME", "COPY", "MOVE", "EXISTS",
                                           "EXPIRE", "PERSIST", "PTTL", "SETNX")}

HIGHEST = 2**64 - 1
ODD_IDS = ["0", "0-0", "-", "+", "", "x", "1-", "1-x", "1-2-3", "-1", "01", "+1", "(1", "1-*", "$",
           f"{HIGHEST + 1}", f"1-{HIGHEST}"]


@dataclass(frozen=True)
class Filling:
    """Each collection begins with so many entries, whose names have this much padding."""
    count: int
    padding: int = 0

    def name(self, number: int) -> str:
        return "x" * self.padding + str(number)


@dataclass
class Clock:
    """The highest milliseconds of an id that a round has drawn."""
    ms: int = 1


class HomeGrammar(Grammar):
    arguments = ARGUMENTS | {
        "database": ([1, 1, 0], [99, -1, "x"]),
        "item": (["m", "n", 1, 2, 2, "2.5"], ["", b"\xff", "long" * 80]),
        # Redis 7.0 overflows on the lowest rank, which later releases refuse.
        "rank": ([1, 2, 3, -1, -2], [0, 1000, -1000, MAX, *NOT_INTEGERS]),
        # None of these waits for ever.
        "timeout": (["0.002", "0.005"], [-1, "x", "", "nan"]),
        "wait": ([1, 3], [-1, "x", "1.5"]),
        "group": (["g"] * 7 + ["h"], ["", b"g\xff"]),
        "consumer": (["c", "d", "e"], ["", b"c\xff"]),
        "size": ([2, 5, 10, 20, 1000], [0, -1, MAX, *NOT_INTEGERS]),
        # An entry has been idle for seconds at most, or for more than a day.
        "min_idle": ([0, 0, 0, DAY * 500], [-1, MIN, MAX, "x"]),
        "idle": ([0, DAY * 2000], [-DAY * 1000, MAX, "x"]),
        "moment": ([1000, (TODAY - 2 * DAY) * 1000], [-1, MAX, "x"]),
    }

    def __init__(self, random: Random, keys: dict[bytes, str], sketches: list[bytes], forms: Forms,
                 label: str, clock: Clock, filling: Filling | None) -> None:
        super().__init__(random, keys, sketches, forms)
        self.label = label
        self.clock = clock
        self.filling = filling

    def argument(self, kind: str) -> object:
        if kind in ("list", "stream"):
            return self.key(kind)
        if kind == "lookup":
            return f"{{{self.label}}}" + self.random.choice(["string*", "hash*->f", "set*"])
        if kind == "next_id":
            self.clock.ms += self.random.choice([0, 1, 1])
            return f"{self.clock.ms}" + self.random.choice(["-*", "-*", "-*", "-1", ""])
        if kind in ("id", "start", "end", "after", "unread"):
            return self.stream_id(kind)
        if self.filling and (kind == "page" or self.random.random() < 0.7):
            return self.wide(kind, self.filling)
        return super().argument(kind)

    def stream_id(self, kind: str) -> str:
        if self.random.random() < 0.05:
            # Redis 7.4 has given "+" a meaning in a read.
            is_read = kind in ("after", "unread")
            return self.random.choice([odd for odd in ODD_IDS if odd != "+" or not is_read])
        ms = self.random.randint(self.random.choice([0, max(self.clock.ms - 6, 0)]), self.clock.ms)
        plain = f"{ms}" + self.random.choice(["", "-0", "-0", "-1"])
        return self.random.choice({
            "id": [plain], "start": [plain, "(" + plain, "-", "-"],
            "end": [plain, "(" + plain, "+", "+"], "after": [plain, plain, "0", "$"],
            "unread": [plain, "0", ">", ">", ">", ">"]}[kind])

    def wide(self, kind: str, filling: Filling) -> object:
        """Returns an argument that may fall anywhere in a large key."""
        number = self.random.randrange(filling.count * 5 // 4)
        choices: dict[str, list[object]] = {
            **dict.fromkeys(("field", "member", "item"), [filling.name(number)]),
            "index": [number, -number, number // 8, -number // 8],
            "count": [number // 4, number // 30, -number // 30],
            "page": [filling.count // 7],
            "size": [number, filling.count - number // 8],
            "score": [number // 3],
            "bound": [number // 3, f"({number // 3}"],
        }
        return self.random.choice(choices[kind]) if kind in choices else super().argument(kind)
