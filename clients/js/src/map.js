// A map, whose fields are values or counters.

import { nameFrom } from "./codecs.js";
import { Counter } from "./counter.js";
import { encodeName } from "./names.js";
import { entriesOf, removeAll } from "./pages.js";
import { Found, Values } from "./values.js";
import { checkWriteOptions } from "./write_options.js";

export class FieldMap extends Values {
  constructor(calls, path, options) {
    super(calls, `${path}/`, options);
    this.path = path;
  }
  counter(field) {
    return new Counter(this.calls, this.root + encodeName(field));
  }
  // Pairs of a name and what is there.
  async *fields(range) {
    for await (const told of entriesOf(this.calls, this.path, "fields", range)) {
      yield [nameFrom(told.field), new Found(told, this.options)];
    }
  }
  async clear(options) {
    checkWriteOptions("clear", options, { removes: true });
    return removeAll(this.calls, this.path);
  }
}
