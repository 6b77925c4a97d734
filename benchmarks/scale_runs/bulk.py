"""Paths that move a whole store: backup and restore, catch-up, and a joining node."""

import os
import shutil
import subprocess
import time
from pathlib import Path

from tests.harness.checks import wait_until
from tests.harness.sandbox import Sandbox

from ..sandboxes import measured_sandbox
from .stores import (GATEWAY_PORT, PATIENCE_S, PAUSE_S, await_compactions, budget, fill, kept_cold,
                     measure, metric, shape, status)

LINK_MBIT = 100


def tell_cost(box: Sandbox, label: str, rows: int, *words: str) -> None:
    began = time.monotonic()
    command = [str(box.binaries / "meridian"), *words]
    output = box.home / "output"
    with output.open("w") as file:
        with subprocess.Popen(command, env=box.environment, stdout=file, stderr=file) as process:
            _, code, usage = os.wait4(process.pid, 0)
    if code != 0:
        raise subprocess.CalledProcessError(code, command, output.read_text(), "")
    rate = rows / 1000 / (time.monotonic() - began)
    print(f"{label}: {rate:.0f} MB/s, with {usage.ru_maxrss / 1024:.0f} MiB", flush=True)


def backup(binaries: Path, memory_mb: int, rows: int) -> None:
    with measured_sandbox(binaries, shape(), settings=budget(memory_mb)) as box:
        fill(box, rows)
        folder = str(box.home / "backups")
        with kept_cold(box.home):
            tell_cost(box, "a full backup", rows, "backup", folder)
            measure(box, rows, "-o", "put")
            tell_cost(box, "an incremental one", rows, "backup", folder)
        tell_cost(box, "a check", rows, "restore", folder, "--check")
        box.run("dev", "down")
        shutil.rmtree(box.home / "data")
        box.run("dev", "up")
        tell_cost(box, "a restore", rows, "restore", folder)


def catchup(binaries: Path, memory_mb: int, rows: int) -> None:
    text = shape(regions=2, partitions=256)
    with measured_sandbox(binaries, text, "--wan-mbit", str(LINK_MBIT),
                          settings=budget(memory_mb)) as box:
        box.run("dev", "cut", "r1", "r2")
        fill(box, rows)
        await_compactions()
        with kept_cold(box.home):
            before = status(GATEWAY_PORT)["links"][0]["bytes_sent"]
            box.run("dev", "heal", "r1", "r2")
            began = time.monotonic()
            wait_until(lambda: int(status(7602)["mutations_seen"]) >= rows, "all rows to arrive",
                       PATIENCE_S, PAUSE_S)
            seconds = time.monotonic() - began
        sent = status(GATEWAY_PORT)["links"][0]["bytes_sent"] - before
    capacity = LINK_MBIT * 1e6 / 8 * seconds
    print(
        f"{rows:,} rows in {seconds:.0f} s: their values alone are {rows * 1000 / capacity:.2f} "
        f"of the link, and all that was sent is {sent / capacity:.2f}"
    )


def join(binaries: Path, memory_mb: int, rows: int) -> None:
    text = shape(nodes=3, partitions=64)
    with measured_sandbox(binaries, text, settings=budget(memory_mb)) as box:
        fill(box, rows)
        box.up(shape(nodes=4, partitions=64))
        with kept_cold(box.home):
            box.run("topology", "apply", str(box.topology), "--yes")
            wait_until(lambda: status(7604).get("filling"), "the new node to be filling",
                       PATIENCE_S, PAUSE_S)
            began, before = time.monotonic(), metric("fill_bytes_received_total", 7604)
            wait_until(lambda: not status(7604)["filling"], "the new node to be full",
                       PATIENCE_S, PAUSE_S)
            seconds = time.monotonic() - began
        received = metric("fill_bytes_received_total", 7604) - before
    print(f"{received / 1e6:.0f} MB in {seconds:.0f} s: {received / 1e6 / seconds:.1f} MB/s")
