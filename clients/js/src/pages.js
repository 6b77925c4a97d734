// Lists, which come in pages.

import { perhapsDone } from "./errors.js";

// What is in `list` of each page, one after the other.
export async function* entriesOf(calls, path, list, query = {}) {
  let after;
  do {
    const request = { method: "GET", path, query: { ...query, after }, mayRepeat: true };
    const page = await calls.make(request);
    yield* page[list];
    after = page.next;
  } while (after !== undefined);
}

// How many were removed. The first page removes whatever is there, so it is not repeated; later ones spare
// what was added since.
export async function removeAll(calls, path) {
  let removed = 0;
  let after;
  do {
    const request = { method: "DELETE", path, query: { after }, isWrite: true, mayRepeat: after !== undefined };
    const page = await calls.make(request).catch((error) => {
      throw removed > 0 ? perhapsDone(error) : error;
    });
    removed += page.removed;
    after = page.next;
  } while (after !== undefined);
  return removed;
}

// Deleting a field takes several pages if its counter has many rows. `after` is the first page's `next`.
export async function finishRemoval(calls, path, query, after) {
  try {
    while (after !== undefined) {
      const request = { method: "DELETE", path, query: { ...query, after }, isWrite: true, mayRepeat: true };
      after = (await calls.make(request)).next;
    }
  } catch (error) {
    throw perhapsDone(error);
  }
}
