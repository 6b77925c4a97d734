// A set of names.

import { nameFrom } from "./codecs.js";
import { encodeName } from "./names.js";
import { entriesOf, removeAll } from "./pages.js";
import { checkWriteOptions } from "./write_options.js";

export class MemberSet {
  constructor(calls, path) {
    Object.assign(this, { calls, path });
  }
  #ask(method, member, more) {
    return this.calls.make({ method, path: `${this.path}/${encodeName(member)}`, ...more });
  }

  // May be repeated: an add beside a removal wins.
  async add(member, options = {}) {
    checkWriteOptions("set.add", options, { takesTtl: true });
    const { expiresIn } = options;
    const body = expiresIn === undefined ? undefined : { expires_in: expiresIn };
    await this.#ask("PUT", member, { body, isWrite: true, mayRepeat: true });
  }
  // Removes what is there when it is done, so a second one could remove what was added in between.
  async remove(member, options) {
    checkWriteOptions("set.remove", options, { removes: true });
    await this.#ask("DELETE", member, { isWrite: true, mayRepeat: false });
  }
  async has(member) {
    return (await this.#ask("GET", member, { mayRepeat: true })).error === undefined;
  }
  async *members(range) {
    for await (const member of entriesOf(this.calls, this.path, "members", range)) yield nameFrom(member);
  }
  async clear(options) {
    checkWriteOptions("clear", options, { removes: true });
    return removeAll(this.calls, this.path);
  }
}
