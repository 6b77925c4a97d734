"""An application that knows only Redis: every region has each kind of client.

They find their server with redis-py's Sentinel, which lists the sentinels of all regions, their own
first. They outlive their region, and after any error they pause and go on.
"""

import itertools
import random
import threading
from collections.abc import Callable, Sequence
from typing import Any

import redis  # type: ignore[import]

from tests.harness.checks import Failure, require, wait_until

from ..writes import now_ms
from .history import ACCOUNTS, Call, History, Hold, Transfer, check_sum
from .regions import HomeRegions

TIMEOUT_SECONDS = 2
PAUSE_SECONDS = 0.1
LOCK_TTL_MS = 60_000  # It outlasts a failover, so that the new home must know the holder.
STEPS_UNDER_LOCK = 3
# A client may take over what it has won in an attempt whose reply it never read.
ACQUIRE = """
local holder, attempt = string.match(redis.call('GET', 'lock') or '', '(%S+) (%d+)')
if holder and (holder ~= ARGV[1] or tonumber(attempt) > tonumber(ARGV[2])) then return 0 end
redis.call('SET', 'lock', ARGV[1] .. ' ' .. ARGV[2], 'PX', ARGV[3])
return redis.call('INCR', 'fence')"""
RELEASE = "return redis.call('GET', 'lock') == ARGV[1] and redis.call('DEL', 'lock')"
OPTIONS: dict[str, Any] = {"socket_timeout": TIMEOUT_SECONDS, "decode_responses": True}


class Stopped(Exception):
    """The drill is over."""


class Client:
    def __init__(self, region: str, sandbox: HomeRegions, history: History,
                 stop: threading.Event) -> None:
        self.name = f"{region}-{type(self).__name__.lower()}"
        self.calls: list[Call] = []  # Only those that succeeded.
        self.failure: Exception | None = None
        self._region = region
        self._sandbox = sandbox
        self._history = history
        self._stop = stop
        self._numbers = itertools.count(1)
        self._redis = self._connect()

    def _connect(self) -> Any:
        nodes = [address for region in (self._region, *self._sandbox.others(self._region))
                 for address in self._sandbox.sentinels(region)]
        return redis.Sentinel(nodes, **OPTIONS).master_for(self._region)

    def _pause(self) -> None:
        if self._stop.wait(PAUSE_SECONDS):
            raise Stopped

    def _call(self, command: Callable[[], Any]) -> Any:
        sent_ms = now_ms()
        reply = command()
        self.calls.append(Call(sent_ms, now_ms()))
        return reply

    def _insist(self, command: Callable[[], Any]) -> Any:
        while True:
            try:
                return self._call(command)
            except redis.RedisError as error:
                self._note(error)
            self._pause()

    def _note(self, error: Exception) -> None:
        with (self._sandbox.folder / "clients.log").open("a") as log:
            print(f"{now_ms():.0f} {self.name} {error!r}", file=log)

    def step(self) -> None:
        raise NotImplementedError

    def run(self) -> None:
        try:
            while True:
                try:
                    self.step()
                except redis.RedisError as error:
                    self._note(error)
                self._pause()
        except Stopped:
            pass
        except Exception as error:
            self.failure = error


class Producer(Client):
    def step(self) -> None:
        job = f"{self.name}-{next(self._numbers)}"
        self._call(lambda: self._redis.lpush("jobs", job))
        self._history.pushed.append(job)


def jobs_taken_in(region: str) -> str:
    return f"jobs:{region}"


class Worker(Client):
    """It keeps its jobs in a list, where it also finds those whose delivery it has missed."""

    def step(self) -> None:
        taken = jobs_taken_in(self._region)
        jobs = self._call(lambda: self._redis.lrange(taken, 0, -1))
        while jobs or (jobs := self._take(taken)):
            self._history.deliveries += [(job, self.calls[-1]) for job in jobs]
            while jobs:
                job = jobs.pop()
                self._call(lambda: self._redis.lrem(taken, 1, job))
                self._history.finished.append((job, self.calls[-1]))
            if self._stop.is_set():
                raise Stopped

    def _take(self, taken: str) -> list[str]:
        job = self._call(lambda: self._redis.blmove("jobs", taken, 0.5, "RIGHT", "LEFT"))
        return [job] if job else []


class Locker(Client):
    """Its work under the lock needs the home, so it holds the lock throughout an outage."""

    def step(self) -> None:
        attempt = next(self._numbers)
        fence = self._call(lambda: self._redis.eval(ACQUIRE, 0, self.name, attempt, LOCK_TTL_MS))
        if not fence:
            return
        granted, token = self.calls[-1], f"{self.name} {attempt}"
        expiry_ms = granted.sent_ms + LOCK_TTL_MS
        try:
            for _ in range(STEPS_UNDER_LOCK):
                holder = self._insist(lambda: self._redis.get("lock"))
                require(holder == token or now_ms() >= expiry_ms,
                        f"the lock of {token} was lost before its TTL, and is now {holder}")
        finally:
            self._history.holds.append(
                Hold(granted.answered_ms, min(now_ms(), expiry_ms), self.name, fence))
        self._insist(lambda: self._redis.eval(RELEASE, 0, token))


class Teller(Client):
    def step(self) -> None:
        source, target = random.sample(ACCOUNTS, 2)
        transfer = Transfer(f"{self.name}-{next(self._numbers)}", source, target,
                            random.randint(1, 1000))
        transaction = self._redis.pipeline()
        transaction.decrby(source, transfer.amount).incrby(target, transfer.amount)
        self._call(transaction.rpush("journal", transfer.line).execute)
        self._history.transfers.append((transfer, self.calls[-1]))


def balances_in(reply: Sequence[str | None]) -> list[int]:
    return [int(balance or 0) for balance in reply]


def through(sandbox: HomeRegions, region: str) -> Any:
    """Sentinel could name a node of another region, so the checks do not ask it."""
    return redis.Redis(*sandbox.addresses(region)[-1], **OPTIONS)


class Auditor(Client):
    """It adds up the accounts through its own region, whatever state that is in."""

    def _connect(self) -> Any:
        return through(self._sandbox, self._region)

    def step(self) -> None:
        check_sum(balances_in(self._call(lambda: self._redis.mget(ACCOUNTS))), self._region)


class Application:
    def __init__(self, sandbox: HomeRegions, kinds: Sequence[type[Client]]) -> None:
        self.history = History()
        self._sandbox = sandbox
        self._stop = threading.Event()
        self.clients = [kind(region, sandbox, self.history, self._stop)
                        for region in sandbox.regions for kind in kinds]
        self.auditors: list[Client] = [Auditor(region, sandbox, self.history, self._stop)
                                       for region in sandbox.regions]
        self._threads = [threading.Thread(target=client.run, daemon=True)
                         for client in self.clients + self.auditors]

    def start(self) -> None:
        for thread in self._threads:
            thread.start()

    def stop(self) -> None:
        self._stop.set()
        for thread in self._threads:
            if thread.is_alive():
                thread.join()

    def require_sound(self) -> None:
        self._sandbox.require_alive()
        for client in self.clients + self.auditors:
            if client.failure:
                raise Failure(f"{client.name}: {client.failure!r}")

    def await_service(self, clients: Sequence[Client]) -> None:
        """Waits until each has the answer to a request that it sends from now on."""
        since_ms = now_ms()

        def is_served(client: Client) -> bool:
            self.require_sound()
            return bool(client.calls) and client.calls[-1].sent_ms > since_ms

        for client in clients:
            wait_until(lambda: is_served(client), f"{client.name} to be served")

    def read(self, region: str) -> tuple[list[int], list[Transfer], list[str]]:
        """Returns the balances, their journal and the unfinished jobs, all of one moment."""
        def attempt() -> Any:
            with through(self._sandbox, region) as server:
                transaction = server.pipeline().mget(ACCOUNTS)
                for key in ("journal", "jobs", *map(jobs_taken_in, self._sandbox.regions)):
                    transaction.lrange(key, 0, -1)
                try:
                    return transaction.execute()
                except redis.RedisError as error:
                    self._sandbox.note(f"reading through {region}: {error!r}")
                    return None

        replies: list[Any] = wait_until(attempt, f"the home to answer through {region}")
        balances, journal, *queues = replies
        return (balances_in(balances), [Transfer.of(line) for line in journal],
                [job for queue in queues for job in queue])

    def undo_a_transfer(self) -> None:
        with through(self._sandbox, self._sandbox.regions[0]) as server:
            transfer = self.history.transfers[-1][0]
            transaction = server.pipeline().lrem("journal", 1, transfer.line)
            transaction.incrby(transfer.source, transfer.amount)
            transaction.decrby(transfer.target, transfer.amount).execute()
