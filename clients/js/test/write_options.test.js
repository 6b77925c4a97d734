import assert from "node:assert/strict";
import { test } from "node:test";
import { text } from "../src/codecs.js";
import { BadRequestError } from "../src/errors.js";
import { Namespace } from "../src/namespace.js";

/** @type {Record<string, (space: Namespace, options: object) => Promise<unknown>>} */
const WRITES = {
  put: (space, options) => space.put("k", "v", options),
  update: (space, options) => space.update("k", () => "v", options),
  delete: (space, options) => space.delete("k", options),
  batch: (space, options) => space.batch([{ op: "put", key: "k", value: "v" }], options),
  increment: (space, options) => space.counter("k").add(1, options),
  add: (space, options) => space.set("k").add("m", options),
  remove: (space, options) => space.set("k").remove("m", options),
  clearCounter: (space, options) => space.counter("k").clear(options),
  clearSet: (space, options) => space.set("k").clear(options),
  clearMap: (space, options) => space.map("k").clear(options),
};
const REMOVALS = ["delete", "remove", "clearCounter", "clearSet", "clearMap"];

/**
 * Asserts that only the named writes accept the options, and that the others send nothing.
 * @param {object} options
 * @param {string[]} accepting
 */
async function assertAcceptedBy(options, accepting) {
  for (const [name, write] of Object.entries(WRITES)) {
    let isSent = false;
    const make = async () => {
      isSent = true;
      return {};
    };
    const written = write(new Namespace({ make }, "default", { codec: text }), options);
    await (accepting.includes(name) ? written : assert.rejects(written, BadRequestError, name));
    assert.equal(isSent, accepting.includes(name), name);
  }
}

test("A condition that would be dropped is refused", async () => {
  for (const options of [{ ifAbsent: true }, { ifPresent: true }, { ifMatch: "c" }, { ifMatch: undefined }]) {
    await assertAcceptedBy(options, ["put", "delete"]);
  }
  for (const name of ["if_absent", "ifNoneMatch", "ifmatch"]) await assertAcceptedBy({ [name]: "*" }, []);
});

test("A TTL that would be dropped is refused", async () => {
  await assertAcceptedBy({ expiresIn: 5 }, ["put", "update", "add", ...REMOVALS]);
  for (const name of ["expires_in", "ttl", "TTL", "ttlMs", "expiresAt"]) await assertAcceptedBy({ [name]: 5 }, REMOVALS);
});

test("Harmless extra options are ignored", async () => {
  const options = { traceId: "7", iface: "eth0", maxAgeMs: 5, ifAbsent: false, ttl: null, expiresIn: undefined };
  await assertAcceptedBy(options, Object.keys(WRITES));
  await assertAcceptedBy({ expiresIn: 5, ttl: 5 }, ["put", "update", "add", ...REMOVALS]);
});
