// A counter, under a key or in a field of a map.

import { removeAll } from "./pages.js";

// Not crypto.randomUUID: browsers have that for pages of HTTPS only.
function newId() {
  const digits = Array.from(crypto.getRandomValues(new Uint8Array(16)), (byte) => byte.toString(16).padStart(2, "0"));
  return digits.join("");
}

export class Counter {
  #generation = 0; // of its ids, as the last answer had it
  constructor(calls, path) {
    Object.assign(this, { calls, path });
  }

  // With an id it counts once, however often it is sent. The new value, if it could be read.
  async add(by = 1, { id = newId(), exactlyOnce = true } = {}) {
    const body = exactlyOnce ? { by, id: `${this.#generation}.${id}` } : { by };
    const request = { method: "POST", path: this.path, body, isWrite: true, mayRepeat: exactlyOnce };
    return this.#read(await this.calls.make(request)).value;
  }
  async value() {
    const told = this.#read(await this.calls.make({ method: "GET", path: this.path, mayRepeat: true }));
    return told.value ?? told.count ?? 0;
  }
  clear() {
    return removeAll(this.calls, this.path);
  }
  #read(told) {
    this.#generation = told.generation ?? this.#generation;
    return told;
  }
}
