// Turns the processes' histories into the lines of the plots. A missing figure is null, never zero.

import { INTERVAL_MS } from "./history.js";

/**
 * @typedef {import("./history.js").Histories} Histories
 * @typedef {import("./history.js").Interval} Interval
 * @typedef {{name: string, nodes: {name: string}[], gateways: {name: string}[]}} Region
 * @typedef {{value: number | null, isPartial: boolean}} Point A partial point lacks some processes.
 * @typedef {{name: string, points: Point[]}} Series
 */

/** @param {number[]} numbers */
const sum = (numbers) => numbers.reduce((total, number) => total + number, 0);

/** @param {Interval[]} intervals @returns {number | null} The p99 of their merged histograms, in seconds. */
function p99(intervals) {
  const buckets = intervals.flatMap(({ latency_us }) => Object.entries(latency_us))
    .sort(([a], [b]) => Number(a) - Number(b));
  let remaining = Math.ceil((sum(buckets.map(([, count]) => count)) * 99) / 100);
  for (const [bound, count] of buckets) {
    remaining -= count;
    if (remaining <= 0) return Number(bound) / 1e6;
  }
  return null;
}

/** @param {"requests" | "errors"} field @returns {(intervals: Interval[]) => number} */
const perSecond = (field) => (intervals) => sum(intervals.map((interval) => interval[field])) / (INTERVAL_MS / 1000);

/**
 * @param {Histories} histories
 * @param {{name: string}[]} processes
 * @param {(intervals: Interval[]) => number | null} merge
 * @param {(interval: Interval) => boolean} hasFigure
 * @returns {Point[]}
 */
function pointsOf(histories, processes, merge, hasFigure = () => true) {
  return histories.starts().map((start) => {
    const known = processes.flatMap(({ name }) => histories.interval(name, start) ?? []).filter(hasFigure);
    return { value: known.length ? merge(known) : null, isPartial: known.length < processes.length };
  });
}

/** @param {Histories} histories @param {Region} target @param {Region[]} origins */
function lagPoints(histories, target, origins) {
  return pointsOf(histories, origins.flatMap(({ gateways }) => gateways),
    (intervals) => Math.max(...intervals.map(({ lag_ms }) => lag_ms[target.name])) / 1000,
    ({ lag_ms }) => Object.hasOwn(lag_ms, target.name));
}

/**
 * Returns a line for each region, or for each node and each origin of the region named `scope`.
 * @param {Histories} histories @param {Region[]} regions @param {string} scope
 * @returns {Record<string, Series[]>}
 */
export function seriesOf(histories, regions, scope = "") {
  const chosen = regions.find(({ name }) => name === scope);
  const groups = chosen ? chosen.nodes.map((node) => ({ name: node.name, nodes: [node] })) : regions;
  /** @param {(intervals: Interval[]) => number | null} merge */
  const lines = (merge) => groups.map(({ name, nodes }) => ({ name, points: pointsOf(histories, nodes, merge) }));
  /** @param {Region} region */
  const others = (region) => regions.filter((other) => other !== region);
  const lag = chosen
    ? others(chosen).map((origin) => ({ name: `behind ${origin.name}`, points: lagPoints(histories, chosen, [origin]) }))
    : regions.map((region) => ({ name: region.name, points: lagPoints(histories, region, others(region)) }));
  return {
    requests: lines(perSecond("requests")),
    errors: lines(perSecond("errors")),
    p99: lines(p99),
    lag: regions.length > 1 ? lag : [],
  };
}
