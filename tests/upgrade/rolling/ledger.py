"""Records outside the system what it has acknowledged, and compares regions with that."""

import json
import threading
from collections import defaultdict
from pathlib import Path
from typing import Any

from tests.harness.failover import RegionClient
from tests.harness.queries import lasting_mismatches


class Ledger:
    """Maps queries to the results they must have. Threads may share it."""

    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._expected: dict[str, Any] = {}
        self._repeated: defaultdict[str, set[str]] = defaultdict(set)

    def __len__(self) -> int:
        return len(self._expected)

    def queries(self) -> list[str]:
        with self._lock:
            return list(self._expected)

    def expected(self, query: str) -> Any:
        with self._lock:
            result = self._expected[query]
            return sorted(result) if isinstance(result, set) else result

    def record(self, query: str, result: Any) -> None:
        with self._lock:
            self._expected[query] = result

    def record_first(self, query: str, result: Any) -> Any:
        """Keeps an earlier result if there is one, and returns the one that counts."""
        with self._lock:
            return self._expected.setdefault(query, result)

    def record_increment(self, query: str, amount: int) -> None:
        with self._lock:
            self._expected[query] = self._expected.get(query, 0) + amount

    def record_member(self, query: str, member: str, is_present: bool = True) -> None:
        with self._lock:
            members = self._expected.setdefault(query, set())
            (members.add if is_present else members.remove)(member)

    def record_repeat(self, query: str, value: str) -> None:
        """A put that was sent twice may outlive its replacement as a sibling (docs/http.md)."""
        with self._lock:
            self._repeated[query].add(value)

    def judge(self, query: str, found: Any) -> str | None:
        """Says what is wrong with a query's result, if anything."""
        expected = self.expected(query)
        if isinstance(expected, list) and isinstance(found, list):
            with self._lock:
                unexpected = sorted(set(found) - set(expected) - self._repeated[query])
            missing = sorted(set(expected) - set(found))
            return f"missing {missing}, unexpected {unexpected}" if missing or unexpected else None
        return None if found == expected else f"expected {expected!r}, found {found!r}"

    def mismatches(self, client: RegionClient, seconds: float) -> list[str]:
        return lasting_mismatches(client, self.queries(), self.judge, seconds)

    def save(self, file: Path) -> None:
        entries = {query: self.expected(query) for query in self.queries()}
        file.write_text(json.dumps(entries, indent=1))
