"""Clients that write and read in every region from the first step of the upgrade to the last.

Most keys are written once, so that no later write hides a loss. A key that is replaced or deleted
is read first. All regions share the counters and sets.
"""

import itertools
import threading
import time
from collections.abc import Callable, Sequence

from tests.harness.checks import require, wait_until
from tests.harness.endpoint import transaction
from tests.harness.failover import RegionClient
from tests.harness.layout import region_names
from tests.harness.queries import values_in
from tests.harness.routine import Routine
from tests.harness.system import System

from .homes import DatabaseClient
from .ledger import Ledger

PAUSE_SECONDS = 0.25
FIRST_TTL_SECONDS = 30
SIBLINGS = "/ns/default"
LATEST = "/ns/latest"  # This is Redis' database 0.
COUNTER = f"{SIBLINGS}/counter/visits"
MEMBERS = f"{SIBLINGS}/set/visitors"
REDIS_COUNTER = f"{LATEST}/counter/hits"
FOUND_OR_NOT = (200, 300, 404)
CACHE_DATABASE = 8
HOME_DATABASE = 9
BLOB_BYTES = 5000
LONG_KEY_BYTES = 2000
PAGED_BYTES = 9000


class Worker(Routine):
    def __init__(self, name: str, client: RegionClient, ledger: Ledger) -> None:
        super().__init__(name, client, PAUSE_SECONDS)
        self.ledger = ledger
        self._claims = itertools.count()

    def check(self, query: str, found: object) -> None:
        complaint = self.ledger.judge(query, found)
        require(not complaint, f"{query}: {complaint}")

    def next_claim(self) -> str:
        """The clients of a region compete for the same keys, and exactly one must win each."""
        return f"claim-{self.client.region}-{next(self._claims)}"

    def record_claim(self, key: str, holders: list[str], own: str, has_won: bool,
                     is_unsure: bool) -> None:
        """`is_unsure` says that an earlier attempt may have won, although the last one lost."""
        require(len(holders) == 1, f"{key} is held by {holders}")
        if has_won or not is_unsure:
            require(has_won == (holders == [own]), f"{key}: {own} was misled; {holders} holds it")
        first = self.ledger.record_first(f"{LATEST}/kv/{key}", holders)
        require(first == holders, f"{key} was won by both {first} and {holders}")


class HttpWorker(Worker):
    def __init__(self, name: str, client: RegionClient, ledger: Ledger) -> None:
        super().__init__(name, client, ledger)
        self._keys: list[str] = []
        self._removable: list[str] = []
        self._condition = {"If-None-Match": "*"}

    def operations(self) -> Sequence[Callable[[str], None]]:
        return [self.put, self.increment, self.add, self.compare_and_set, self.put, self.replace,
                self.add, self.claim, self.put, self.delete, self.remove]

    def put(self, name: str) -> None:
        self._keys.append(f"{SIBLINGS}/kv/{name}")
        self._write(self._keys[-1], {"value": name})

    def replace(self, name: str) -> None:
        path = self._keys.pop(0)
        self._write(path, {"value": name, "context": self._checked_context(path)})

    def delete(self, _: str) -> None:
        path = self._keys.pop(0)
        context = self._checked_context(path)
        self.client.http("DELETE", path, headers={"X-Meridian-Context": context})
        self.ledger.record(path, [])

    def _write(self, path: str, body: dict[str, str]) -> None:
        self.client.http("PUT", path, body)
        self.ledger.record(path, [body["value"]])
        if self.client.may_have_repeated:
            self.ledger.record_repeat(path, body["value"])

    def _checked_context(self, path: str) -> str:
        body = self.client.http("GET", path, accept=FOUND_OR_NOT).body
        self.check(path, values_in(body))
        return str(body["context"])

    def increment(self, name: str) -> None:
        amount = self.finished + 1
        self.client.http("POST", COUNTER, {"by": amount, "id": f"{int(time.time())}.{name}"})
        self.ledger.record_increment(COUNTER, amount)

    def add(self, name: str) -> None:
        self.client.http("PUT", f"{MEMBERS}/{name}")
        self.ledger.record_member(MEMBERS, name)
        # The first of two attempts may be concurrent with a removal, and would win over it.
        if not self.client.may_have_repeated:
            self._removable.append(name)

    def remove(self, _: str) -> None:
        if self._removable:
            member = self._removable.pop(0)
            self.client.http("DELETE", f"{MEMBERS}/{member}")
            self.ledger.record_member(MEMBERS, member, is_present=False)

    def compare_and_set(self, name: str) -> None:
        """Nobody else writes this key, so the condition fails only if this write has happened."""
        path = f"{SIBLINGS}/kv/chain-{self.name}"
        answer = self.client.http("PUT", path, {"value": name}, self._condition, (200, 412))
        if answer.status == 412:
            require(self.client.may_have_repeated, f"{path}: a true condition was refused")
            answer = self.client.http("GET", path, accept=FOUND_OR_NOT)
            require(values_in(answer.body) == [name], f"{path} holds {answer.body}, not {name}")
        self._condition = {"If-Match": answer.body["context"]}
        self.ledger.record(path, [name])

    def claim(self, name: str) -> None:
        key = self.next_claim()
        path = f"{LATEST}/kv/{key}"
        answer = self.client.http("PUT", path, {"value": name}, {"If-None-Match": "*"}, (200, 412))
        is_unsure = self.client.may_have_repeated
        holders = values_in(self.client.http("GET", path, accept=FOUND_OR_NOT).body)
        self.record_claim(key, holders, name, answer.status == 200, is_unsure)


class RedisWorker(Worker):
    def operations(self) -> Sequence[Callable[[str], None]]:
        return [self.set, self.increment, self.add, self.set_field, self.transact, self.claim]

    def set(self, name: str) -> None:
        self.client.redis(f"SET {name} {name} EX 86400")
        self.ledger.record(f"GET {name}", name)
        self.check(f"GET {name}", self.client.redis(f"GET {name}"))

    def increment(self, name: str) -> None:
        amount = self.finished + 1
        self.client.redis(f"MERIDIAN.INCRBY hits {amount} ID {int(time.time())}.{name}")
        self.ledger.record_increment(REDIS_COUNTER, amount)

    def add(self, name: str) -> None:
        self.client.redis(f"SADD guests {name}")
        self.ledger.record_member("SMEMBERS guests", name)

    def set_field(self, name: str) -> None:
        self.client.redis(f"HSET profiles {name} {name}")
        self.ledger.record(f"HGET profiles {name}", name)

    def transact(self, name: str) -> None:
        value, members = f"{{{self.name}}}{name}", f"{{{self.name}}}all"
        replies = self.client.redis(*transaction([f"SET {value} {name}", f"SADD {members} {name}"]))
        require(replies and replies[0] == "OK", f"EXEC answered {replies}")
        self.ledger.record(f"GET {value}", name)
        self.ledger.record_member(f"SMEMBERS {members}", name)

    def claim(self, name: str) -> None:
        key = self.next_claim()
        has_won = self.client.redis(f"SET {key} {name} NX") == "OK"
        is_unsure = self.client.may_have_repeated
        holder = self.client.redis(f"GET {key}")
        self.record_claim(key, [holder] if holder else [], name, has_won, is_unsure)


class CountingWorker(Worker):
    def __init__(self, name: str, client: RegionClient, ledger: Ledger) -> None:
        super().__init__(name, client, ledger)
        self._count = 0
        self._doubtful_attempts = 0

    def count(self, _: str) -> None:
        """Nobody else increments this key, so only a failed attempt can add more than one."""
        failovers = self.client.failovers
        count = self.client.redis(f"INCR {self.name}")
        self._doubtful_attempts += self.client.failovers - failovers
        before, self._count = self._count, count
        self.ledger.record(f"GET {self.name}", str(count))
        extra = count - before - 1
        require(0 <= extra <= self._doubtful_attempts, f"INCR answered {count} after {before}")
        self._doubtful_attempts -= extra


class Format3Worker(CountingWorker):
    """Uses what needs format 3, and the indexes that must stay right across a rollback."""

    def operations(self) -> Sequence[Callable[[str], None]]:
        return [self.count, self.score, self.renew, self.count, self.expire, self.put_globally]

    def score(self, name: str) -> None:
        self.client.redis(f"ZADD board {self.finished} {name}")
        self.ledger.record(f"ZSCORE board {name}", str(self.finished))

    def renew(self, name: str) -> None:
        """The first deadline passes during the test, perhaps under the other release."""
        self.client.redis(f"SET {name} {name} EX {FIRST_TTL_SECONDS}")
        require(self.client.redis(f"EXPIRE {name} 86400") == 1, f"{name} has expired early")
        self.ledger.record(f"GET {name}", name)

    def expire(self, name: str) -> None:
        self.client.redis(f"SET {name} {name} EX 2")
        self.ledger.record(f"GET {name}", None)

    def put_globally(self, name: str) -> None:
        path = f"{LATEST}/kv/{name}"
        self.client.http("PUT", path, {"value": name}, {"Consistency": "global_quorum"})
        self.ledger.record(path, [name])


class Format4Worker(Worker):
    """Uses what release 0.4 has added outside homes."""

    def operations(self) -> Sequence[Callable[[str], None]]:
        return [self.estimate, self.expire_field, self.set_blob]

    def estimate(self, name: str) -> None:
        self.client.redis(f"PFADD {name} a b c")
        self.ledger.record(f"PFCOUNT {name}", 3)

    def expire_field(self, name: str) -> None:
        self.client.redis(f"HSET {name} long v short v", f"HEXPIRE {name} 86400 FIELDS 1 long",
                          f"HEXPIRE {name} 2 FIELDS 1 short")
        self.ledger.record(f"HKEYS {name}", ["long"])

    def set_blob(self, name: str) -> None:
        self.client.redis(f"SET {name} {'x' * BLOB_BYTES}{name}")
        self.ledger.record(f"GETRANGE {name} {BLOB_BYTES} -1", name)


class Format5Worker(Worker):
    """Uses long keys, and values that a home keeps in pages."""

    def operations(self) -> Sequence[Callable[[str], None]]:
        return [self.set_long_key, self.set_paged_value]

    def set_long_key(self, name: str) -> None:
        key = name.ljust(LONG_KEY_BYTES, "k")
        self.client.redis(f"SET {key} {name}")
        self.ledger.record(f"GET {key}", name)

    def set_paged_value(self, name: str) -> None:
        self.client.redis(f"SETRANGE {name} {PAGED_BYTES} {name}")
        self.ledger.record(f"GETRANGE {name} {PAGED_BYTES} -1", name)


class CacheWorker(Worker):
    """Overfills a cache, whose nearest copy may lack a key but never shows another value."""

    def operations(self) -> Sequence[Callable[[str], None]]:
        return [self.cache]

    def cache(self, name: str) -> None:
        page = name.ljust(BLOB_BYTES, "x")
        self.client.redis(f"SET {name} {page}")
        require(self.client.redis(f"GET {name}") in (page, None), f"{name} has another value")


class HomeWorker(CountingWorker):
    """Uses a home, which must run each command once, and in one order for all regions."""

    def __init__(self, name: str, client: RegionClient, ledger: Ledger) -> None:
        super().__init__(name, client, ledger)
        self._stream = f"{name}-stream"
        self._pending: list[str] = []
        client.redis(f"XGROUP CREATE {self._stream} group 0 MKSTREAM")

    def operations(self) -> Sequence[Callable[[str], None]]:
        return [self.count, self.append, self.pop, self.count, self.consume, self.lock]

    def append(self, name: str) -> None:
        length, count = self.client.redis(*transaction([f"RPUSH journal {name}", "INCR appended"]))
        require(length == count, f"the journal has {length} elements after {count} transactions")
        first = self.ledger.record_first(f"LINDEX journal {length - 1}", name)
        require(first == name, f"both {first} and {name} got place {length} of the journal")

    def pop(self, name: str) -> None:
        self.client.redis(f"RPUSH {name} job")
        popped = self.client.redis(f"BLPOP {name} 1")
        require(popped == [name, "job"] or (popped is None and self.client.may_have_repeated),
                f"BLPOP {name} answered {popped}")

    def consume(self, name: str) -> None:
        """Nothing is acknowledged, so the group must go on listing every entry."""
        self.client.redis(f"XADD {self._stream} * job {name}")
        self._pending.append(name)
        read = f"XREADGROUP GROUP group worker STREAMS {self._stream}"
        entries = self.client.redis(f"{read} >", f"{read} 0")[0][1]
        jobs = list(dict.fromkeys(job for _, (_, job) in entries))
        require(jobs == self._pending, f"{self._stream} has {jobs} pending, not {self._pending}")
        self.ledger.record(f"XLEN {self._stream}", len(entries))

    def lock(self, name: str) -> None:
        """The clients of all regions compete for the same keys."""
        key = f"lock-{next(self._claims)}"
        holder = self.client.redis(f"SET {key} {name} NX GET EX 86400") or name
        first = self.ledger.record_first(f"GET {key}", holder)
        require(first == holder, f"{key} was won by both {first} and {holder}")


class Traveler(Worker):
    """Makes the requests that wait for gateways, and must see its writes in another region."""

    def __init__(self, name: str, client: RegionClient, ledger: Ledger,
                 abroad: RegionClient) -> None:
        super().__init__(name, client, ledger)
        self._abroad = abroad

    def operations(self) -> Sequence[Callable[[str], None]]:
        return [self.move_session, self.put_everywhere]

    def move_session(self, name: str) -> None:
        path = f"{LATEST}/kv/{name}"
        answer = self.client.http("PUT", path, {"value": name}, {"X-Meridian-Session": "new"})
        self._read_abroad(path, name, {"X-Meridian-Session": str(answer.session)})

    def put_everywhere(self, name: str) -> None:
        path = f"{LATEST}/kv/{name}"
        self.client.http("PUT", path, {"value": name}, {"Consistency": "each_quorum"})
        self._read_abroad(path, name, {})

    def _read_abroad(self, path: str, value: str, headers: dict[str, str]) -> None:
        self.ledger.record(path, [value])
        answer = self._abroad.http("GET", path, None, headers, FOUND_OR_NOT)
        self.check(path, values_in(answer.body))


class Load:
    def __init__(self, system: System, ledger: Ledger, home_ledger: Ledger,
                 first_format: int) -> None:
        regions = region_names(list(system.processes.values()))
        self.workers: list[Worker] = []
        for region, next_region in zip(regions, regions[1:] + regions[:1]):
            self.workers += [
                HttpWorker(f"{region}-http-a", system.client(region, is_patient=False), ledger),
                HttpWorker(f"{region}-http-b", system.client(region, is_patient=False), ledger),
                RedisWorker(f"{region}-redis", system.client(region), ledger),
                Traveler(f"{region}-traveler", system.client(region), ledger,
                         system.client(next_region))]
            if first_format >= 3:
                self.workers.append(
                    Format3Worker(f"{region}-format3", system.client(region), ledger))
            if first_format >= 4:
                self.workers += [
                    Format4Worker(f"{region}-format4", system.client(region), ledger),
                    HomeWorker(f"{region}-home", DatabaseClient(system, region, HOME_DATABASE),
                               home_ledger)]
            if first_format >= 5:
                self.workers += [
                    Format5Worker(f"{region}-format5",
                                  DatabaseClient(system, region, HOME_DATABASE), home_ledger),
                    CacheWorker(f"{region}-cache", DatabaseClient(system, region, CACHE_DATABASE),
                                ledger)]
        self._stop = threading.Event()
        self._threads: list[threading.Thread] = []

    def __enter__(self) -> "Load":
        self._stop.clear()
        self._threads = [threading.Thread(target=worker.run, args=(self._stop,), daemon=True)
                         for worker in self.workers]
        for thread in self._threads:
            thread.start()
        return self

    def __exit__(self, *_: object) -> None:
        self._stop.set()
        for thread in self._threads:
            thread.join()

    def await_operations(self, count: int) -> None:
        """Waits until every client has finished so many more operations."""
        goals = [(worker, worker.finished + count) for worker in self.workers]
        wait_until(lambda: all(worker.finished >= goal for worker, goal in goals),
                   "every client to make progress")

    def failures(self) -> list[str]:
        return sorted(failure for worker in self.workers for failure in worker.failures)

    def summary(self) -> str:
        workers = self.workers
        far = (Traveler, Format3Worker, Format5Worker, HomeWorker)
        local = max(one.slowest for one in workers if not isinstance(one, far))
        remote = max(one.slowest for one in workers if isinstance(one, far))
        return (f"{len(workers)} clients, {sum(one.finished for one in workers)} operations, "
                f"{len(self.failures())} failed; "
                f"{sum(one.client.failovers for one in workers)} attempts went to the next node; "
                f"slowest {local:.1f} s within a region, {remote:.1f} s across regions")
