// Asks the regions how far they are and whether clients should come. It asks only while calls are made:
// a client at rest costs nobody anything.

import { within } from "./pause.js";

const ASK_EVERY_MS = 5000;
const GOOD_FOR_MS = 30_000; // what is older is waited for
const PATIENCE_MS = 1000;
const WAIT_FOR_OTHERS_MS = 100; // after the first region has answered

export class Survey {
  #askedAt = -Infinity;
  #round;
  #answeredAt = -Infinity;
  constructor(regions, transport) {
    this.regions = regions;
    this.transport = transport;
  }

  // Begins a round if it is time for one. Waits for it only where nothing is known, and not too long.
  async refresh(now, patienceMs) {
    if (now - this.#askedAt >= ASK_EVERY_MS) {
      this.#askedAt = now;
      this.#round = this.#askAll();
    }
    if (now - this.#answeredAt >= GOOD_FOR_MS) await within(this.#round, patienceMs);
  }

  // Ends soon after the first region has said yes, or when none has.
  async #askAll() {
    const asked = this.regions.all.map((region) => this.#askRegion(region));
    const all = Promise.allSettled(asked);
    await Promise.any(asked).catch(() => {});
    await within(all, WAIT_FOR_OTHERS_MS);
  }

  // Until one of its nodes says yes. Then those that were silent are asked, for they may be back.
  async #askRegion(region) {
    const silent = region.nodes.filter((node) => node.isSuspect);
    const others = region.nodes.filter((node) => !node.isSuspect).sort(() => Math.random() - 0.5);
    const isReady = await this.#askUntilYes([...others, ...silent]);
    region.hear(isReady, performance.now());
    if (!isReady) throw new Error(`${region.name} is not ready`);
    this.#answeredAt = performance.now();
    for (const node of silent) if (node.isSuspect) void this.#askNode(node);
  }

  async #askUntilYes(nodes) {
    for (const node of nodes) if (await this.#askNode(node)) return true;
    return false;
  }

  async #askNode(node) {
    const isFirst = node.region.distance === Infinity;
    const begun = performance.now();
    const request = { method: "GET", url: `${node.address}/ready/region`, headers: {}, timeoutMs: PATIENCE_MS };
    try {
      const { status } = await this.transport.send(request);
      node.region.measure(performance.now() - begun);
      node.isSuspect = false;
      return isFirst ? this.#askNode(node) : status === 200; // the first time includes connecting
    } catch {
      node.fail();
      return false;
    }
  }
}
