// Answers to gets that named a `maxAgeMs`. Pure: whoever uses it says what time it is.

const KEPT_MOST = 1000;

export class KeptAnswers {
  #byPath = new Map(); // in the order of their age

  find(path, maxAgeMs, now) {
    const { answer, askedAt } = this.#byPath.get(path) ?? {};
    if (answer === undefined) return undefined;
    const leftMs = ((answer.body.expires_in ?? Infinity) - 1) * 1000; // it is rounded up
    return now - askedAt < Math.min(maxAgeMs, leftMs) ? answer : undefined;
  }

  // Before the request is sent; its answer goes into `answer` of what this returns.
  reserve(path, now) {
    this.#byPath.delete(path);
    if (this.#byPath.size >= KEPT_MOST) this.#byPath.delete(this.#byPath.keys().next().value);
    return this.#byPath.set(path, { askedAt: now }).get(path);
  }

  // After a write: also the fields of a map, and answers that are still on their way.
  forget(path) {
    for (const kept of this.#byPath.keys()) if (kept.startsWith(path)) this.#byPath.delete(kept);
  }
}
