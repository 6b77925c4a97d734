// Reads the change feed. A node's cursor works only in its region, so the client's cursor is "REGION:CURSOR".

import { Call } from "./calls.js";
import { BadRequestError } from "./errors.js";
import { nameFromJson } from "./names.js";
import { Found } from "./values.js";

/** @typedef {{ codec: any, merge: any, region?: string }} NamespaceOptions */
/** @typedef {{ status: number, body: any }} Answer */

const LONGEST_WAIT_SECONDS = 50;

// Values are decoded on access, so that one which the codec cannot read does not block the feed.
class Change {
  #decode;

  /**
   * @param {Record<string, any>} line
   * @param {NamespaceOptions} options
   */
  constructor(line, options) {
    const isCounter = line.type === "counter";
    this.#decode = () => new Found(isCounter ? {} : line, options);
    this.key = nameFromJson(line.key);
    this.type = line.type;
    this.field = nameFromJson(line.field);
    this.member = nameFromJson(line.member);
    this.deleted = line.deleted === true;
    this.whole = line.whole === true;
    this.tooLarge = line.too_large === true;
    this.count = isCounter ? line.value : line.count;
    this.score = typeof line.score === "string" ? Number(line.score.replace("inf", "Infinity")) : line.score;
    this.expiresIn = line.expires_in;
  }
  /** @returns {unknown[]} */
  get values() {
    return this.#decode().values;
  }
  /** @returns {unknown} */
  get value() {
    return this.#decode().value;
  }
}

// A page can take seconds to build. Each attempt gets the whole timeout after the wait, and there is time for two.
class FeedCall extends Call {
  #waitUntil;

  /**
   * @param {object} request
   * @param {number} timeoutMs
   * @param {number} waitMs
   */
  constructor(request, timeoutMs, waitMs) {
    super(request, timeoutMs);
    this.#waitUntil = performance.now() + waitMs;
    this.deadline = this.#waitUntil + 2 * timeoutMs;
  }

  /** @returns {object} */
  nextAttempt() {
    const wait = Math.max(0, Math.round((this.#waitUntil - performance.now()) / 1000));
    const timeoutMs = Math.min(this.timeLeft, Math.ceil(this.timeoutMs));
    return { ...this.request, query: { ...this.request.query, wait }, timeoutMs, waitMs: wait * 1000 };
  }

  /**
   * @param {Answer} answer
   * @returns {Answer}
   */
  receive(answer) {
    if (answer.status > 300) return answer;
    const { lines = [] } = answer.body;
    const { next, more } = lines.at(-1) ?? {};
    if (!next) return { status: 502, body: { message: "the page of changes ends without a cursor" } };
    const cursor = `${this.tried.at(-1).region.name}:${next}`;
    return { status: 200, body: { lines: lines.slice(0, -1), cursor, more } };
  }
}

/**
 * @param {{ make(request: object): Promise<any> }} calls
 * @param {string} path The namespace's path.
 * @param {NamespaceOptions} options
 * @param {{ after?: string, wait?: number, signal?: AbortSignal }} read
 * @returns {Promise<{ changes: Change[], cursor: string, more: boolean }>}
 */
export async function readChanges(calls, path, options, { after, wait = 0, signal, ...others }) {
  const [unknown] = Object.keys(others);
  if (unknown) throw new TypeError(`unknown option ${unknown}: there are after, wait, signal`);
  if (!Number.isInteger(wait) || wait < 0 || wait > LONGEST_WAIT_SECONDS) {
    throw new BadRequestError(`wait must be a whole number of seconds from 0 to ${LONGEST_WAIT_SECONDS}`);
  }
  const colon = after?.lastIndexOf(":") ?? -1;
  const position = after?.slice(colon + 1);
  if (position === "") throw new BadRequestError('after must be a cursor or "now"');
  const resumes = position !== undefined && position !== "now";
  const { lines, cursor, more } = await calls.make({
    method: "GET",
    path: `${path}/changes`,
    query: { after: position },
    region: colon < 0 ? undefined : after?.slice(0, colon),
    needsRegion: resumes,
    accepts404: false,
    hasLines: true,
    signal,
    // The first page never waits: a retry would mean a later "now", and skip the changes in between.
    /** @type {(request: object, timeoutMs: number) => FeedCall} */
    newCall: (request, timeoutMs) => new FeedCall(request, timeoutMs, resumes ? wait * 1000 : 0),
  });
  return { changes: lines.map((/** @type {object} */ line) => new Change(line, options)), cursor, more };
}
