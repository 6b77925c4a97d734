"""Reaches a home's database, and waits for its standbys."""

import json
from functools import partial
from pathlib import Path
from typing import Any

from tests.harness.checks import poll, require
from tests.harness.failover import RegionClient
from tests.harness.layout import nodes_of
from tests.harness.sandbox import all_follow
from tests.harness.system import System


class DatabaseClient(RegionClient):
    """Sends its Redis commands to one database."""

    def __init__(self, system: System, region: str, database: int) -> None:
        nodes = nodes_of(list(system.processes.values()), region)
        super().__init__([system.endpoint(node.name) for node in nodes])
        self._database = database

    def redis(self, *commands: str) -> Any:
        return super().redis(f"SELECT {self._database}", *commands)


def status(system: System, binaries: Path, home: str) -> Any:
    system.require_alive()
    done = system.try_meridian(binaries, "home", "status", home, "--json")
    require(done.stdout.startswith("{"), f"`home status` failed: {done.stderr}")
    return json.loads(done.stdout)[home]


def await_standbys(system: System, binaries: Path, home: str) -> None:
    last = poll(partial(status, system, binaries, home), until=all_follow)
    require(all_follow(last), f"not every region of {home} came to follow it and vote: {last}")


def move(system: System, binaries: Path, home: str, region: str) -> None:
    """A standby serves no reads, so its copy shows only once the home is there."""
    await_standbys(system, binaries, home)
    system.meridian(binaries, "home", "move", home, region)
    found = status(system, binaries, home)["home"]
    require(found == region, f"{home} should have moved to {region}, but is in {found}")
