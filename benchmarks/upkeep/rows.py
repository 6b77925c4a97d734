"""Fills a sandbox with rows, and alters some of them behind RocksDB's back."""

from tests.harness.checks import poll
from tests.harness.sandbox import Sandbox


def fill(box: Sandbox, rows: int) -> None:
    """A bench of gets writes all its keys first; one of puts only as many as its second allows."""
    box.run("--operation", "get", "--keys", str(rows), "--value-bytes", "200", "--seconds", "1",
            program="meridian-bench")


def alter_rows(box: Sandbox, node: str, count: int, harm: str) -> str:
    """Tries until the killed node has let go of its directory, and returns what was printed."""
    def attempt() -> str:
        return box.run(box.disk(node), str(count), harm, program="alter_rows", ok=(0, 1)).strip()

    return poll(attempt, 10, pause=0.2, until=lambda said: said.startswith("altered"))
