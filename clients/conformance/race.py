"""Clients in separate processes append to one value by compare-and-set, during a fault."""

import threading
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from typing import Any

Ask = Callable[[dict[str, Any]], dict[str, Any]]
NAMESPACE = {"name": "latest", "region": "us-east"}
WINS_PER_PHASE = 10
PATIENCE_SECONDS = 90


def race(key: str, clients: list[Ask], fault: Callable[[], object]) -> str | None:
    """Returns what went wrong, or None. In each round, all clients write after all have read."""
    outcomes: dict[str, str] = {}
    get = {"namespace": NAMESPACE, "call": "get", "arguments": [key]}
    have_read = threading.Barrier(len(clients), timeout=PATIENCE_SECONDS)
    deadline = time.monotonic() + PATIENCE_SECONDS

    def append(ask: Ask, word: str) -> str:
        found = ask(get).get("returned")
        have_read.wait()
        if found is None:
            return "unread"
        put = {"call": "put", "arguments": [key, " ".join([*found["values"], word])],
               "options": {"if_match": found.get("context")}}
        return str(ask(get | put).get("error", "ok"))

    def play(is_fault_over: Callable[[], bool]) -> None:
        wins = 0
        while wins < WINS_PER_PHASE:
            if time.monotonic() > deadline:
                raise TimeoutError(f"the race makes no progress: {set(outcomes.values())}")
            words = [str(len(outcomes) + i) for i in range(len(clients))]
            results = list(pool.map(append, clients, words))
            outcomes.update(zip(words, results))
            wins += "ok" in results and is_fault_over()

    with ThreadPoolExecutor(len(clients) + 1) as pool:
        play(lambda: True)
        faulting = pool.submit(fault)
        play(faulting.done)
        faulting.result()
    while "error" in (final := clients[0](get)):
        if time.monotonic() > deadline:
            return f"the final read failed: {final}"
    stored = final["returned"]["values"][0].split()
    for word, outcome in outcomes.items():
        if stored.count(word) not in {"ok": [1], "maybe": [0, 1]}.get(outcome, [0]):
            return f"write {word} ended with {outcome} and is stored {stored.count(word)} times"
    return None if "precondition_failed" in outcomes.values() else "no client ever lost"
