"""The clients of a soak. Whatever fails, the data that they keep alive stays bounded.

Each step is a list of Redis commands or HTTP requests. In them {k} stands for one of KEYS numbers,
{c} for one of COLLECTIONS, {m} for one of MEMBERS, {v} for a value, and {u} for a new name.
Only what expires, or is trimmed in the same transaction, gets a new name.
"""

import collections
import random
import socket
import threading
import time
from collections.abc import Sequence
from pathlib import Path

from meridian.transport import NoAnswer
from tests.harness.checks import require
from tests.harness.endpoint import Endpoint, transaction
from tests.harness.layout import HOST, Process
from tests.harness.resp import RedisError

KEYS, COLLECTIONS, MEMBERS = 500, 10, 30
LARGE_VALUE_BYTES = 6000  # Such a value goes into a blob file.
STEPS_OF_A_CONNECTION = 50
CLIENTS_OF_A_KIND = 4  # In each region. One that is far from the home waits for most of its time.
NAMESPACES = {"cache": "policy: lww, database: 1"}
HOME_DATABASE, MERGED_DATABASE = 0, 1
# Spaces separate arguments, so the scripts have none.
LIMIT = "redis.call('SET',KEYS[1],0,'EX',5,'NX');return(redis.call('INCR',KEYS[1]))"
UNLOCK = "return(redis.call('GET',KEYS[1])==ARGV[1])and(redis.call('DEL',KEYS[1]))"

ANYWHERE = {
    "overwrite": ["SET value:{k} {v}", "GET value:{k}"],
    "delete": ["GET value:{k}", "DEL value:{k}"],
    "expire": ["SET session:{u} {v} PX 3000", "SET idle:{k} {v}", "EXPIRE idle:{k} 2"],
    "count": ["INCR count:{c}"],
    "hash": ["HSET hash:{c} {m} {v}", "HGETALL hash:{c}", "HDEL hash:{c} 1{m}"],
    "set": ["SADD set:{c} {m}", "SPOP set:{c}", "SADD set:{c} 1{m}"],
    "sorted set": ["ZADD board:{c} {k} {m}", "ZRANGE board:{c} 0 9"],
    "drop a collection": ["HSET draft:{c} a {k} b {m}", "DEL draft:{c}"],
    "script": [f"EVAL {LIMIT} 1 limit:{{c}}"],
    "publish": ["PUBLISH news {v}"],
}
STEPS = {
    MERGED_DATABASE: ANYWHERE | {
        "HTTP put": ["PUT /ns/cache/kv/page:{k}", "GET /ns/cache/kv/page:{k}"],
        "HTTP delete": ["DELETE /ns/cache/kv/page:{k}"],
    },
    HOME_DATABASE: ANYWHERE | {
        "push a job": transaction(["LPUSH jobs {u}", "LTRIM jobs 0 499"]),
        "take a job": ["BLMOVE jobs taken RIGHT LEFT 0.1", "RPOP taken 5"],
        "stream": ["XADD events MAXLEN 200 * body {v}", "XREVRANGE events + - COUNT 5"],
        "lock": ["SET lock:{c} {u} NX PX 5000", f"EVAL {UNLOCK} 1 lock:{{c}} {{u}}"],
    },
}
# What a client has just sent when it vanishes.
LAST_WORDS = ["BLPOP nothing:{u} 0", "SUBSCRIBE news private:{u}", "WATCH value:{k}\r\nMULTI",
              "*2\r\n$3\r\nGET"]


class Client(threading.Thread):
    """It sends at most `rate` commands a second to the nodes of one region, and never hurries."""

    def __init__(self, nodes: Sequence[Process], database: int, rate: float, seed: int,
                 log: Path) -> None:
        super().__init__(name=f"{nodes[0].region}-{database}-{seed}", daemon=True)
        self.database = database
        self.commands = 0  # Only those of steps that succeeded.
        self.errors = 0
        self.steps = collections.Counter(dict.fromkeys(STEPS[database], 0))
        self.failure: Exception | None = None
        self.stopping = threading.Event()
        self._nodes = nodes
        self._rate = rate
        self._random = random.Random(seed)
        self._log = log

    def _fill_in(self, templates: Sequence[str]) -> list[str]:
        pick = self._random.randrange
        size = LARGE_VALUE_BYTES if pick(50) == 0 else pick(20, 400)
        fields = {"k": pick(KEYS), "c": pick(COLLECTIONS), "m": pick(MEMBERS),
                  "v": self._random.randbytes(size // 2).hex(), "u": f"{pick(1 << 64):x}"}
        return [template.format(**fields) for template in templates]

    def _send(self, endpoint: Endpoint, commands: Sequence[str]) -> None:
        if " /" not in commands[0]:
            endpoint.redis(*commands)
            return
        for method, target in map(str.split, commands):
            body = {"value": self._fill_in(["{v}"])[0]} if method == "PUT" else None
            status = endpoint.http(method, target, body).status
            if status in (503, 504):
                raise NoAnswer(f"status {status}", True)
            require(status in (200, 204, 404), f"{method} {target} got status {status}")

    def _use_a_connection(self, endpoint: Endpoint) -> None:
        endpoint.redis(f"SELECT {self.database}")
        for name in self._random.choices(list(self.steps), k=STEPS_OF_A_CONNECTION):
            commands = self._fill_in(STEPS[self.database][name])
            due = time.monotonic() + len(commands) / self._rate
            self._send(endpoint, commands)
            self.commands += len(commands)
            self.steps[name] += 1
            if self.stopping.wait(due - time.monotonic()):
                return

    def _serve(self, node: Process) -> None:
        [last_words] = self._fill_in([self._random.choice(LAST_WORDS)])
        endpoint = Endpoint(node, None)
        try:
            with socket.create_connection((HOST, node.redis_port), 20) as vanishing:
                vanishing.sendall(f"{last_words}\r\n".encode())
                self._use_a_connection(endpoint)
        except (OSError, NoAnswer, RedisError) as error:
            self.errors += 1
            with self._log.open("a") as log:
                print(f"{time.strftime('%T')} {self.name} {node.name} {error!r}", file=log)
            self.stopping.wait(0.2)
        finally:
            endpoint.close()

    def run(self) -> None:
        try:
            while not self.stopping.is_set():
                self._serve(self._random.choice(self._nodes))
        except Exception as error:
            self.failure = error


class Load:
    def __init__(self, regions: Sequence[Sequence[Process]], rate: float, seed: int,
                 log: Path) -> None:
        places = [(nodes, database) for nodes in regions for database in STEPS] * CLIENTS_OF_A_KIND
        self._clients = [Client(nodes, database, rate / len(places), seed * 100 + number, log)
                         for number, (nodes, database) in enumerate(places)]

    def start(self) -> None:
        for client in self._clients:
            client.start()

    def stop(self) -> None:
        for client in self._clients:
            client.stopping.set()
        for client in self._clients:
            if client.is_alive():
                client.join()

    def commands(self) -> list[int]:
        """Returns how many each client has had answered."""
        for client in self._clients:
            require(not client.failure, f"client {client.name}: {client.failure!r}")
        return [client.commands for client in self._clients]

    def errors(self) -> int:
        return sum(client.errors for client in self._clients)

    def require_every_step(self) -> None:
        for database, steps in STEPS.items():
            for name in steps:
                require(any(one.steps[name] for one in self._clients if one.database == database),
                        f"the step '{name}' never succeeded in database {database}")
