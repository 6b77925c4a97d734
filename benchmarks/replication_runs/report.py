"""Keeps the results in a file, and shows them as lines, Markdown tables and a plot."""

import json
from collections.abc import Iterable, Sequence
from pathlib import Path

from tests.harness.checks import Failure, require

from .meter import Figures, rows_a_second
from .setting import STORES

Results = dict[str, dict[str, Figures]]  # They are keyed by store, and then by part.
TRANSFERS = {"catch-up": "Catch-up after a cut", "wiped-region": "A wiped region",
             "new-region": "A new region", "wiped-node": "A wiped node", "restore": "A restore",
             "standby": "A home's new standby", "kvrocks": "Catch-up of Kvrocks"}
OTHERS = {"writes": "Writes", "compression": "Compression", "repair": "Merkle repair",
          "capped": "Clients beside a capped fill"}
BARS = {"from the command to the end": "#1f5fa8", "from a tenth to nine tenths": "#9cc3e6"}


def read(file: Path) -> Results:
    try:
        results = json.loads(file.read_text()) if file.exists() else {}
    except ValueError as error:
        raise Failure(f"{file} is not JSON: {error}") from None
    require(isinstance(results, dict) and set(results) <= set(STORES),
            f"{file} holds something else than results")
    return dict(results)


def keep(file: Path, store: str, part: str, figures: Figures) -> None:
    results = read(file)
    results.setdefault(store, {})[part] = figures
    file.parent.mkdir(parents=True, exist_ok=True)
    file.write_text(json.dumps(results) + "\n")


def number(value: float | None) -> str:
    return "-" if value is None else f"{value:,.0f}" if value >= 10 else f"{value:.3g}"


def megabytes_a_second(figures: Figures) -> list[float | None]:
    return [rate and rate * figures["store"]["value_bytes"] / 1e6
            for rate in rows_a_second(figures)]


def speed(figures: Figures) -> dict[str, str]:
    whole, middle = megabytes_a_second(figures)
    return {"Rows": number(figures["rows"]), "Seconds": f"{figures['whole_s']:.1f}",
            "MB/s": number(whole), "MB/s in the middle": number(middle),
            "Rows a second": number(rows_a_second(figures)[0])}


def cost(figures: Figures) -> dict[str, str]:
    rows, cpu, is_ours = figures["rows"], figures["cpu_us"], "wan_bytes" in figures
    return {"CPU for a row, µs": number(sum(cpu.values()) / rows),
            "By process": ", ".join(f"{name} {used / rows:.0f}" for name, used in cpu.items()),
            "WAN bytes for a row": f"{figures['wan_bytes'] / rows:,.0f}" if is_ours else "-",
            "Peak MiB": number(max(figures["peak_mib"].values()))
            + (f" of {figures['memory_mb']}" if is_ours else "")}


def line(part: str, figures: Figures) -> str:
    if part in OTHERS:
        cells = {name: number(value) for name, value in figures["table"].items()}
    else:
        cells = speed(figures) | cost(figures) | {
            "CPU of commands for a row, µs": number(figures["commands_cpu_us"] / figures["rows"]),
            "The middle, s": " to ".join(map(number, figures["middle_s"] or [None]))}
    return "; ".join(f"{name}: {cell}" for name, cell in cells.items())


def measured(results: Results, parts: Iterable[str]) -> list[tuple[str, str, Figures]]:
    return [(store.title, part, results[name][part]) for name, store in STORES.items()
            for part in parts if part in results.get(name, {})]


def table(rows: Sequence[dict[str, str]]) -> str:
    head, *body = (f"| {' | '.join(cells)} |" for cells in
                   [list(rows[0]), *(list(row.values()) for row in rows)])
    return "\n".join([head, "|---" * len(rows[0]) + "|", *body])


def tables(results: Results) -> str:
    found = [[{"Store": store, "Transfer": TRANSFERS[part]} | cells(figures)
              for store, part, figures in measured(results, TRANSFERS)] for cells in (speed, cost)]
    found += [[{OTHERS[part]: name, f"{figures['rows']:,} rows, {store}": number(value)}
               for name, value in figures["table"].items()]
              for store, part, figures in measured(results, OTHERS)]
    return "\n\n".join(table(rows) for rows in found if rows)


def plot(results: Results) -> str:
    """Returns an SVG with two bars for each transfer."""
    rates = {f"{TRANSFERS[part]} ({store})": megabytes_a_second(figures)
             for store, part, figures in measured(results, TRANSFERS)}
    require(rates, "there is no result of a transfer to plot")
    left, top, step = 290, 56, 32
    scale = 380 / max(rate or 0 for pair in rates.values() for rate in pair)

    def bar(y: int, width: float, color: str, label: str) -> str:
        return (f'<rect x="{left}" y="{y}" width="{width:.1f}" height="12" fill="{color}"/>'
                f'<text x="{left + width + 5:.1f}" y="{y + 10}">{label}</text>')

    size = f'width="720" height="{top + step * len(rates)}"'
    shapes = [f'<svg xmlns="http://www.w3.org/2000/svg" {size} font-family="sans-serif" '
              'font-size="12">', f'<rect {size} fill="white"/>']
    shapes += [bar(10 + 16 * at, 12, color, f"MB/s {name}")
               for at, (name, color) in enumerate(BARS.items())]
    for row, (name, pair) in enumerate(rates.items()):
        y = top + step * row
        shapes.append(f'<text x="{left - 8}" y="{y + 16}" text-anchor="end">{name}</text>')
        shapes += [bar(y + 12 * at, rate * scale, color, number(rate))
                   for at, (rate, color) in enumerate(zip(pair, BARS.values())) if rate]
    return "\n".join([*shapes, "</svg>\n"])
