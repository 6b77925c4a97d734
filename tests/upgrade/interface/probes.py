"""The requests and commands that are tried, in this order, on the system of observer.py.

A probe's text is its subject in the records, so it never changes. New probes go last in their list.
It is one of these:

    meridian ARGUMENTS                          the exit code, and the fields of JSON output
    [gateway] METHOD PATH [BODY] [| HEADER]...  the status, the headers, and the fields of the body
    redis COMMAND                               the reply

A probe is left out for a release whose manual does not show its command, flags or route.
"""

from typing import NamedTuple


class Probe(NamedTuple):
    text: str
    # The probe is harmless to repeat, and the system needs a moment to give this code or status.
    settles_at: int | None = None
    # It shows a default. This is the pattern of the text that is recorded, in its first group.
    shows: str = ""
    # It reports on recent requests, so some are made before each attempt.
    needs_traffic: bool = False


def once(*texts: str) -> list[Probe]:
    return [Probe(text) for text in texts]


def settled(code: int, *texts: str) -> list[Probe]:
    return [Probe(text, code) for text in texts]


ROUTES = [
    *once('PUT /kv/plain {"value": "milk"}', "GET /kv/plain", "HEAD /kv/plain", "GET /kv/absent",
          "GET /kv/plain | Accept: application/octet-stream", "GET /kv/plain | If-None-Match: *",
          "GET /kv/plain | X-Meridian-Session: new",
          'PUT /kv/plain {"value": "x"} | If-None-Match: *',
          'PUT /kv/twins {"value": "a"}', 'PUT /kv/twins {"value": "b"}', "GET /kv/twins",
          'PUT /kv/timed?TTL=3600 {"value": "//4=", "encoding": "base64"}', "GET /kv/timed",
          'PUT /kv/deleted {"value": "a"}', "DELETE /kv/deleted", "GET /kv/deleted",
          'POST /counter/visits {"by": 5, "id": "0.once"}', "GET /counter/visits",
          'POST /counter/visits {"id": "1000000000.old"}', "POST /counter/other?return=none",
          "PUT /counter/other?TTL=3600", "DELETE /counter/other",
          "PUT /set/cart/milk?TTL=3600", 'POST /set/cart {"add": ["eggs", "tea", "jam"]}',
          "GET /set/cart/milk", "GET /set/cart/absent", "GET /set/cart?limit=1",
          "DELETE /set/cart/jam", "PUT /set/other/a", "PUT /set/other?TTL=3600",
          "DELETE /set/other",
          'PUT /map/ada/name {"value": "Ada"}', 'POST /map/ada/visits {"by": 3}',
          'PATCH /map/ada {"city": "London", "job": "none"}', "DELETE /map/ada/job", "GET /map/ada",
          "GET /map/ada/name", "GET /map/ada/visits", 'PUT /map/other/a {"value": "a"}',
          "PUT /map/other?TTL=3600", "DELETE /map/other",
          'PUT /ns/latest/zset/board/ada {"score": 10}', 'POST /ns/latest/zset/board/bob {"by": 2}',
          "GET /ns/latest/zset/board/ada", "GET /ns/latest/zset/board?limit=1",
          "DELETE /ns/latest/zset/board/bob", "PUT /ns/latest/zset/board?TTL=3600",
          "DELETE /ns/latest/zset/board",
          "GET /keys?limit=2", "GET /ring/plain", "GET /conflicts/twins",
          'POST /batch {"operations": [{"op": "put", "key": "b", "value": "x"}, '
          '{"op": "get", "key": "plain"}, {"op": "increment", "key": "n"}, '
          '{"op": "get", "key": "absent"}]}',
          'PUT /ns/feed/kv/a {"value": "a"}', "PUT /ns/feed/set/s/m", "POST /ns/feed/counter/c",
          "GET /ns/feed/changes", "GET /ns/feed/changes?after=wrong", "GET /changes",
          "GET /ns/absent/kv/a", "GET /kv/plain?unknown=1", "PUT /kv/plain {", "POST /kv/plain",
          'PUT /kv/a {"value": "a"} | Content-Encoding: gzip',
          "GET /kv/plain | Range: bytes=0-1", "GET /kv/plain | Authorization: Bearer wrong",
          'PUT /kv/plain {"value": "a"} | Authorization: Bearer $reader',
          "POST /topology/plan $next.yaml", "PUT /topology?version=9 $next.yaml",
          "DELETE /topology?version=2", "GET /revocations/$spare-id",
          "PUT /revocations/$spare-id"),
    Probe("POST /counter/by-default", shows=r'"value":(\d+)'),
    Probe("POST /topology/plan $no-partitions.yaml", shows=r"\b(256)\b"),
    *once("GET /kv/$longest-key", "GET /kv/$longest-key!",
          "PUT /kv/large $largest-value | Content-Type: application/octet-stream",
          "PUT /kv/large $largest-value! | Content-Type: application/octet-stream"),
    *settled(200, "POST /audit", "gateway POST /repair?region=eu-west", "POST /upgrade/finalize")]

COMMANDS = [
    *once("meridian put cart milk", "meridian get cart", "meridian get absent",
          "meridian get twins", "meridian put cart tea --if-absent", "meridian del cart",
          "meridian get cart --region absent", "meridian get cart --namespace absent",
          "meridian get", "meridian put a b --credentials credentials/reader.keys",
          "meridian counter add visits", "meridian counter add visits --id 1000000000.old",
          "meridian set add cart rice", "meridian set has cart rice",
          "meridian set has cart absent", "meridian set list cart --json",
          "meridian map put ada job poet",
          "meridian map get ada absent", "meridian map list ada --json", "meridian keys --json",
          "meridian batch operations.jsonl", "meridian changes --namespace feed",
          "meridian load records.tsv --namespace latest --format lines",
          "meridian verify records.tsv --namespace latest --format lines",
          "meridian verify records.tsv --namespace feed --format lines",
          "meridian load absent.tsv --namespace latest", "meridian conflicts twins --json",
          "meridian topology validate topology.yaml", "meridian topology validate records.tsv",
          "meridian topology plan next.yaml --json", "meridian topology show",
          "meridian backup backup", "meridian restore backup --check", "meridian restore absent",
          "meridian credentials init", "meridian credentials show", "meridian dev status",
          "meridiand", "meridiand --topology absent.yaml --name us-east-1 --data absent",
          "meridian-gateway", "meridian-gateway --topology topology.yaml --name absent"),
    *settled(0, "meridian restore backup --namespace default --key plain"),
    Probe("meridian counter get visits", shows=r"^(\d+)"),
    Probe("meridian credentials token holder"),
    Probe("meridian credentials show credentials/holder.keys", shows=r"\b(read|write|admin)\b")]

# $redis is a Redis server with a key in each of the databases 0 and 1.
TRANSFERS = once(
    "meridian import $redis", "meridian import $redis --merge", "redis GET in-0",
    "redis SELECT 1; GET in-1", "meridian import $redis --verify",
    "meridian export $redis/5 --db 1", "meridian export $redis/0 --db 1")

REDIS = once("redis SET text a", "redis INCR hits", "redis SELECT 1; GET text", "redis SELECT 2",
             "redis FLUSHDB", "redis CLUSTER INFO", "redis MERIDIAN.INCRBY hits 2 ID 0.once")

# The system has the home `queues`, with the database 7.
SINCE_04 = [
    *once(*(f"redis {commands}" for commands in (
        "PFADD visitors a b; PFCOUNT visitors", "TYPE visitors", "SETBIT bits 9 1; BITCOUNT bits",
        "GEOADD places 13.361389 38.115556 Palermo; GEOHASH places Palermo",
        "HSET fields a b; HEXPIRE fields 3600 FIELDS 2 a absent", "RPUSH list a",
        "SLOWLOG RESET", "CONFIG GET slowlog-log-slower-than", "CLIENT KILL ID 999999",
        "CONFIG SET slowlog-log-slower-than 0; GET text",
        "SENTINEL REPLICAS mymaster", "SENTINEL GET-MASTER-ADDR-BY-NAME mymaster"))),
    *once(*(f"redis SELECT 7; {commands}" for commands in (
        "RPUSH list c b a; BLPOP list 1", "BLPOP absent 0.01", "SORT list ALPHA",
        "MULTI; SET a 1; INCR b; EXEC", "EVAL return(redis.call('GET','a')) 0",
        "XADD stream 1-1 a b; XGROUP CREATE stream g 0; XREADGROUP GROUP g c STREAMS stream >",
        "XPENDING stream g", "DBSIZE", "MOVE a 0", "FLUSHDB", "PUBLISH channel a",
        "CONFIG GET notify-keyspace-events", "CONFIG SET notify-keyspace-events KEA"))),
    *once("GET /ns/jobs/kv/a", "GET /revocations/", "GET /region/writers",
          "POST /region/disconnect", "meridian get a --namespace jobs",
          "meridian home status absent", "meridian home move queues absent",
          "meridian home move queues eu-west --credentials credentials/reader.keys"),
    *settled(200, "GET /ready/redis", "GET /ready/region?cut_off=fail", "GET /slow"),
    *settled(0, "meridian home move queues eu-west", "meridian home promote queues us-east",
             "meridian home status --json", "meridian home discarded queues --json",
             "meridian backup sealed --encryption-key backup.key --keep 1"),
    *once("meridian backup sealed --encryption-key backup.key --list",
          "meridian backup sealed --encryption-key backup.key --prune --keep-days 1",
          "meridian backup partial --without-homes", "meridian restore sealed --check",
          "meridian restore sealed --encryption-key backup.key --check",
          "meridian restore sealed --encryption-key backup.key --home queues",
          "meridian restore sealed --encryption-key backup.key --home queues --replace")]

SINCE_05 = once("redis MERIDIAN.READS nearest; GET text", "redis SET '' a; GET ''",
                "redis CONFIG GET maxmemory-policy")

VIEWS = [
    *settled(200, *(f"{who}GET {path}" for who in ("", "gateway ") for path in (
        "/health", "/ready", "/events", "/console", "/region/evidence",
        "/at/us-east-2/health"))),
    *(Probe(f"{who}GET /history", 200, needs_traffic=True) for who in ("", "gateway ")),
    *settled(200, "GET /ready/node", "GET /ready/region", "GET /topology", "GET /topology/sizes",
             "gateway GET /repair/$comparison"),
    *settled(0, *(f"meridian {command} --json" for command in (
        "ring plain", "where plain", "events", "audit", "repair diff us-east eu-west",
        "repair status", "topology status", "region status", "region check eu-west",
        "upgrade status"))),
    *(Probe(f"meridian {command} --json", 0, needs_traffic=True)
      for command in ("status", "lag", "hot")),
    *(Probe(text, 200, needs_traffic=True) for text in (
        "GET /hot", "GET /status", "gateway GET /status", "GET /system", "gateway GET /system")),
    *settled(0, "meridian credentials status", "meridian upgrade finalize"),
    Probe("meridian-bench --seconds 1 --warm-up 0 --rate 20 --namespace latest --json", 0),
    Probe("GET /metrics", 200, needs_traffic=True),
    *settled(200, "gateway GET /metrics")]

# Only us-east-1 and the gateway of us-east still run.
OUTAGE = [
    *settled(503, 'PUT /kv/a?Sloppy=false {"value": "a"}', "GET /ready", "GET /ready/region"),
    *settled(502, "GET /at/us-east-2/status"),
    *settled(4, "meridian get plain --region eu-west", "meridian put a b --region eu-west"),
    *settled(1, "meridian status", "meridian region status", "meridian upgrade status",
             "meridian home status")]
