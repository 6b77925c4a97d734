// The table of links between regions. Its rows stay in the topology's order.

import { table } from "./dom.js";
import { bytes, count, duration } from "./format.js";
import { levelOf } from "./map.js";

/** @typedef {ReturnType<typeof import("./model.js").linkBetween>} Link */

/** @param {string} text */
const orNone = (text) => (text === "–" ? [text, "none"] : text);

/** @param {Link} link */
function stateOf(link) {
  if (!link.isTold) return "–";
  if (link.via) return `down, relayed by ${link.via}`;
  if (!link.isConnected) return "not connected";
  if (!link.isUp) return "no response";
  if (link.isPaused) return "paused";
  const rate = link.rate === undefined ? "" : `${bytes(link.rate)}/s, `;
  return `${rate}compressed ${Math.max(link.packed, 1).toFixed(1)}×`;
}

/** @param {Link} link */
function rowOf(link) {
  const silence = link.silentFor ? `silent for ${duration(link.silentFor)}` : "unknown";
  const lag = link.isHeard || link.mutations ? duration(link.behind ?? 0) : silence;
  const backlog = (link.isPartial ? "≥ " : "") + (link.mutations ? `${count(link.mutations)} (${bytes(link.bytes)})` : "0");
  return [link.to, link.from, [lag, levelOf(link)], [link.isTold ? backlog : "–", link.mutations > 0 && "waits"],
    orNone(stateOf(link)), orNone(link.roundTrip ? duration(link.roundTrip / 1000) : "–")];
}

/** @param {Link[]} links @returns {HTMLElement[]} */
export function linkTable(links) {
  return links.length ? [table(["Region", "Behind", "Lag", "Backlog", "Link", "Round trip"], links.map(rowOf))] : [];
}
