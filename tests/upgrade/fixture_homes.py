"""The fixture's system with homes: its layout, its data, and what that must read as."""

from dataclasses import replace

from fixture_data import FORMAT5_LIMITS, LONG_TTL
from tests.harness.endpoint import transaction
from tests.harness.layout import region_names, region_of, topology_text

# The disks hold these ports, so they cannot be changed.
PROCESSES = [*region_of("us-east", 18500, nodes=3), *region_of("eu-west", 18600, nodes=1),
             *region_of("ap-south", 18400, nodes=1)]
REGIONS = region_names(PROCESSES)
DATABASES = {"queues": 0, "sessions": 2, "alone": 3}
WITH_STANDBYS = ["queues", "sessions"]
ENCRYPTED = ["sealed", "--encryption-key", "backup.key"]
MERGED_KEY = "/ns/default/kv/merged"
TTL_QUERIES = ["TTL timed", "TTL timed-list", "HTTL hash FIELDS 1 timed"]
# So many elements take several pages.
MANY = [f"e{number:03}" for number in range(300)]
CACHE_DATABASE = 4
CACHE_BYTES = 64 << 10
# Together these are three times the size of the cache.
PAGES = 96
PAGE = "x" * 2048


def topology(stored_format):
    placements = [
        "queues: {id: 2, replicas: {us-east: 3, eu-west: 1, ap-south: 1}, home: us-east, "
        "survives: region}",
        "sessions: {id: 3, replicas: {us-east: 3, eu-west: 1}, home: eu-west, survives: node}",
        "alone: {id: 4, replicas: {us-east: 3}, home: us-east}",
    ]
    namespaces = [
        "db: {id: 100, placement: queues, databases: 0-1, notify_keyspace_events: KEA}",
        "logins: {id: 2, placement: sessions, database: 2}",
        "local: {id: 3, placement: alone, database: 3}",
    ]
    settings = ["partitions: 16", "pubsub: global"]
    if stored_format >= 5:
        placements.append("cache: {id: 5, replicas: {us-east: 3, eu-west: 1}, evict_above: 64K}")
        namespaces.append("pages: {id: 4, placement: cache, policy: lww, read_level: one, "
                          f"database: {CACHE_DATABASE}}}")
        settings += [FORMAT5_LIMITS, "links: [{between: [us-east, eu-west], mbit: 200}]"]
    processes = [replace(process, has_sentinel=stored_format >= 5 and not process.is_gateway)
                 for process in PROCESSES]
    return topology_text("homes", 1, processes, {"default": "policy: siblings"}, placements,
                         namespaces, settings, merge=None)


def overfill_cache(client, name):
    """Returns the keys in the order in which they were written."""
    keys = [f"{name}-{number}" for number in range(PAGES)]
    client.redis(*(f"SET {key} {PAGE}" for key in keys))
    return keys


def has_shrunk(client):
    return client.redis("DBSIZE") * len(PAGE) <= 1.3 * CACHE_BYTES


def names_in(*regions):
    return [process.name for process in PROCESSES if process.region in regions]


def write_small_keys(client):
    client.redis("SET flushed v", f"RPUSH flushed-list {' '.join(MANY)}", "FLUSHDB",
                 "SET string hello", "APPEND string -world", "INCRBY number 15", "SETBIT bits 9 1",
                 "SADD set a b", "SREM set a", "ZADD zset 1.5 ada -4 eve inf top",
                 "HSET hash lasting a timed b expired c", f"HEXPIRE hash {LONG_TTL} FIELDS 1 timed",
                 "HPEXPIRE hash 1 FIELDS 1 expired", "PFADD visitors a b c",
                 "GEOADD places 13.361389 38.115556 Palermo", "RPUSH list a b c", "LPOP list",
                 f"SET timed v EX {LONG_TTL}", "RPUSH timed-list v",
                 f"EXPIRE timed-list {LONG_TTL}", "SET expired v PX 1",
                 "EVAL return(redis.call('INCRBY','scripted',6)) 0",
                 *transaction(["SET before v", "RENAME before renamed"]))
    return {"EXISTS flushed flushed-list expired before": 0, "GET string": "hello-world",
            "GET number": "15", "BITPOS bits 1": 9, "SMEMBERS set": ["b"],
            "ZRANGE zset 0 -1 WITHSCORES": ["eve", "-4", "ada", "1.5", "top", "inf"],
            "HMGET hash lasting timed expired": ["a", "b", None], "PFCOUNT visitors": 3,
            "GEOHASH places Palermo": ["sqc8b49rny0"], "LRANGE list 0 -1": ["b", "c"],
            "GET timed": "v", "LLEN timed-list": 1, "TTL string": -1, "GET scripted": "6",
            "GET renamed": "v"}


def write_large_keys(client):
    elements = " ".join(MANY)
    numbered = " ".join(f"{number} {element}" for number, element in enumerate(MANY))
    client.redis(f"RPUSH long-list {elements}", "LTRIM long-list 70 -1",
                 f"SADD long-set {elements}", f"HSET long-hash {numbered}",
                 f"ZADD long-zset {numbered}", "ZREMRANGEBYRANK long-zset 0 99",
                 f"RPUSH long-deleted {elements}", "DEL long-deleted",
                 f"SET long-string {'0123456789' * 500}")
    return {"LLEN long-list": 230, "LINDEX long-list 0": "e070", "LPOS long-list e299": 229,
            "SCARD long-set": 300, "SORT long-set ALPHA LIMIT 298 5": ["e298", "e299"],
            "HLEN long-hash": 300, "HMGET long-hash 0 150 299": ["e000", "e150", "e299"],
            "ZCARD long-zset": 200, "ZRANK long-zset e299": 199, "ZSCORE long-zset e099": None,
            "EXISTS long-deleted": 0, "GETRANGE long-string 4995 -1": "56789"}


def write_stream(client):
    client.redis(*transaction([f"XADD stream {number}-1 n {number}" for number in range(1, 151)]),
                 "XDEL stream 149-1", "XGROUP CREATE stream workers 0",
                 "XGROUP CREATE stream idle $",
                 "XREADGROUP GROUP workers ada COUNT 3 STREAMS stream >",
                 "XACK stream workers 1-1", "XCLAIM stream workers bob 0 3-1")
    return {"XLEN stream": 149,
            "XRANGE stream 148 +": [["148-1", ["n", "148"]], ["150-1", ["n", "150"]]],
            "XPENDING stream workers": [2, "2-1", "3-1", [["ada", "1"], ["bob", "1"]]],
            "XPENDING stream idle": [0, None, None, None]}


def write_list(client, key):
    client.redis(f"RPUSH {key} <{key}> second")
    return {f"LRANGE {key} 0 -1": [f"<{key}>", "second"]}
