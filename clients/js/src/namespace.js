// A namespace: its values, and the way to its counters, sets and maps.

import { Batches } from "./batch.js";
import { readChanges } from "./changes.js";
import { nameFrom } from "./codecs.js";
import { Counter } from "./counter.js";
import { BadRequestError } from "./errors.js";
import { FieldMap } from "./map.js";
import { encodeName } from "./names.js";
import { entriesOf } from "./pages.js";
import { MemberSet } from "./set.js";
import { Values } from "./values.js";
import { checkWriteOptions } from "./write_options.js";

const FOLLOW_WAIT_SECONDS = 20;

// Sends every request to one region.
function pinnedTo(region, calls) {
  return {
    async make(request) {
      if ((request.region ?? region) === region) return calls.make({ ...request, region });
      throw new BadRequestError(`the cursor belongs to ${request.region}, but the namespace is pinned to ${region}`);
    },
  };
}

export class Namespace extends Values {
  #batches;
  constructor(calls, name, options) {
    const path = `/ns/${encodeName(name)}`;
    super(options.region === undefined ? calls : pinnedTo(options.region, calls), `${path}/kv/`, options);
    this.path = path;
    this.#batches = new Batches(this.calls, path, options);
  }
  async batch(operations, options = {}) {
    checkWriteOptions("batch", options);
    return this.#batches.run(Array.from(operations, (operation) => ({ ...operation })), options.consistency);
  }
  changes(options = {}) {
    return readChanges(this.calls, this.path, this.options, options);
  }
  async *follow({ after, wait = FOLLOW_WAIT_SECONDS, ...others } = {}) {
    if (wait === 0) throw new BadRequestError("follow must wait at least one second");
    for (;;) {
      const page = await this.changes({ ...others, after, wait });
      after = page.cursor;
      yield page;
    }
  }
  counter(key) {
    return new Counter(this.calls, `${this.path}/counter/${encodeName(key)}`);
  }
  set(key) {
    return new MemberSet(this.calls, `${this.path}/set/${encodeName(key)}`);
  }
  map(key) {
    return new FieldMap(this.calls, `${this.path}/map/${encodeName(key)}`, this.options);
  }
  // Pairs of a key and its types, in no order that means anything.
  async *keys({ prefix } = {}) {
    for await (const { key, types } of entriesOf(this.calls, `${this.path}/keys`, "keys", { prefix })) {
      yield [nameFrom(key), types];
    }
  }
}
