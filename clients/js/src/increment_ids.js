// The ids that make increments idempotent. They are dated by the nodes' clock, once a response has shown it.

/** @type {() => number} */
const seconds = () => Math.floor(Date.now() / 1000);

/**
 * Browsers have crypto.randomUUID only on HTTPS pages, and Node 18 has no global `crypto`.
 * @returns {Promise<string>}
 */
async function randomName() {
  const source = globalThis.crypto ?? (await import("./node_transport.js")).webcrypto;
  return Array.from(source.getRandomValues(new Uint8Array(16)), (byte) => byte.toString(16).padStart(2, "0")).join("");
}

export class IncrementIds {
  #secondsBehind = 0;

  /**
   * The caller's own id may be repeated at any time, so it gets generation 0, which never expires.
   * @param {string} [id]
   * @returns {Promise<string>}
   */
  async make(id) {
    return id === undefined ? `${seconds() + this.#secondsBehind}.${await randomName()}` : `0.${id}`;
  }

  /** @param {{ generation?: number }} body */
  observe(body) {
    if (body.generation) this.#secondsBehind = body.generation - seconds();
  }
}
