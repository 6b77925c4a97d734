// Clocks that disagree, as the gateways have measured them (wan/clock_watch.h). Pure.

import { duration } from "./format.js";

/**
 * @typedef {{ahead_at_least_ms?: number, ahead_at_most_ms?: number}} Offset
 * @typedef {{limit_ms: number, nodes: Record<string, Offset>, regions: Record<string, Offset>}} Clock
 * @typedef {{name: string, gateways: {name: string, status?: {clock?: Clock}}[]}} Region
 */

/** The milliseconds that a clock is surely ahead, or behind if negative. @param {Offset} offset */
const proven = ({ ahead_at_least_ms: least = -Infinity, ahead_at_most_ms: most = Infinity }) => Math.max(least, Math.min(most, 0));

/** @param {Region} region */
function leadsSeenBy(region) {
  return region.gateways.flatMap(({ name: gateway, status }) => {
    if (!status?.clock) return [];
    const { nodes, regions, limit_ms: limit } = status.clock;
    return [
      ...Object.entries(nodes).map(([name, offset]) => ({ name, of: gateway, ms: proven(offset), regions: [region.name] })),
      ...Object.entries(regions).map(([name, offset]) => ({ name, of: region.name, ms: proven(offset), regions: [name, region.name] })),
    ].filter(({ ms }) => Math.abs(ms) > limit);
  });
}

/** @param {{regions: Region[]}} model */
export function judgeClocks(model) {
  const leads = model.regions.flatMap(leadsSeenBy);
  const ofPairs = new Map(leads.map((lead) => [`${lead.name} ${lead.regions}`, lead]));
  return [...ofPairs.values()].map(({ name, of, ms, regions }) => ({
    level: "bad",
    rank: 2,
    what: `The clock of ${name} is at least ${duration(Math.abs(ms) / 1000)} ${ms > 0 ? "ahead of" : "behind"} that of ${of}.`,
    why: "Values with a TTL expire at different times in the two, and the lag between regions can be misstated.",
    runbook: "a-clock-is-wrong",
    regions,
  }));
}
