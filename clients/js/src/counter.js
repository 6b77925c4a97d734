// A counter, under a key or in a field of a map.

import { removeAll } from "./pages.js";

// Not crypto.randomUUID: browsers have that for pages of HTTPS only.
function newId() {
  const digits = Array.from(crypto.getRandomValues(new Uint8Array(16)), (byte) => byte.toString(16).padStart(2, "0"));
  return digits.join("");
}

const seconds = () => Math.floor(Date.now() / 1000);

export class Counter {
  #behind = 0; // seconds by which this clock is behind that of the last answer
  constructor(calls, path) {
    Object.assign(this, { calls, path });
  }

  // With an id it counts once, however often it is sent. The new value, if it could be read.
  async add(by = 1, { id, exactlyOnce = true } = {}) {
    // A name of the caller's may come again at any time, so it is of the generation that never ends.
    const whole = id === undefined ? `${seconds() + this.#behind}.${newId()}` : `0.${id}`;
    const body = exactlyOnce ? { by, id: whole } : { by };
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
    return told.value ?? told.count ?? 0;
  }
  clear() {
    return removeAll(this.calls, this.path);
  }
  #read(told) {
    if (told.generation) this.#behind = told.generation - seconds();
    return told;
  }
}
