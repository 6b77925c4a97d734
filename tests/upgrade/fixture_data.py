"""Writes the fixture's data, and states independently of any read what it must read as."""

import time

from tests.harness.endpoint import transaction

LONG_TTL = 3650 * 86400  # This is the longest that is allowed.
SIBLINGS = "/ns/default"
LATEST = "/ns/latest"  # This is Redis' database 0.
FORMAT4_TTL_QUERIES = ["TTL timed-visitors", "HTTL fields FIELDS 1 timed",
                       "HTTL fields FIELDS 1 counted"]
# Format 4 allows keys of 1 KiB and values of 4 MiB.
FORMAT5_LIMITS = "limits: {key_bytes: 2048, value_bytes: 5242880}"
LONG_KEY = "k" * 1100
HUGE_BYTES = 4 << 20


def put(client, path, value, headers=None, **more):
    return client.http("PUT", path, {"value": value, **more}, headers).body["context"]


def write_values(east, west):
    kv = f"{SIBLINGS}/kv"
    put(east, f"{kv}/plain", "milk")
    put(west, f"{kv}/from-the-west", "tea")
    put(east, f"{kv}/replaced", "new", context=put(east, f"{kv}/replaced", "old"))
    put(east, f"{kv}/siblings", "east")
    put(west, f"{kv}/siblings", "west")
    put(east, f"{kv}/binary", "//4A", encoding="base64")
    put(east, f"{kv}/a%2Fb%20%C3%A9", "\u00fc")
    put(east, f"{kv}/large", "0123456789" * 500)
    put(east, f"{kv}/deleted", "gone")
    east.http("DELETE", f"{kv}/deleted")
    seen = put(east, f"{kv}/partly-deleted", "gone")
    put(west, f"{kv}/partly-deleted", "concurrent")
    east.http("DELETE", f"{kv}/partly-deleted", headers={"X-Meridian-Context": seen})
    seen = put(east, f"{kv}/conditional", "first", {"If-None-Match": "*"})
    put(east, f"{kv}/conditional", "second", {"If-Match": seen})
    put(east, f"{LATEST}/kv/last", "earlier", {"Consistency": "each_quorum"})
    put(west, f"{LATEST}/kv/last", "later")
    return {f"{kv}/plain": ["milk"], f"{kv}/from-the-west": ["tea"], f"{kv}/replaced": ["new"],
            f"{kv}/siblings": ["east", "west"], f"{kv}/binary": ["//4A"],
            f"{kv}/a%2Fb%20%C3%A9": ["\u00fc"], f"{kv}/large": ["0123456789" * 500],
            f"{kv}/deleted": [], f"{kv}/partly-deleted": ["concurrent"],
            f"{kv}/conditional": ["second"], f"{LATEST}/kv/last": ["later"], "GET last": "later"}


def write_counters(east, west):
    visits, stock, reset = (f"{SIBLINGS}/counter/{key}" for key in ("visits", "stock", "reset"))
    east.http("POST", visits, {"by": 5})
    west.http("POST", visits, {"by": -2})
    east.http("POST", visits, {"by": 100, "id": f"{int(time.time())}.dated"})
    for client in (east, west):
        client.http("POST", stock, {"by": 7, "id": "0.order-17"})
    east.http("POST", reset, {"by": 9})
    east.http("DELETE", reset)
    east.http("POST", reset, {"by": 1})
    return {visits: 103, stock: 7, reset: 1}


def write_collections(east, west):
    cart, ada = f"{SIBLINGS}/set/cart", f"{SIBLINGS}/map/ada"
    east.http("POST", cart, {"add": ["eggs", "milk"]})
    west.http("PUT", f"{cart}/tea")
    east.http("DELETE", f"{cart}/milk")
    east.http("PATCH", ada, {"name": "Ada", "city": "London", "removed": "gone"})
    put(west, f"{ada}/city", "Paris")
    east.http("DELETE", f"{ada}/removed")
    east.http("POST", f"{ada}/visits", {"by": 3})
    west.http("POST", f"{ada}/visits", {"by": 4})
    east.http("POST", f"{SIBLINGS}/set/deleted", {"add": ["a", "b"]})
    east.http("DELETE", f"{SIBLINGS}/set/deleted")
    east.http("PATCH", f"{SIBLINGS}/map/deleted", {"a": "b"})
    east.http("DELETE", f"{SIBLINGS}/map/deleted")
    east.http("PUT", f"{SIBLINGS}/set/plain/beside-a-value")
    return {cart: ["eggs", "tea"], ada: {"name": ["Ada"], "city": ["London", "Paris"], "visits": 7},
            f"{SIBLINGS}/set/deleted": [], f"{SIBLINGS}/map/deleted": {},
            f"{SIBLINGS}/set/plain": ["beside-a-value"]}


def write_through_redis(east, west):
    east.redis("SET string hello", "APPEND string -world", "SETNX lock mine",
               "SET number 10", "INCRBY number 5", "INCRBY hits 2",
               "MERIDIAN.INCRBY hits 30 ID 0.once",
               "SADD tags a b c", "SREM tags b",
               "HSET user name Ada removed gone", "HDEL user removed", "HINCRBY user logins 2",
               "SET no-string x", "SADD no-set x", "HSET no-hash x y",
               "DEL no-string no-set no-hash",
               "SADD retyped x", "DEL retyped", "SET retyped text",
               "EVAL return(redis.call('INCRBY',KEYS[1],6)) 1 scripted")
    west.redis("INCRBY hits 400", "SADD tags d")
    east.redis(*transaction(["SET {t}value v", "INCRBY {t}count 4", "SADD {t}set m",
                             "HSET {t}hash f w"]))
    return {"GET string": "hello-world", "GET lock": "mine", "GET number": "15", "GET hits": "432",
            "SMEMBERS tags": ["a", "c", "d"], "HGETALL user": ["logins", "2", "name", "Ada"],
            "EXISTS no-string no-set no-hash": 0, "GET retyped": "text", "GET scripted": "6",
            "TYPE retyped": "string", "TYPE tags": "set", "TYPE user": "hash", "TTL string": -1,
            "GET {t}value": "v", "GET {t}count": "4", "SMEMBERS {t}set": ["m"],
            "HGET {t}hash f": "w", f"{LATEST}/set/tags": ["a", "c", "d"],
            f"{LATEST}/kv/string": ["hello-world"]}


def write_format3(east, west):
    """Writes what earlier formats cannot store. The namespace `cache` is Redis' database 5."""
    east.redis("ZADD board 1 ada 2 bob 3 removed inf top", "ZREM board removed",
               "ZINCRBY board 0.5 ada", "ZADD no-board 1 x", "DEL no-board",
               "INCRBY wide 4611686018427387904", "INCRBY wide 3",
               "INCRBY recounted 9", "DEL recounted", "INCRBY recounted 2",
               "SADD refilled old", "DEL refilled", "SADD refilled new",
               "SET renewed v EX 30", "EXPIRE renewed 40", f"EXPIRE renewed {LONG_TTL}",
               "SELECT 5", "SET flushed v", "FLUSHDB", "SET cached v", "SELECT 0")
    west.redis("ZADD board -4 eve", "ZINCRBY scores 2 ada")
    east.redis("ZINCRBY scores 5 ada")
    # A key of this size has a stored summary.
    members = [f"m{number:04}" for number in range(600)]
    east.redis(f"SADD crowd {' '.join(members)}", "SREM crowd m0007")
    put(east, f"{SIBLINGS}/kv/global", "agreed", {"Consistency": "global_quorum"})
    return {"ZRANGE board 0 -1 WITHSCORES": ["eve", "-4", "ada", "1.5", "bob", "2", "top", "inf"],
            "TYPE board": "zset", "EXISTS no-board": 0, "ZSCORE scores ada": "7",
            "GET wide": "4611686018427387907", "GET recounted": "2", "SMEMBERS refilled": ["new"],
            "GET renewed": "v", "/ns/cache/kv/flushed": [], "/ns/cache/kv/cached": ["v"],
            "SCARD crowd": 599, "SISMEMBER crowd m0007": 0, "SISMEMBER crowd m0599": 1,
            f"{SIBLINGS}/kv/global": ["agreed"]}


def write_format4(east, west):
    """Writes what release 0.4 has added outside homes."""
    east.redis("PFADD visitors a b c", "PFADD no-visitors a", "DEL no-visitors",
               "PFADD timed-visitors a", f"EXPIRE timed-visitors {LONG_TTL}",
               "SETBIT bits 9 1", "GEOADD places 13.361389 38.115556 Palermo",
               "HSET fields lasting a timed b expired c counted 1",
               f"HEXPIRE fields {LONG_TTL} FIELDS 2 timed counted", "HINCRBY fields counted 2",
               "HPEXPIRE fields 1 FIELDS 1 expired", f"SET blob {'abcdefghij' * 2000}",
               *transaction(["INCRBY {u}count 4", "PFADD {u}visitors a"]))
    west.redis("PFADD visitors c d")
    return {"PFCOUNT visitors": 4, "EXISTS no-visitors": 0, "PFCOUNT timed-visitors": 1,
            "BITPOS bits 1": 9, "GEOHASH places Palermo": ["sqc8b49rny0"],
            "HMGET fields lasting timed expired counted": ["a", "b", None, "3"],
            "HTTL fields FIELDS 1 lasting": [-1], "GETRANGE blob 19995 -1": "fghij",
            "GET {u}count": "4", "PFCOUNT {u}visitors": 1}


def write_format5(client):
    """Writes the keys and values that release 0.5 has begun to allow, in a home or outside."""
    client.redis("SET '' nameless", f"SET {LONG_KEY} long", f"SADD long-members {LONG_KEY} short",
                 f"SETRANGE huge {HUGE_BYTES} end", "SETRANGE paged 9000 end")
    return {"GET ''": "nameless", f"GET {LONG_KEY}": "long", "SCARD long-members": 2,
            f"SISMEMBER long-members {LONG_KEY}": 1, f"GETRANGE huge {HUGE_BYTES} -1": "end",
            "GETRANGE paged 9000 -1": "end"}


def write_with_ttl(client, key, seconds, expires):
    """Writes everything that can have a TTL. `expires` says whether it ends before the test."""
    client.http("PUT", f"{SIBLINGS}/kv/{key}?TTL={seconds}", {"value": "v"})
    members, fields = f"{SIBLINGS}/set/{key}-members", f"{SIBLINGS}/map/{key}-fields"
    client.http("PUT", f"{members}/lasting")
    client.http("PUT", f"{members}/timed?TTL={seconds}")
    put(client, f"{fields}/lasting", "v")
    put(client, f"{fields}/timed", "v", expires_in=seconds)
    client.http("PUT", f"{LATEST}/set/{key}-set/m")
    put(client, f"{LATEST}/map/{key}-map/f", "v")
    client.http("POST", f"{LATEST}/counter/{key}-counter", {"by": 8})
    for kind in ("set", "map", "counter"):
        client.http("PUT", f"{LATEST}/{kind}/{key}-{kind}?TTL={seconds}")
    client.redis(f"SET {key}-string old", f"SET {key}-string v EX {seconds}",
                 f"SADD {key}-tags m", f"EXPIRE {key}-tags {seconds}",
                 f"HSET {key}-hash f v", f"EXPIRE {key}-hash {seconds}",
                 f"SET {key}-persisted v EX {seconds}", f"PERSIST {key}-persisted")
    before_and_after = {
        f"{SIBLINGS}/kv/{key}": (["v"], []),
        members: (["lasting", "timed"], ["lasting"]),
        fields: ({"lasting": ["v"], "timed": ["v"]}, {"lasting": ["v"]}),
        f"{LATEST}/set/{key}-set": (["m"], []),
        f"{LATEST}/map/{key}-map": ({"f": ["v"]}, {}),
        f"{LATEST}/counter/{key}-counter": (8, 0),
        f"GET {key}-string": ("v", None),
        f"SMEMBERS {key}-tags": (["m"], []),
        f"HGETALL {key}-hash": (["f", "v"], []),
        f"GET {key}-persisted": ("v", "v"),
        f"TTL {key}-persisted": (-1, -1)}
    return {query: results[expires] for query, results in before_and_after.items()}


def ttl_queries(key):
    """Returns the queries that show the TTLs of write_with_ttl."""
    return [f"{SIBLINGS}/kv/{key}", f"{SIBLINGS}/set/{key}-members/timed",
            f"{SIBLINGS}/map/{key}-fields/timed",
            *(f"TTL {key}-{kind}" for kind in ("set", "map", "counter", "string", "tags", "hash"))]
