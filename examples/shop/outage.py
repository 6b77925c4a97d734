"""Runs the shop in three regions, kills one, and checks every order. `run` starts this.

Each region has a customer and a worker. They are threads of this program, so they outlive their
region's servers. The customers' receipts are kept here, outside the store.
"""

import contextlib
import json
import random
import signal
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Callable, Iterator
from functools import partial
from pathlib import Path
from typing import TypeVar

from audit import discrepancies
from shop import Cart, Shop, StartAgain, StoreError

SENTINEL_PORTS = {"us-east": 8141, "eu-west": 8241, "ap-south": 8341}
WAN_PORT = 7900
ARTICLES = ["bread", "eggs", "milk", "rice", "tea"]
# Each customer places at least this many orders before the kill, and again after it.
ORDERS_PER_PHASE = 10
PATIENCE_SECONDS = 90
PAUSE_SECONDS = 0.1
Value = TypeVar("Value")


class Failure(Exception):
    """A step could not be carried out, or an order is wrong."""


def retry(call: Callable[[], Value]) -> Value:
    deadline = time.monotonic() + PATIENCE_SECONDS
    while True:
        try:
            return call()
        except (StoreError, StartAgain, Failure) as error:
            if time.monotonic() > deadline:
                raise Failure(f"gave up after {PATIENCE_SECONDS} s: {error}") from error
            time.sleep(PAUSE_SECONDS)


def meridian(folder: str, *words: str) -> str:
    done = subprocess.run(["meridian", "--data", folder, *words], capture_output=True, text=True)
    if done.returncode != 0:
        raise Failure(f"meridian {' '.join(words)} failed:\n{done.stdout}{done.stderr}".rstrip())
    return done.stdout


@contextlib.contextmanager
def sandbox() -> Iterator[str]:
    with tempfile.TemporaryDirectory(prefix="meridian-shop-") as folder:
        try:
            topology = Path(__file__).with_name("topology.yaml")
            meridian(folder, "dev", "up", "--topology", str(topology), "--wan-port", str(WAN_PORT))
            yield folder
        finally:
            meridian(folder, "dev", "down")


def home_region(folder: str) -> str:
    status = retry(lambda: meridian(folder, "home", "status", "--json"))
    return str(json.loads(status)["queues"]["home"])


def shop_in(region: str) -> Shop:
    nearest_first = sorted(SENTINEL_PORTS, key=lambda other: other != region)
    return Shop(region, [("127.0.0.1", SENTINEL_PORTS[other]) for other in nearest_first])


class Customer(threading.Thread):
    """Places one order after another, and repeats each until it is confirmed."""

    def __init__(self, region: str) -> None:
        super().__init__(name=region, daemon=True)
        self.receipts: dict[str, Cart] = {}
        self.longest_wait = 0.0
        self.should_leave = threading.Event()
        self._shop = shop_in(region)

    def run(self) -> None:
        while not self.should_leave.wait(PAUSE_SECONDS):
            order_id = f"{self.name}:{len(self.receipts) + 1}"
            cart = {article: random.randint(1, 3) for article in random.sample(ARTICLES, 2)}
            began = time.monotonic()
            retry(partial(self._buy, order_id, cart))
            self.longest_wait = max(self.longest_wait, time.monotonic() - began)
            self.receipts[order_id] = cart

    def _buy(self, order_id: str, cart: Cart) -> None:
        session = self._shop.log_in(f"customer in {self.name}")
        for article, quantity in cart.items():
            self._shop.put_in_cart(session, article, quantity)
        self._shop.check_out(session, order_id, cart)


def work(region: str, is_closed: threading.Event) -> None:
    shop = shop_in(region)
    while not is_closed.is_set():
        retry(lambda: shop.ship_next(region))


def await_more_orders(customers: list[Customer]) -> int:
    """Returns how many orders have been confirmed in all."""
    goals = {customer: len(customer.receipts) + ORDERS_PER_PHASE for customer in customers}
    for customer, goal in goals.items():
        while len(customer.receipts) < goal:
            if not customer.is_alive():
                raise Failure(f"the customer in {customer.name} could not order")
            time.sleep(PAUSE_SECONDS)
    return sum(len(customer.receipts) for customer in customers)


def check_orders(shop: Shop, customers: list[Customer]) -> None:
    def require_empty_queue() -> None:
        if left := shop.unfinished_jobs(list(SENTINEL_PORTS)):
            raise Failure(f"{left} jobs are unfinished")

    retry(require_empty_queue)
    receipts = {key: cart for customer in customers for key, cart in customer.receipts.items()}
    orders, shipped = retry(shop.orders), retry(shop.shipped)
    print(f"visits: {retry(shop.visits)}")
    print(f"orders: {len(receipts)} confirmed, {len(orders)} stored, {len(shipped)} shipped")
    if found := discrepancies(receipts, orders, shipped):
        raise Failure("\n".join(found))
    print("no order was lost, and none was shipped twice")


def trade_through_outage(folder: str) -> None:
    print(f"three regions are up, and the orders have their home in {home_region(folder)}")
    customers = [Customer(region) for region in SENTINEL_PORTS]
    is_closed = threading.Event()
    workers = [threading.Thread(target=work, args=[region, is_closed], daemon=True)
               for region in SENTINEL_PORTS]
    for thread in [*customers, *workers]:
        thread.start()
    confirmed = await_more_orders(customers)

    lost = home_region(folder)
    print(f"killing {lost} after {confirmed} orders, while the customers keep buying")
    for process in f"{lost}-1", f"{lost}-gw-1":
        meridian(folder, "dev", "kill", process)
    await_more_orders(customers)
    for customer in customers:
        customer.should_leave.set()

    survivor = home_region(folder)
    print(f"the home is now in {survivor}")
    for customer in customers:
        customer.join()
        print(f"customer in {customer.name}: {len(customer.receipts)} orders, "
              f"the slowest in {customer.longest_wait:.1f} s")
    check_orders(shop_in(survivor), customers)
    is_closed.set()
    for worker in workers:
        worker.join()


def main() -> None:
    # These signals must stop the sandbox too.
    for ending in signal.SIGINT, signal.SIGTERM, signal.SIGHUP:
        signal.signal(ending, lambda number, _: sys.exit(128 + number))
    try:
        with sandbox() as folder:
            trade_through_outage(folder)
    except Failure as failure:
        sys.exit(f"shop: {failure}")


if __name__ == "__main__":
    main()
