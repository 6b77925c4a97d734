// A counter, under a key or in a field of a map.

import { IncrementIds } from "./increment_ids.js";
import { removeAll } from "./pages.js";
import { checkWriteOptions } from "./write_options.js";

export class Counter {
  #ids = new IncrementIds();
  constructor(calls, path) {
    Object.assign(this, { calls, path });
  }

  // With an id it counts once, however often it is sent. The new value, if it could be read.
  async add(by = 1, options = {}) {
    checkWriteOptions("counter.add", options);
    const { id, exactlyOnce = true } = options;
    const body = exactlyOnce ? { by, id: await this.#ids.make(id) } : { by };
    const request = { method: "POST", path: this.path, body, isWrite: true, mayRepeat: exactlyOnce };
    try {
      return this.#read(await this.calls.make(request)).value;
    } catch (error) {
      // This clock may be wrong: the next id goes by the node's.
      if (error.message.includes("generation")) await this.value().catch(() => {});
      throw error;
    }
  }
  async value() {
    const told = this.#read(await this.calls.make({ method: "GET", path: this.path, mayRepeat: true }));
    // A field that was set to a number has its sum as its value, and a text hides its count.
    if (typeof told.value === "string") return told.count ?? (Number(told.value) || 0);
    return told.value ?? told.count ?? 0;
  }
  async clear(options) {
    checkWriteOptions("clear", options, { removes: true });
    return removeAll(this.calls, this.path);
  }
  #read(told) {
    this.#ids.observe(told);
    return told;
  }
}
