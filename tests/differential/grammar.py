"""Draws single commands, with their options and with bad arguments.

In a form, `a|b` is a choice and `a,b` a sequence. A part that ends in `?` is optional, and one that
ends in `+` comes up to three times. Upper-case words stand for themselves. The others are keys
(`key`, or one that is usually of a type) or arguments that `Grammar.argument` draws.
"""

import time

from tests.differential.steps import command

END = "EX,seconds|PX,millis|EXAT,at|PXAT,at_millis"
IF = "NX|XX|GT|LT|XX,GT|XX,LT|NX,GT|GT,LT?"
SOURCES = "1,zset|2,zset,zset|2,zset,set|2,zset,zset|0,zset"
WEIGHING = "WEIGHTS,score,score? AGGREGATE,SUM|AGGREGATE,MIN|AGGREGATE,MAX?"
BIT_FIELDS = "GET,width,bit_place|SET,width,bit_place,bits|INCRBY,width,bit_place,bits"
AREA = ("FROMMEMBER,place|FROMLONLAT,longitude,latitude "
        "BYRADIUS,length,unit|BYBOX,length,length,unit")
FOUND = "COUNT,count? WITHDIST? WITHHASH? WITHCOORD?"
# Each form has its weight.
FORMS = {
    f"SET string value NX|XX? GET? {END}|KEEPTTL?": 8,
    f"SET key value {END}|KEEPTTL|NX|XX|GET+": 2,
    "SET string number": 3,
    "SETNX string value": 2,
    "SETEX string seconds value": 1,
    "PSETEX string millis value": 1,
    "MSET string,value+": 2,
    "MSETNX string,value+": 2,
    "GET string": 4,
    "MGET key+": 2,
    "GETSET string value": 2,
    "GETDEL string": 2,
    f"GETEX string {END}|PERSIST|PERSIST,EX,seconds|KEEPTTL?": 3,
    "GETRANGE string index index": 2,
    "SETRANGE string offset value": 1,
    "APPEND string value": 2,
    "STRLEN string": 1,
    "INCR string": 4,
    "DECR string": 2,
    "INCRBY string number": 3,
    "DECRBY string number": 2,
    "INCRBYFLOAT string float": 2,

    "HSET hash field,value+": 6,
    "HMSET hash field,value+": 1,
    "HSETNX hash field value": 2,
    "HGET hash field": 2,
    "HMGET hash field+": 1,
    "HDEL hash field+": 4,
    "HEXISTS hash field": 1,
    "HSTRLEN hash field": 1,
    "HLEN hash": 2,
    "HKEYS hash": 1,
    "HVALS hash": 1,
    "HGETALL hash": 2,
    "HINCRBY hash field number": 4,
    "HINCRBYFLOAT hash field float": 2,
    "HRANDFIELD hash count|count,WITHVALUES?": 2,
    "HSCAN hash cursor MATCH,pattern? COUNT,page?": 1,

    "SADD set member+": 8,
    "SREM set member+": 4,
    "SCARD set": 2,
    "SISMEMBER set member": 1,
    "SMISMEMBER set member+": 1,
    "SMEMBERS set": 2,
    "SMOVE set set member": 3,
    "SPOP set count?": 2,
    "SRANDMEMBER set count?": 2,
    "SDIFF set+": 1,
    "SINTER set+": 1,
    "SUNION set+": 1,
    "SDIFFSTORE key set+": 2,
    "SINTERSTORE key set+": 1,
    "SUNIONSTORE key set+": 1,
    "SINTERCARD 1,set|2,set,set|2,set,set|9,set,set|0,set LIMIT,count?": 1,
    "SSCAN set cursor MATCH,pattern? COUNT,page?": 1,

    "ZADD zset score,member+": 8,
    "ZADD zset NX|XX|GT|LT|CH|INCR+ score,member+": 4,
    "ZINCRBY zset score member": 5,
    "ZREM zset member+": 3,
    "ZCARD zset": 1,
    "ZSCORE zset member": 1,
    "ZMSCORE zset member+": 1,
    "ZRANK zset member": 1,
    "ZREVRANK zset member": 1,
    "ZCOUNT zset bound bound": 1,
    "ZLEXCOUNT zset edge edge": 0.3,
    "ZRANGE zset index index REV? WITHSCORES?": 2,
    "ZRANGE zset bound bound BYSCORE REV? LIMIT,index,index? WITHSCORES?": 2,
    "ZREVRANGE zset index index WITHSCORES?": 1,
    "ZRANGEBYSCORE zset bound bound WITHSCORES? LIMIT,index,index?": 1,
    "ZREVRANGEBYSCORE zset bound bound WITHSCORES? LIMIT,index,index?": 1,
    "ZRANGEBYLEX zset edge edge LIMIT,index,index?": 0.3,
    "ZREVRANGEBYLEX zset edge edge LIMIT,index,index?": 0.3,
    "ZRANGESTORE key zset index,index|bound,bound,BYSCORE REV?": 1,
    "ZREMRANGEBYRANK zset index index": 1,
    "ZREMRANGEBYSCORE zset bound bound": 1,
    "ZREMRANGEBYLEX zset edge edge": 0.3,
    "ZPOPMIN zset count?": 1,
    "ZPOPMAX zset count?": 1,
    "ZMPOP 1,zset|2,zset,zset|0,zset MIN|MAX COUNT,count?": 1,
    "ZRANDMEMBER zset count|count,WITHSCORES?": 1,
    f"ZUNION {SOURCES} {WEIGHING} WITHSCORES?": 1,
    f"ZINTER {SOURCES} {WEIGHING} WITHSCORES?": 1,
    f"ZDIFF {SOURCES} WITHSCORES?": 1,
    f"ZUNIONSTORE key {SOURCES} {WEIGHING}": 1,
    f"ZINTERSTORE key {SOURCES} {WEIGHING}": 1,
    f"ZDIFFSTORE key {SOURCES}": 1,
    f"ZINTERCARD {SOURCES} LIMIT,count?": 0.5,
    "ZSCAN zset cursor MATCH,pattern? COUNT,page?": 1,

    "SETBIT string bit_offset bit": 3,
    "GETBIT string bit_offset": 1,
    "BITCOUNT string index,index|index,index,BIT|index,index,BYTE?": 2,
    "BITPOS string bit index|index,index|index,index,BIT|index,index,BYTE?": 2,
    "BITOP AND|OR|XOR|NOT key string+": 2,
    f"BITFIELD string OVERFLOW,SAT|OVERFLOW,FAIL|OVERFLOW,WRAP? {BIT_FIELDS}+": 4,
    f"BITFIELD_RO string GET,width,bit_place {BIT_FIELDS}?": 1,
    "LCS string string LEN|IDX|IDX,WITHMATCHLEN|IDX,MINMATCHLEN,count|LEN,IDX?": 2,

    # The order of a search is open unless it is asked for, so no damage may take that away.
    "GEOADD zset NX|XX|CH|XX,CH|NX,XX? longitude,latitude,place+": 6,
    "GEOPOS zset place+": 1,
    "GEOHASH zset place+": 1,
    "GEODIST zset place place unit?": 1,
    f"GEOSEARCH zset ASC|DESC {AREA} {FOUND}": 2,
    f"GEOSEARCHSTORE key zset ASC|DESC {AREA} COUNT,count? STOREDIST?": 1,
    f"GEORADIUS zset longitude latitude length unit ASC ASC|DESC {FOUND}": 0.5,
    "GEORADIUS zset longitude latitude length unit ASC STORE,key|STOREDIST,key": 0.5,
    f"GEORADIUS_RO zset longitude latitude length unit ASC ASC|DESC {FOUND}": 0.5,
    f"GEORADIUSBYMEMBER zset place length unit ASC ASC|DESC {FOUND} STORE,key?": 0.5,
    f"GEORADIUSBYMEMBER_RO zset place length unit ASC ASC|DESC {FOUND}": 0.5,

    # Redis caches a count in the string, so no other command changes or reads parts of a sketch.
    "PFADD sketch element+": 5,
    "PFADD sketch": 0.5,
    "PFCOUNT sketch|sketch|sketch|key+": 3,
    "PFMERGE sketch sketch|sketch|sketch|key+": 2,
    "COPY sketch sketch REPLACE?": 0.5,
    "RENAME sketch sketch": 0.5,
    "DEL sketch": 0.5,
    "EXPIRE sketch seconds": 0.5,

    "SORT_RO set|zset ALPHA? DESC? LIMIT,index,page? GET,#?": 2,
    "OBJECT FREQ key": 0.3,
    "DEL key+": 4,
    "UNLINK key+": 1,
    "EXISTS key+": 2,
    "TOUCH key+": 1,
    "TYPE key": 2,
    "RENAME key key": 2,
    "RENAMENX key key": 2,
    "COPY key key REPLACE|REPLACE|DB,0?": 2,
    "KEYS pattern": 0.3,
    "DBSIZE": 0.3,
    "RANDOMKEY": 0.3,
    "SCAN cursor MATCH,pattern? COUNT,page? TYPE,type?": 0.3,

    f"EXPIRE key seconds {IF}": 3,
    f"PEXPIRE key millis {IF}": 2,
    f"EXPIREAT key at {IF}": 2,
    f"PEXPIREAT key at_millis {IF}": 2,
    "PERSIST key": 2,
    "TTL key": 2,
    "PTTL key": 2,
    "EXPIRETIME key": 1,
    "PEXPIRETIME key": 1,
}
# Redis has these from 8.0 on. They are drawn among the commands that change or move a hash.
FIELDS = "FIELDS,1,field|FIELDS,2,field,field"
FIELD_TTL_FORMS = {
    **{f"{name} hash {end} NX|XX|GT|LT? {FIELDS}": 3 for name, end in (
        ("HEXPIRE", "seconds"), ("HPEXPIRE", "millis"), ("HEXPIREAT", "at"),
        ("HPEXPIREAT", "at_millis"))},
    **{f"{name} hash {FIELDS}": 2
       for name in ("HTTL", "HPTTL", "HEXPIRETIME", "HPEXPIRETIME", "HPERSIST", "HGETDEL")},
    f"HGETEX hash {END}|PERSIST? {FIELDS}": 3,
    f"HSETEX hash FNX|FXX? {END}|KEEPTTL? FIELDS,1,field,value|FIELDS,2,field,value,field,value": 6,
    **{form: weight for form, weight in FORMS.items() if form.split()[0] in (
        "HSET", "HDEL", "HGETALL", "HINCRBY", "HINCRBYFLOAT", "DEL", "RENAME", "EXPIRE", "TTL")},
}
NAMES = {form.split()[0] for form in FORMS}
FIELD_TTL_NAMES = {form.split()[0] for form in FIELD_TTL_FORMS}

MAX, MIN = 2**63 - 1, -2**63
NOT_INTEGERS = ["", "x", "1.5", " 1", "1 ", "+1", "01", "-0", "0x10", MAX + 1]
# Each kind of argument has usual values and odd ones.
ARGUMENTS = {
    "value": ([0, 1, 7, -3, 100, "2.5", "a", "word", ""],
              [MAX, MIN, b"\0\xff\r\n", "long" * 80, "1e3", "inf", *NOT_INTEGERS]),
    "number": ([0, 1, 2, 5, -1, -7, 1000], [MAX, MIN, 2**53, -2**53, *NOT_INTEGERS]),
    "float": ([0, 1, "0.5", "-2.25", "0.1", "1e2"],
              ["inf", "-inf", "nan", "1e30", "1e-20", "1e5000", ".5", "5.", *NOT_INTEGERS]),
    # These add up without rounding. Ranges of names are defined only for equal scores, which
    # Redis' own suite tests.
    "score": ([1, 2, 2, -3, 100000, "2.5", "-0.25", "1e2"],
              ["inf", "-inf", "+inf", "nan", "1e5000", ".5", "5.", "", "x", " 1", "1 ", "0x10"]),
    "bound": (["-inf", "+inf", 1, 2, "(1", "(2", "2.5", 100], ["(-inf", "(inf", "nan", "x", "[1"]),
    "edge": (["-", "+"], ["m", "", "++"]),
    "field": (["f", "g", "h", "1"], ["", "F", b"f\0", b"\xff"]),
    "member": (["m", "n", "o", 1, 2], ["", "M", "01", b"m\0", b"\xff"]),
    "index": ([0, 1, 2, 5, -1, -2, -5], [1000, -1000, MAX, MIN, *NOT_INTEGERS]),
    "offset": ([0, 1, 3, 9], [-1, 300, 2**29, *NOT_INTEGERS]),
    "count": ([0, 1, 2, 3, 10, -1, -4], NOT_INTEGERS),
    "bit": ([0, 1], [2, -1, *NOT_INTEGERS]),
    "bit_offset": ([0, 2, 6, 7, 8, 21, 70], [-1, 2000, 2**32, *NOT_INTEGERS]),
    "bit_place": ([0, 3, 8, 13, "#0", "#1"], [-1, "#-1", "#", 2000, 2**32, *NOT_INTEGERS]),
    "width": (["u1", "u4", "u8", "u63", "i1", "i5", "i8", "i64"], ["u64", "i65", "i0", "I8", ""]),
    "bits": ([0, 1, -1, 7, 100, -200, 2**40], [2**62, -2**62, *NOT_INTEGERS]),
    # Places have names of their own, so that few of them have a score that is no position.
    "place": (["p", "q", "r", "s"], [b"p\xff", "P"]),
    "longitude": ([13, "13.361389", "15.087269", "12.5"], ["-179.9", "179.9", 181, "x", "inf"]),
    "latitude": ([38, "38.115556", "37.502669", "40.1"], ["-60", "70.5", 86, "", "nan"]),
    "length": ([1, 100, "170.5", 500, 300000], [0, -1, "x"]),
    "unit": (["km", "km", "m", "mi", "ft"], ["KM", "yd", ""]),
    "element": (range(300), ["", b"\0\xff", "long" * 80]),
    "cursor": ([0], ["x", "1.5"]),
    "page": ([1, 2, 10, 1000], [0, -1, "x"]),
    "pattern": (["*", "?", "[fm1]", "[^f]*", "*s*", "*[1-2]"], ["", "\\f", "[", "{*"]),
    "type": (["string", "hash", "set", "zset"], ["SET", "list", "x"]),
}
DAY = 86400
# Absolute ends count from midnight, so that a seed sends the same words all day.
TODAY = int(time.time()) // DAY * DAY


class Grammar:
    """`keys` gives each key that may be used the type that it usually has."""

    arguments = ARGUMENTS

    def __init__(self, random, keys, sketches, forms):
        self.random = random
        self.keys = keys
        self.sketches = sketches
        self.forms = forms

    def command(self):
        [form] = self.random.choices(list(self.forms), self.forms.values())
        name, *parts = form.split()
        words = [self.spelled(name)]
        for part in parts:
            low, high = {"?": (0, 1), "+": (1, 3)}.get(part[-1], (1, 1))
            for _ in range(self.random.randint(low, high)):
                sequence = self.random.choice(part.rstrip("?+").split("|"))
                words += map(self.argument, sequence.split(","))
        damage = self.random.random()
        if damage < 0.015 and len(words) > 1:
            words.pop()
        elif damage < 0.03:
            # The extra word is a key, because some commands will take it for one.
            words.append(self.key("key"))
        return command(*words, keys=[word for word in words
                                     if word in self.keys or word in self.sketches])

    def key(self, kind):
        usual = [key for key, usual_kind in self.keys.items() if usual_kind == kind]
        is_usual = usual and self.random.random() < 0.85
        return self.random.choice(usual if is_usual else list(self.keys))

    def argument(self, kind):
        if kind in ("key", "string", "hash", "set", "zset"):
            return self.key(kind)
        if kind == "sketch":
            return self.random.choice(self.sketches)
        if kind in ("seconds", "millis", "at", "at_millis"):
            return self.end(kind)
        if kind not in self.arguments:
            return self.spelled(kind)
        usual, odd = self.arguments[kind]
        return self.random.choice(odd if self.random.random() < 0.12 else usual)

    def end(self, kind):
        """An end has passed already or is days away, so that no key expires during a run."""
        unit = 1000 if "millis" in kind else 1
        is_absolute = kind.startswith("at")
        chance = self.random.random()
        if chance < 0.06:
            return self.random.choice([MAX, MIN, *NOT_INTEGERS])
        if chance < 0.2:
            return self.random.choice([0, -1, 1, (TODAY - DAY) * unit] if is_absolute else [0, -1])
        if is_absolute and chance < 0.5:
            # Equal ends are the edge of GT and LT.
            return (TODAY + 100 * DAY) * unit
        # Relative ends are far apart, or else timing would decide which is greater.
        return self.random.randrange(9 * DAY * unit, 3000 * DAY * unit) + is_absolute * TODAY * unit

    def spelled(self, word):
        return word.lower() if self.random.random() < 0.1 else word
