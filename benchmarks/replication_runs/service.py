"""What replication costs a system in service. The figures are named as the tables show them."""

import json
import random
import subprocess
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

from tests.harness.checks import require, wait_until

from .meter import Figures, arrivals, rows_a_second, total
from .regions import Regions
from .setting import SOURCE, TARGET

REQUESTS_A_SECOND = 500
COMPRESSED_ROWS = 2000


def steady_load(regions: Regions, operation: str, seconds: float) -> dict[str, Any]:
    with regions.as_cached():
        return regions.bench(regions.setting.rows, "--operation", operation, "--no-fill",
                             "--read-fraction", 0.5, "--rate", REQUESTS_A_SECOND, "--warm-up", 0.3,
                             "--seconds", seconds, "--seed", random.randrange(1, 1 << 30))


def lag_at_rest(regions: Regions) -> dict[str, Any]:
    def lag() -> dict[str, Any] | None:
        pairs = json.loads(regions.box.run("lag", "--json", ok=(0, 1)))["lag"]
        if any(pair["unknown"] or pair["mutations"] for pair in pairs):
            return None
        return next((one for one in pairs if (one["origin"], one["target"]) == (SOURCE, TARGET)),
                    None)

    return wait_until(lag, "the regions to have no lag")


def writes(regions: Regions) -> Figures:
    regions.restart([regions.setting.gateway(TARGET)])  # Its percentiles count from its start.
    lag_at_rest(regions)
    regions.await_compactions()
    put = steady_load(regions, "put", regions.setting.seconds)["put"]
    lag = lag_at_rest(regions)
    return {"Local put, median, ms": put["p50_us"] / 1e3, "Local put, p99, ms": put["p99_us"] / 1e3,
            "Lag, median, ms": lag["p50_ms"], "Lag, p99, ms": lag["p99_ms"]}


def capped(regions: Regions, uncapped: Figures) -> Figures:
    """`uncapped` has the figures of a wiped region."""
    setting, box, gateway = regions.setting, regions.box, [regions.setting.gateway(SOURCE)]
    whole, middle = rows_a_second(uncapped)
    fill_s = 4 * setting.rows / (middle or whole)
    mbit, seconds = uncapped["wan_bytes"] * 8e-6 / fill_s, min(setting.seconds, fill_s / 2)
    regions.await_compactions()
    steady_load(regions, "mix", 1)  # Both measured loads find the caches in use.
    usual = steady_load(regions, "mix", seconds)
    regions.wipe(setting.processes(TARGET))
    environment = box.environment
    box.environment = environment | {"MERIDIAN_LINK_MBIT": f"{mbit:.3f}"}
    regions.restart(gateway)
    box.environment = environment
    share = arrivals(setting.nodes(TARGET), setting.rows)
    regions.start()
    wait_until(lambda: share() > 0.02, "the capped fill to begin", 60 + fill_s)
    sent, began = total(gateway, "link_sent_bytes_total"), time.monotonic()
    beside = steady_load(regions, "mix", seconds)
    used = (total(gateway, "link_sent_bytes_total") - sent) * 8e-6 / (time.monotonic() - began)
    require(share() < 1, "the capped fill ended before the load beside it; use more --rows")
    regions.restart(gateway)  # The rest of the fill needs no cap.
    return {"Cap, Mbit/s": mbit, "Sent, Mbit/s": used} | {
        f"p99 of {operation}s {when}, ms": report[operation]["p99_us"] / 1e3
        for operation in ("get", "put")
        for when, report in (("before the fill", usual), ("beside the fill", beside))}


def order(chance: random.Random) -> bytes:
    """Makes up a document of about 1 KB, with fixed names and random numbers."""
    items = [{"article": f"A-{chance.randrange(10**6):06}", "quantity": chance.randint(1, 9),
              "price": chance.randrange(10**4) / 100, "currency": chance.choice(("EUR", "USD")),
              "state": chance.choice(("ordered", "packed", "shipped"))} for _ in range(10)]
    return json.dumps({"customer": chance.randbytes(16).hex(), "items": items}).encode()


def compression(regions: Regions) -> Figures:
    def sent() -> list[float]:
        link = f'{{peer="{regions.setting.gateway(TARGET).name}"'
        return [total([regions.setting.gateway(SOURCE)], f"link_sent_{name}_total{link}")
                for name in ("plain_bytes", "bytes")]

    chance, figures = random.Random(1), {}
    kinds: dict[str, Callable[[], bytes]] = {"JSON": lambda: order(chance),
                                             "Random": lambda: chance.randbytes(1000)}
    for kind, make in kinds.items():
        values, before = [make() for _ in range(COMPRESSED_ROWS)], sent()
        with regions.redis() as node:
            for at in range(0, len(values), 50):
                node.many(("SET", f"{kind}:{row}", values[row]) for row in range(at, at + 50))
        regions.await_all()
        for stage, early, late in zip(("before compression", "on the WAN"), before, sent()):
            figures[f"{kind} values, bytes for each byte {stage}"] = (
                (late - early) / sum(map(len, values)))
    return figures


def erase_rows(disk: Path, count: int) -> None:
    """Erases rows all over the ring, and leaves no trace of that in the node's logs."""
    def ldb(*words: str, lines: str = "") -> str:
        done = subprocess.run(["ldb", f"--db={disk}", "--column_family=data", "--hex",
                               "--try_load_options=false", *words],
                              input=lines, capture_output=True, text=True)
        require(done.returncode == 0, f"ldb failed: {done.stderr}")
        return done.stdout

    keys = ldb("scan", "--no_value").split()
    ldb("query", lines="".join(f"delete {key}\n" for key in keys[::len(keys) // count][:count]))


def repair(regions: Regions) -> Figures:
    def cost(what: str, verb: str, rows: int) -> Figures:
        lag_at_rest(regions)
        began = time.monotonic()
        ended = regions.repair(verb)
        require(ended["rows_repaired"] == rows, f"{ended['rows_repaired']} of {rows} were repaired")
        return {f"{what}, s": time.monotonic() - began, f"{what}, KB": ended["bytes"] / 1e3,
                f"{what}, round trips": ended["round_trips"]}

    def has_rebuilt_trees() -> bool:
        nodes = json.loads(box.run("audit", "--region", TARGET, "--rebuild", "--json",
                                   "--timeout", "1800", ok=(0, 1))).values()
        return all(node["before"]["findings"] == node["after"]["findings"] for node in nodes)

    box, setting, lost = regions.box, regions.setting, regions.setting.rows // 1000
    nodes, gateways = setting.nodes(TARGET), [setting.gateway(name) for name in regions.names]
    figures = cost("Comparing equal regions", "diff", 0)
    # Running gateways would repair the rows by themselves, before the measurement.
    regions.kill([*gateways, *nodes])
    for node in nodes:
        erase_rows(box.disk(node.name), lost)
    regions.restart(nodes)
    wait_until(has_rebuilt_trees, "the damaged region to rebuild its trees")
    regions.restart(gateways)
    figures |= cost("Repairing one row in 1,000", "run", lost)
    regions.restart(gateways)  # Later parts require that these have counted no repair.
    return figures
