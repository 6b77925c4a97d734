// Values, whether they are under a key or in a field of a map.

import { SiblingsError } from "./errors.js";
import { fromBody, toBody } from "./codecs.js";
import { conditionOf } from "./conditions.js";
import { encodeName } from "./names.js";
import { finishRemoval } from "./pages.js";
import { checkWriteOptions } from "./write_options.js";

export { encodeName };

// What a read has found.
export class Found {
  #merge;
  constructor(body, { codec, merge }) {
    this.#merge = merge;
    const versions = body.versions ?? (body.value === undefined ? [] : [body]);
    this.values = versions.map((version) => codec.decode(fromBody(version)));
    this.count = body.count;
    this.context = body.context;
    this.expiresIn = body.expires_in;
  }
  get value() {
    if (this.values.length < 2) return this.values[0];
    if (this.#merge) return this.#merge(this.values);
    throw new SiblingsError(`${this.values.length} values were written concurrently: look at "values", or give a merge`);
  }
}

export class Values {
  constructor(calls, root, options) {
    Object.assign(this, { calls, root, options });
  }
  #request(method, name, options, more) {
    const query = { Consistency: options.consistency };
    return { method, path: this.root + encodeName(name), query, ...more };
  }

  async get(name, options = {}) {
    const more = { mayRepeat: true, maxAgeMs: options.maxAgeMs };
    const body = await this.calls.make(this.#request("GET", name, options, more));
    return new Found(body, this.options);
  }

  // Repeated only where nothing can be overwritten by it: values that are there stay beside this one.
  async put(name, value, options = {}) {
    checkWriteOptions("put", options, { takesCondition: true, takesTtl: true });
    const { context, expiresIn } = options;
    const body = { ...toBody(this.options.codec.encode(value)), context, expires_in: expiresIn };
    const more = { body, isWrite: true, mayRepeat: this.options.policy === "siblings", ...conditionOf(options) };
    return (await this.calls.make(this.#request("PUT", name, options, more))).context;
  }

  // With a context it removes what that covers, however often. Without one whatever is there by then.
  async delete(name, options = {}) {
    checkWriteOptions("delete", options, { takesCondition: true, removes: true });
    const { context } = options;
    const more = { body: context && { context }, isWrite: true, mayRepeat: Boolean(context), ...conditionOf(options) };
    const request = this.#request("DELETE", name, options, more);
    const { next } = await this.calls.make(request);
    await finishRemoval(this.calls, request.path, request.query, next);
  }

  async update(name, change, options = {}) {
    checkWriteOptions("update", options, { takesTtl: true });
    const found = await this.get(name, options);
    const value = change(found.value);
    await this.put(name, value, { ...options, context: found.context });
    return value;
  }
}
