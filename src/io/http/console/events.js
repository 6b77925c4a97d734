// The audit log (GET /events). Every field is users' text.

import { ask } from "./ask.js";
import { detailed, make, table } from "./dom.js";
import { clock, day, printable } from "./format.js";

/**
 * @typedef {"who" | "token" | "from" | "process" | "action" | "detail" | "outcome" | "message"} TextField
 * @typedef {{time_ms: number} & Record<TextField, string>} AuditEvent
 */

const LIMIT = 50;
const LEVELS = new Map([["done", "good"], ["started", "good"], ["failed", "bad"]]);

/** @param {string} main @param {string} detail */
const cell = (main, detail) => detailed(printable(main), printable(detail));

/** @param {AuditEvent} event */
function rowOf({ time_ms, who, token, from, process, action, detail, outcome, message }) {
  return [
    cell(clock(time_ms), day(time_ms)),
    cell(who || "–", token ? `token ${token}` : "no token"),
    cell(action, detail),
    cell(process, from && `from ${from}`),
    [cell(outcome, message), LEVELS.get(outcome) ?? "warn"],
  ];
}

/** @returns {Promise<HTMLElement[]>} The newest events. It rejects if they cannot be read. */
export async function auditLog() {
  const { status, body } = await ask(`events?limit=${LIMIT}`);
  if (status === 404) throw new Error("this process does not serve it (HTTP status 404)");
  if (status !== 200 || !Array.isArray(body.events)) {
    throw new Error(`${body.message ?? "unexpected response"} (HTTP status ${status})`);
  }
  if (!body.events.length) return [make("p", { class: "quiet" }, "No administrative actions are recorded.")];
  const more = make("p", { class: "quiet" }, "For older events, run ", make("code", {}, "meridian events"), ".");
  return [table(["When", "Who", "Action", "Process", "Outcome"], body.events.map(rowOf)), ...body.more ? [more] : []];
}
