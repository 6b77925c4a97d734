// Draws the plots with dygraphs. Each legend shows the newest values, or those under the pointer.

import { draw, make, show } from "./dom.js";
import { clock } from "./format.js";
import { INTERVAL_MS } from "./history.js";

/** @typedef {import("./series.js").Series} Series @typedef {import("./series.js").Point} Point */

const Dygraph = Reflect.get(globalThis, "Dygraph");
// The library's own legend needs inline styles, which the content security policy forbids.
Dygraph.PLUGINS = [Dygraph.Plugins.Axes, Dygraph.Plugins.Grid];

const COLORS = ["#3b82d6", "#d9730d", "#1a9e8f", "#b45fd1", "#d6517d", "#8a8f1a", "#8d7b68", "#7b7fe8"];
const GRID_COLOR = "#88888844";
const TICK_MS = 300_000;

const compact = new Intl.NumberFormat("en", { notation: "compact", maximumSignificantDigits: 3 }).format;
/** @param {number} seconds */
const time = (seconds) => (seconds < 1 ? `${compact(seconds * 1000)} ms` : `${compact(seconds)} s`);
/** @param {number} index */
const colorOf = (index) => COLORS[index % COLORS.length];

/** @param {number} from @param {number} to */
function timeTicks(from, to) {
  const ticks = [];
  for (let v = Math.ceil(from / TICK_MS) * TICK_MS; v <= to; v += TICK_MS) ticks.push({ v, label: clock(v).slice(0, 5) });
  return ticks;
}

/**
 * A series is drawn as a solid and a dashed line. The dashed one extends to the complete points next to it.
 * @param {Point[]} points @param {number} row
 */
function solidAndDashed(points, row) {
  const { value, isPartial } = points[row];
  const isDashed = points.slice(Math.max(row - 1, 0), row + 2).some((point) => point.isPartial && point.value !== null);
  return [isPartial ? null : value, isDashed ? value : null];
}

class Plot {
  #canvas = make("div", { class: "canvas", "aria-hidden": "true" });
  #time = make("span", { class: "quiet" });
  #legend = make("ul", { class: "legend" });
  /** @type {{updateOptions(options: object): void, resize(): void} | undefined} */
  #graph;
  /** @type {number | undefined} */
  #pointedRow;

  /**
   * @param {string} name @param {string} title @param {(value: number) => string} format
   * @param {number} leastRange The vertical axis reaches at least this value.
   */
  constructor(name, title, format, leastRange) {
    this.name = name;
    this.format = format;
    this.leastRange = leastRange;
    this.figure = make("figure", { id: `plot-${name}` },
      make("figcaption", {}, make("strong", {}, title), this.#time), this.#canvas, this.#legend);
  }

  /** @param {number[]} ends @param {Series[]} series */
  update(ends, series) {
    this.figure.hidden = !series.length;
    if (!series.length) return;
    const file = ends.map((end, row) => [end, ...series.flatMap(({ points }) => solidAndDashed(points, row))]);
    /** @param {number} [row] */
    const pointAt = (row) => {
      this.#pointedRow = row;
      this.#showLegend(ends, series, row ?? ends.length - 1);
    };
    const options = {
      ...this.#appearance(series),
      /** @type {(event: Event, x: number, points: unknown, row: number) => void} */
      highlightCallback: (_event, _x, _points, row) => pointAt(row),
      unhighlightCallback: () => pointAt(),
    };
    this.#graph?.resize();
    this.#graph?.updateOptions({ ...options, file });
    this.#graph ??= new Dygraph(this.#canvas, file, options);
    pointAt(this.#pointedRow);
  }

  /**
   * The library writes labels as HTML, so it is given no names.
   * @param {Series[]} series
   */
  #appearance(series) {
    const lines = Object.fromEntries(series.flatMap((_, index) => [
      [`solid ${index}`, { color: colorOf(index) }],
      [`dashed ${index}`, { color: colorOf(index), strokePattern: [3, 3] }],
    ]));
    const largest = Math.max(this.leastRange, ...series.flatMap(({ points }) => points.map(({ value }) => value ?? 0)));
    return {
      labels: ["time", ...Object.keys(lines)], series: lines, strokeWidth: 1.75, pointSize: 2,
      valueRange: [0, largest * 1.1], yRangePad: 6, xRangePad: 3, interactionModel: {},
      gridLineColor: GRID_COLOR, gridLineWidth: 1, axisLineColor: GRID_COLOR, axisLabelFontSize: 12,
      axes: {
        x: { ticker: timeTicks, axisLabelWidth: 40 },
        y: { axisLabelFormatter: this.format, axisLabelWidth: 50, pixelsPerLabel: 24 },
      },
    };
  }

  /** @param {number[]} ends @param {Series[]} series @param {number} row */
  #showLegend(ends, series, row) {
    show(this.#time, [clock(ends[row])]);
    show(this.#legend, series.map(({ name, points }, index) => {
      const { value, isPartial } = points[row];
      const absence = isPartial ? "no data" : "no requests";
      const swatch = draw("svg", { width: 10, height: 10, "aria-hidden": "true" },
        draw("circle", { cx: 5, cy: 5, r: 5, fill: colorOf(index) }));
      return make("li", {}, swatch, make("span", {}, name), value === null
        ? make("span", { class: "quiet" }, absence)
        : make("strong", {}, this.format(value), isPartial ? " (partial)" : ""));
    }));
  }
}

const PLOTS = [
  new Plot("requests", "Requests/s", compact, 1),
  new Plot("errors", "Server errors/s", compact, 1),
  new Plot("p99", "p99 latency", time, 0.001),
  new Plot("lag", "Replication lag", time, 0.1),
];

/** @param {HTMLElement} place @param {number[]} starts @param {Record<string, Series[]>} series */
export function showPlots(place, starts, series) {
  if (!place.hasChildNodes()) place.append(...PLOTS.map(({ figure }) => figure));
  for (const plot of PLOTS) plot.update(starts.map((start) => start + INTERVAL_MS), series[plot.name]);
}
