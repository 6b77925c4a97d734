// The slowest Redis commands in the slow logs of all nodes (GET /slow). Every text is users' text.

import { askAt } from "./ask.js";
import { detailed, make, table } from "./dom.js";
import { clock, day, duration, list, printable } from "./format.js";

/**
 * @typedef {"command" | "namespace" | "client" | "client_name"} TextField
 * @typedef {{time_ms: number, duration_us: number} & Record<TextField, string>} SlowCommand
 * @typedef {{node: string, status: number, body: {commands?: SlowCommand[]}}} SlowLog
 */

const SHOWN = 20;

/**
 * A node without a Redis port, or of an earlier release, answers 404 and is not missed.
 * @param {SlowLog[]} logs
 * @returns {{commands: (SlowCommand & {node: string})[], unread: string[]}}
 */
function slowestOf(logs) {
  const commands = logs.flatMap(({ node, body }) => (body.commands ?? []).map((command) => ({ ...command, node })));
  return {
    commands: commands.sort((a, b) => b.duration_us - a.duration_us).slice(0, SHOWN),
    unread: logs.filter(({ status }) => status !== 200 && status !== 404).map(({ node }) => node),
  };
}

/** @param {SlowCommand & {node: string}} slow */
function rowOf({ time_ms, duration_us, command, namespace, client, client_name, node }) {
  return [
    duration_us < 1000 ? `${duration_us} µs` : duration(duration_us / 1e6),
    make("code", {}, printable(command)),
    detailed(node, printable(namespace)),
    detailed(printable(client), printable(client_name)),
    detailed(clock(time_ms), day(time_ms)),
  ];
}

/**
 * @param {{regions: {nodes: {name: string, status?: object}[]}[]}} model
 * @returns {Promise<HTMLElement[]>}
 */
export async function slowCommands(model) {
  const nodes = model.regions.flatMap((region) => region.nodes);
  const { commands, unread } = slowestOf(await Promise.all(nodes.map(async ({ name, status }) =>
    ({ node: name, ...status ? await askAt(name, "/slow") : { status: 502, body: {} } }))));
  return [
    commands.length ? table(["Took", "Command", "Node", "Client", "When"], commands.map(rowOf))
      : make("p", { class: "quiet" }, "No slow commands."),
    ...unread.length ? [make("p", { class: "warn" }, `Cannot read the slow log of ${list(unread)} from here.`)] : [],
  ];
}
