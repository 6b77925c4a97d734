#!/usr/bin/python3
"""A stand-in for a web application that knows one Redis URL; see docs/guides/from-redis.md."""

# Debian's redis-py has no type annotations.
# mypy: disable-error-code="import"

import argparse
import random
import sys
import time

import redis

VISITORS = 50
SESSION_SECONDS = 1800
WINDOW_SECONDS = 60


def serve_page(store: redis.Redis, visitor: int) -> int:
    """Counts the request for a rate limit, and returns how many pages the session has seen."""
    rate, session = f"rate:{visitor}", f"session:{visitor}"
    store.pipeline().incr(rate).expire(rate, WINDOW_SECONDS).execute()
    pages = int(store.get(session) or 0) + 1
    store.set(session, pages, ex=SESSION_SECONDS)
    return pages


def place_order(store: redis.Redis, article: str) -> int:
    number = int(store.incr("ids:order"))
    store.lpush("jobs", f"{number}:{article}")
    return number


def simulate_traffic(store: redis.Redis, seconds: float) -> None:
    deadline = time.monotonic() + seconds
    while time.monotonic() < deadline:
        for visitor in random.sample(range(100, 100 + VISITORS), 3):
            serve_page(store, visitor)
        place_order(store, "tea")
        time.sleep(0.05)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("url", help="such as redis://127.0.0.1:6379")
    actions = parser.add_subparsers(dest="action", required=True)
    actions.add_parser("page", help="serve a page").add_argument("visitor", type=int)
    actions.add_parser("order", help="number an order, and queue it").add_argument("article")
    actions.add_parser("traffic", help="do both for a while").add_argument("seconds", type=float)
    told = parser.parse_args()
    try:
        store = redis.Redis.from_url(told.url)
        store.ping()
        began = time.monotonic()
        if told.action == "traffic":
            simulate_traffic(store, told.seconds)
            return
        done = (f"page {serve_page(store, told.visitor)} of visitor {told.visitor}"
                if told.action == "page" else f"order {place_order(store, told.article)}")
        print(f"{done} took {(time.monotonic() - began) * 1000:.0f} ms")
    except (redis.RedisError, ValueError) as error:
        sys.exit(f"webapp.py: {error}")


if __name__ == "__main__":
    main()
