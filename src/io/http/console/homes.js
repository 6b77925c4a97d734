// The homes that have a log: where each is, and how its standbys follow. Pure.

import { duration } from "./format.js";

/**
 * @typedef {{heard: boolean, voter: boolean, copy: string, behind_ms: number}} Standby
 * @typedef {object} Copy What a region reports of a home.
 * @property {number} generation
 * @property {number} round
 * @property {number} index
 * @property {boolean} is_home
 * @property {boolean} serves
 * @property {Record<string, Standby>} [standbys]
 * @typedef {{name: string, nodes: {status?: {homes?: Record<string, Copy>}}[]}} Region
 * @typedef {ReturnType<typeof homesOf>[number]} Home
 */

const STANDBY_BEHIND = 10; // seconds

/**
 * The latest log comes first, and within its term the home.
 * @param {Copy} a
 * @param {Copy} b
 */
const byTerm = (a, b) => b.generation - a.generation || b.round - a.round || Number(b.is_home) - Number(a.is_home) || b.index - a.index;

/**
 * Only the sequencer of each region reports a home.
 * @param {{regions: Region[]}} model
 */
export function homesOf({ regions }) {
  const told = regions.flatMap((region) => region.nodes.flatMap(({ status }) =>
    Object.entries(status?.homes ?? {}).map(([name, copy]) => ({ ...copy, name, region: region.name }))));
  return [...new Set(told.map(({ name }) => name))].sort().map((name) => {
    const copies = told.filter((copy) => copy.name === name).sort(byTerm);
    const standbys = Object.entries(copies[0].standbys ?? {}).map(([region, standby]) => ({ ...standby, region }));
    return { ...copies[0], standbys };
  });
}

/**
 * Returns "" for a standby that is ready to take over.
 * @param {Standby} standby
 */
function troubleOf({ heard, voter, copy, behind_ms: behind }) {
  if (!heard) return "is not heard";
  if (!voter) return copy === "copying" ? "is still copying" : "is not a voter yet";
  return behind / 1000 > STANDBY_BEHIND ? `is ${duration(behind / 1000)} behind` : "";
}

/**
 * Returns the cells of its row. A pair is a text and its class.
 * @param {Home} home
 */
export function homeRow(home) {
  const standbys = home.standbys.map((one) => `${one.region} ${troubleOf(one) || `is ${duration(one.behind_ms / 1000)} behind`}`).join(", ");
  return [home.name, home.is_home ? home.region : "–", home.serves ? ["serves", "good"] : ["does not serve", "bad"],
    home.standbys.some(troubleOf) ? [standbys, "warn"] : standbys || "–"];
}
