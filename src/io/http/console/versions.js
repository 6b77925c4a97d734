// Each process's version, protocol and storage format. Builds of one version may differ in the last two.

import { make, table } from "./dom.js";

/**
 * @typedef {{version?: string, protocol?: number, format?: {in_force: number, newest: number}}} Status
 * @typedef {{name: string, status?: Status}} Process
 */

/** @param {Status} status */
function formatOf({ format }) {
  if (!format) return "–";
  return format.newest > format.in_force ? `${format.in_force} (supports ${format.newest})` : `${format.in_force}`;
}

/** @param {Process} process */
function rowOf({ name, status }) {
  if (!status) return [name, ["unknown", "quiet"], "–", "–"];
  return [name, status.version ?? ["older", "warn"], `${status.protocol ?? "–"}`, formatOf(status)];
}

/** @param {{nodes: Process[], gateways: Process[]}[]} regions @returns {HTMLElement[]} */
export function versionTables(regions) {
  return regions.map(({ nodes, gateways }) =>
    make("div", {}, table(["Process", "Version", "Protocol", "Format"], [...nodes, ...gateways].map(rowOf))));
}
