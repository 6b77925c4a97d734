"""A small shop on redis-py. docs/guides/application.md explains its keys.

All keys are in one database, whose home survives the loss of a region. The topology makes sessions,
carts and the count of visits local by their prefixes, so every region serves those by itself.

A call that fails may have taken effect. It is safe to repeat, but a visit can then count twice.
"""

# Debian's redis-py has no type annotations.
# mypy: disable-error-code="import"

import json
import secrets

from redis import exceptions
from redis.sentinel import Sentinel

Cart = dict[str, int]
StoreError = exceptions.RedisError

SESSION_SECONDS = 1800
# A node repeats a request to the home for 30 s, so the client waits a little longer.
COMMAND_SECONDS = 35
SENTINEL_SECONDS = 2

# An order is stored and queued in one step, and only if its id is new.
PLACE_ORDER = """
if redis.call('hsetnx', KEYS[1], ARGV[1], ARGV[2]) == 1 then
  redis.call('lpush', KEYS[2], ARGV[1])
end
"""
# Only the call that removes the job records the shipment.
FINISH_JOB = """
if redis.call('lrem', KEYS[1], 1, ARGV[1]) == 1 then
  redis.call('rpush', KEYS[2], ARGV[1])
end
"""


class StartAgain(Exception):
    """The session or cart has expired, or its region was lost before it had sent them here."""


class Shop:
    def __init__(self, region: str, sentinels: list[tuple[str, int]]) -> None:
        """The shop uses `region` while that serves. `sentinels` should span several regions."""
        sentinel = Sentinel(sentinels, sentinel_kwargs={"socket_timeout": SENTINEL_SECONDS},
                            socket_timeout=COMMAND_SECONDS, decode_responses=True)
        self._redis = sentinel.master_for(region)

    def log_in(self, user: str) -> str:
        """Counts a visit, and returns the id of its session."""
        session = secrets.token_hex(16)
        self._set_field(f"session:{session}", "user", user)
        self._redis.incr("visits")
        return session

    def put_in_cart(self, session: str, article: str, quantity: int) -> None:
        self._set_field(f"cart:{session}", article, str(quantity))

    def cart(self, session: str) -> Cart:
        fields = self._redis.hgetall(f"cart:{session}")
        return {article: int(quantity) for article, quantity in fields.items()}

    def check_out(self, session: str, order_id: str, shown: Cart) -> None:
        """Orders the cart that the customer was shown. A repeat must have the same `order_id`."""
        user = self._redis.hget(f"session:{session}", "user")
        if user is not None and shown and self.cart(session) == shown:
            order = json.dumps({"user": user, "cart": shown})
            self._redis.eval(PLACE_ORDER, 2, "orders", "jobs", order_id, order)
        elif not self._redis.hexists("orders", order_id):
            raise StartAgain("the session has ended, or its cart is empty or has changed")
        self._redis.delete(f"cart:{session}")

    def ship_next(self, worker: str) -> None:
        """Finishes the job that this worker still holds, or waits a second for a new one."""
        taken = f"taken:{worker}"
        order_id = (self._redis.lindex(taken, -1)
                    or self._redis.blmove("jobs", taken, 1, "RIGHT", "LEFT"))
        if order_id is not None:
            self._redis.eval(FINISH_JOB, 2, taken, "shipped", order_id)

    def unfinished_jobs(self, workers: list[str]) -> int:
        transaction = self._redis.pipeline()
        for key in ["jobs", *(f"taken:{worker}" for worker in workers)]:
            transaction.llen(key)
        return int(sum(transaction.execute()))

    def orders(self) -> dict[str, Cart]:
        stored = self._redis.hgetall("orders")
        return {order_id: json.loads(order)["cart"] for order_id, order in stored.items()}

    def shipped(self) -> list[str]:
        return list(self._redis.lrange("shipped", 0, -1))

    def visits(self) -> int:
        return int(self._redis.get("visits") or 0)

    def _set_field(self, key: str, field: str, value: str) -> None:
        self._redis.pipeline().hset(key, field, value).expire(key, SESSION_SECONDS).execute()
