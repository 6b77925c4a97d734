"""The ways in which a whole store is copied."""

import socket
from pathlib import Path

from tests.harness.checks import require, wait_until
from tests.harness.layout import HOST, topology_text
from tests.harness.resp import Connection
from tests.harness.sandbox import all_follow

from ..redis_cost.load import connected, drive
from ..redis_cost.new_standby import Rows, add_standby
from ..redis_cost.systems import KVROCKS_PORTS, kvrocks_server, replication
from .meter import Figures, transfer
from .regions import Regions, topology
from .setting import NEW, SOURCE, TARGET, Setting


def catch_up(regions: Regions) -> Figures:
    """This also loads the store for the parts that follow."""
    regions.wear()
    regions.box.run("dev", "cut", SOURCE, TARGET)
    regions.load(regions.setting.rows)
    return regions.measure(regions.setting.nodes(TARGET),
                           lambda: regions.box.run("dev", "heal", SOURCE, TARGET))


def wiped_region(regions: Regions) -> Figures:
    regions.wipe(regions.setting.processes(TARGET))
    return regions.measure(regions.setting.nodes(TARGET), regions.start)


def new_region(regions: Regions) -> Figures:
    box = regions.box
    regions.names.append(NEW)
    box.up(topology(regions.setting, 2, *regions.names))
    return regions.measure(regions.setting.nodes(NEW), lambda: box.run(
        "topology", "apply", box.topology, "--version", "2", "--yes"))


def wiped_node(regions: Regions) -> Figures:
    wiped = regions.setting.nodes(TARGET)[-1:]
    regions.wipe(wiped)
    return regions.measure(wiped, regions.start, counted=f"{TARGET}-*")


def restore(regions: Regions) -> Figures:
    """The gateway stays down meanwhile, or the other region would send the rows."""
    box, nodes = regions.box, regions.setting.nodes(TARGET)
    box.run("backup", "backups", "--region", TARGET)
    regions.wipe(regions.setting.processes(TARGET))
    regions.restart(nodes)
    figures = regions.measure(nodes, lambda: box.run("restore", "backups"),
                              lambda: regions.have_seen_all(nodes), counted=f"{TARGET}-*")
    regions.start()
    return figures


def write(port: int, rows: Rows) -> None:
    with connected([port], 4) as links:
        drive(links, rows.fill(), lines=1)


def standby(binaries: Path, setting: Setting) -> Figures:
    def with_copies_in(*names: str) -> str:
        replicas = ", ".join(f"{name}: {setting.store.copies}" for name in names)
        return topology_text(
            "replication", 1, setting.processes(SOURCE, TARGET), {"default": "policy: siblings"},
            [f"large: {{id: 2, home: {SOURCE}, survives: node, replicas: {{{replicas}}}}}"],
            ["large: {id: 2, placement: large, database: 0}"], settings=[])

    def follows() -> bool:
        home = box.home_status("large")
        return all_follow(home) and TARGET in home["regions"]

    rows, port = Rows(setting.rows, setting.store.value_bytes), setting.nodes(SOURCE)[0].redis_port
    with setting.sandbox(binaries, with_copies_in(SOURCE)) as box:
        regions = Regions(box, setting)
        wait_until(lambda: box.try_run("home", "status").returncode == 0, "the home to serve")
        write(port, Rows(setting.worn_rows, setting.store.value_bytes + 1))
        write(port, rows)
        regions.await_trimmed(setting.worn_rows)
        figures = regions.measure(setting.nodes(TARGET),
                                  lambda: add_standby(box, with_copies_in(SOURCE, TARGET)), follows)
        regions.require_equal()
        # That comparison leaves homes out, so the copy is read as well.
        box.run("home", "move", "large", TARGET)
        rows.check(setting.nodes(TARGET)[0].redis_port)
    return figures


def kvrocks(program: str, setting: Setting) -> Figures:
    """A replica catches up from its primary's log, on loopback and without syncs."""
    first, second = KVROCKS_PORTS[:2]
    unsynced = "rocksdb.write_options.sync no"

    def offset(port: int) -> int:
        return int(replication(port).get("master_repl_offset", 0))

    with (kvrocks_server(program, first, unsynced) as source,
          kvrocks_server(program, second, f"{unsynced}\nslaveof {HOST} {first}") as target,
          Connection.to_port(first) as primary, Connection.to_port(second) as replica,
          socket.socket() as deaf):
        primary("SET", "begun", 1)
        wait_until(lambda: offset(second) == offset(first), "the replica of Kvrocks to follow")
        deaf.bind((HOST, 0))
        replica("SLAVEOF", *deaf.getsockname())
        rows = Rows(setting.rows, setting.store.value_bytes)
        if setting.store.is_set:
            for command in setting.on_members("SADD", setting.rows):
                primary(*command)
        else:  # An MSET would be one entry of the log for many rows.
            for at in range(0, rows.count, 500):
                primary.many(("SET", *rows.pair(row)) for row in range(rows.count)[at:at + 500])
        wait_until(lambda: all(f"num_running_{work}:0" in primary.text("INFO rocksdb")
                               for work in ("flushes", "compactions")), "Kvrocks to come to rest")
        begin, end = offset(second), offset(first)
        figures = transfer(lambda: {"primary": source, "replica": target},
                           lambda: replica("SLAVEOF", HOST, first),
                           lambda: (offset(second) - begin) / (end - begin),
                           lambda: offset(second) >= end)
        require("sync_full:0" in primary.text("INFO stats"), "Kvrocks copied files, not its log")
    return figures
