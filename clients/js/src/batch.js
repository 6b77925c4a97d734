// Encodes the operations of a batch and decodes their results.

import { BatchCall, OperationState } from "./batch_call.js";
import { combineIncrements } from "./batch_increments.js";
import { toBody } from "./codecs.js";
import { BadRequestError } from "./errors.js";
import { IncrementIds } from "./increment_ids.js";
import { encodeName, nameToJson } from "./names.js";
import { finishRemoval } from "./pages.js";
import { Found } from "./values.js";

const READS = ["get", "contains", "count"];
const MEMBERS = ["op", "key", "field", "member", "value", "context", "expiresIn", "by", "id", "exactlyOnce"];

export class Batches {
  #ids = new IncrementIds();

  /**
   * @param {{ make(request: object): Promise<any> }} calls
   * @param {string} path The namespace's path.
   * @param {{ codec: any, merge: any, policy?: string }} options
   */
  constructor(calls, path, options) {
    this.calls = calls;
    this.path = path;
    this.options = options;
  }

  /**
   * Throws only if no operation can have taken effect.
   * @param {Record<string, any>[]} operations
   * @param {string} [consistency]
   * @returns {Promise<object[]>}
   */
  async run(operations, consistency) {
    const states = combineIncrements(await Promise.all(operations.map((operation) => this.#encode(operation))));
    if (states.length === 0) return [];
    const query = { Consistency: consistency };
    try {
      await this.calls.make({
        method: "POST",
        path: `${this.path}/batch`,
        query,
        isWrite: states.some((state) => state.isWrite),
        invalidates: `${this.path}/`,
        accepts404: false,
        /** @type {(request: object, timeoutMs: number) => BatchCall} */
        newCall: (request, timeoutMs) => new BatchCall(request, timeoutMs, [...new Set(states)]),
      });
    } catch (error) {
      if (states.every((state) => state.isPending && !state.isUnsure)) throw error;
    }
    const outcomes = [];
    for (const [i, state] of states.entries()) {
      try {
        outcomes.push({ ok: true, result: await this.#resultOf(operations[i], state, query) });
      } catch (error) {
        outcomes.push({ ok: false, error });
      }
    }
    return outcomes;
  }

  /**
   * The node checks that the members suit the operation.
   * @param {Record<string, any>} operation
   * @returns {Promise<OperationState>}
   */
  async #encode(operation) {
    const unknown = Object.keys(operation).find((name) => !MEMBERS.includes(name));
    if (unknown) throw new BadRequestError(`a batch operation takes no ${unknown}`);
    const { expiresIn, exactlyOnce = true, ...body } = operation;
    const { op } = body;
    body.expires_in = expiresIn;
    for (const name of ["key", "field", "member"]) if (name in body) body[name] = nameToJson(body[name]);
    if (op === "put") Object.assign(body, toBody(this.options.codec.encode(body.value)));
    if (op === "increment") body.id = exactlyOnce ? await this.#ids.make(body.id) : undefined;
    /** @type {Record<string, boolean>} */
    const mayRepeat = {
      put: this.options.policy === "siblings",
      delete: Boolean(body.context),
      remove: false,
      increment: Boolean(exactlyOnce),
    };
    return new OperationState(body, !READS.includes(op), mayRepeat[op] ?? true);
  }

  /**
   * Returns or throws what the single call would.
   * @param {Record<string, any>} operation
   * @param {OperationState} state
   * @param {object} query
   * @returns {Promise<unknown>}
   */
  async #resultOf({ op, key, field }, { response, error }, query) {
    if (response) this.#ids.observe(response);
    if (error) throw error;
    if (op === "get") return new Found(response, this.options);
    if (op === "put") return response.context;
    if (op === "contains") return response.status !== 404;
    if (op === "count") return response.value ?? 0;
    if (op === "delete" && response.next) {
      await finishRemoval(this.calls, `${this.path}/map/${encodeName(key)}/${encodeName(field)}`, query, response.next);
    }
    return response.value;
  }
}
