// A move of keys that is under way.

import { askAt } from "./ask.js";
import { make } from "./dom.js";
import { printable } from "./format.js";

/** @type {Record<string, string>} */
const STAGES = {
  copying: "The keys are being copied, and their old namespace serves them.",
  holding: "Commands on the keys wait, while the last changes are copied.",
  erasing: "The copies that no namespace serves are being erased.",
};

/**
 * Only the node that drives the move knows how far it is.
 * @param {{key_move?: {stage: string, pending: string[], region: string}, processes: {name: string, role: string, region: string, status?: object}[]}} model
 */
export async function keyMoveOf({ key_move: move, processes }) {
  if (!move) return [];
  const nodes = processes.filter(({ role, region, status }) => role === "node" && region === move.region && status);
  const pages = await Promise.all(nodes.map(({ name }) => askAt(name, "/topology")));
  const progress = pages.map(({ body }) => body.key_move?.progress).find(Boolean);
  return [
    make("ul", {}, move.pending.map((text) => make("li", {}, printable(text)))),
    make("p", {}, make("strong", {}, `${move.stage}:`), " ", STAGES[move.stage] ?? ""),
    make("p", {}, progress ? `${printable(progress)}.` : `No node of ${move.region} reports its progress yet.`),
  ];
}
