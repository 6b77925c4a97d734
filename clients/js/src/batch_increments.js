// An increment with an id adds a row to its counter and then reads all of them. Many in one batch would cost
// the nodes quadratic work, so those with automatic ids are summed, and the others are limited.

import { BadRequestError } from "./errors.js";

/** @typedef {import("./batch_call.js").OperationState} OperationState */

const IDS_PER_COUNTER_MAX = 100;

/**
 * Returns a state for each operation. Increments that were summed share one.
 * @param {OperationState[]} states
 * @returns {OperationState[]}
 */
export function combineIncrements(states) {
  const sums = new Map();
  const counts = new Map();
  return states.map((state) => {
    const { id, by = 1, ...target } = state.body;
    if (target.op !== "increment" || id === undefined) return state;
    const counter = JSON.stringify(Object.keys(target).sort().map((name) => [name, target[name]]));
    if (!id.startsWith("0.") && Number.isSafeInteger(by)) {
      const sum = sums.get(counter);
      if (sum && Number.isSafeInteger(sum.body.by + by)) {
        sum.body.by += by;
        return sum;
      }
      state.body.by = by;
      sums.set(counter, state);
    }
    counts.set(counter, (counts.get(counter) ?? 0) + 1);
    if (counts.get(counter) <= IDS_PER_COUNTER_MAX) return state;
    throw new BadRequestError(`a batch takes at most ${IDS_PER_COUNTER_MAX} ids per counter`);
  });
}
