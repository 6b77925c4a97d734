// A namespace: its values, and the way to its counters, sets and maps.

import { nameFrom } from "./codecs.js";
import { Counter } from "./counter.js";
import { FieldMap } from "./map.js";
import { entriesOf } from "./pages.js";
import { MemberSet } from "./set.js";
import { encodeName, Values } from "./values.js";

export class Namespace extends Values {
  constructor(calls, name, options) {
    const path = `/ns/${encodeName(name)}`;
    super(calls, `${path}/kv/`, options);
    this.path = path;
  }
  counter(key) {
    return new Counter(this.calls, `${this.path}/counter/${encodeName(key)}`);
  }
  set(key) {
    return new MemberSet(this.calls, `${this.path}/set/${encodeName(key)}`);
  }
  map(key) {
    return new FieldMap(this.calls, `${this.path}/map/${encodeName(key)}`, this.options);
  }
  // Pairs of a key and its types, in no order that means anything.
  async *keys({ prefix } = {}) {
    for await (const { key, types } of entriesOf(this.calls, `${this.path}/keys`, "keys", { prefix })) {
      yield [nameFrom(key), types];
    }
  }
}
