// Retries a batch operation by operation. Each attempt carries only the operations that a single call would
// also send again, so nothing that succeeded is repeated, and each operation remembers its own unknown outcome.

import { Call } from "./calls.js";
import { errorOf, isPerhapsDone, perhapsDone } from "./errors.js";

/** @typedef {{ status: number, body: any }} Answer */

export class OperationState {
  isPending = true;
  isUnsure = false;
  /** @type {any} The node's latest result. */
  response;
  /** @type {Error | undefined} */
  #failure;

  /**
   * @param {Record<string, any>} body
   * @param {boolean} isWrite
   * @param {boolean} mayRepeat
   */
  constructor(body, isWrite, mayRepeat) {
    this.body = body;
    this.isWrite = isWrite;
    this.mayRepeat = mayRepeat;
  }

  /**
   * @param {Error} error
   * @param {boolean} isUnsure
   */
  fail(error, isUnsure) {
    this.#failure = error;
    this.isUnsure ||= isUnsure && this.isWrite;
    if (this.isUnsure && !this.mayRepeat) this.isPending = false;
  }

  /** @param {Answer} answer */
  receive(answer) {
    this.response = answer.body;
    this.#failure = undefined;
    this.isPending = answer.status >= 500 || answer.body.regions !== undefined;
    if (answer.status > 300 && answer.status !== 404) this.fail(errorOf(answer), isPerhapsDone(answer));
  }

  /** @returns {Error | undefined} */
  get error() {
    return this.#failure && this.isUnsure ? perhapsDone(this.#failure) : this.#failure;
  }
}

export class BatchCall extends Call {
  #pending;
  #hasResults = false; // Whether the current attempt got a result for each operation.

  /**
   * @param {object} request
   * @param {number} timeoutMs
   * @param {OperationState[]} operations
   */
  constructor(request, timeoutMs, operations) {
    super(request, timeoutMs);
    this.#pending = operations;
  }

  /** @returns {object} */
  nextAttempt() {
    this.#hasResults = false;
    const mayRepeat = this.#pending.every((operation) => operation.mayRepeat);
    const timeoutMs = Math.min(this.timeLeft, mayRepeat ? Math.ceil(this.timeoutMs / 2) : Infinity);
    return { ...this.request, body: { operations: this.#pending.map(({ body }) => body) }, timeoutMs };
  }

  /**
   * While operations are pending, the first one's failure stands for the attempt.
   * @param {Answer} answer
   * @returns {Answer}
   */
  receive(answer) {
    if (answer.status > 300) return answer;
    const results = answer.body?.results;
    if (results?.length !== this.#pending.length) {
      return { status: 502, body: { message: "the response lacks a result for each operation" } };
    }
    this.#hasResults = true;
    this.#pending.forEach((operation, i) => operation.receive({ status: results[i].status, body: results[i] }));
    const failed = this.#pending.find((operation) => operation.isPending)?.response;
    return failed ? { status: failed.status, body: failed } : answer;
  }

  /**
   * @param {Error} error
   * @param {boolean} isUnsure
   */
  fail(error, isUnsure) {
    super.fail(error, false);
    if (!this.#hasResults) for (const operation of this.#pending) operation.fail(error, isUnsure);
    this.#pending = this.#pending.filter((operation) => operation.isPending);
  }

  /** @returns {boolean} */
  get isOver() {
    return super.isOver || this.#pending.length === 0;
  }
}
