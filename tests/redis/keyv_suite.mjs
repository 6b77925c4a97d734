// Keyv's own suite for stores, against @keyv/redis at a node. It is written for Vitest, which needs a later
// Node than Debian's: the little of it that the suite uses is here.
//
//     node keyv_suite.mjs 7131

import assert from "node:assert/strict";
import { isDeepStrictEqual } from "node:util";
import KeyvRedis from "@keyv/redis";
import suite from "@keyv/test-suite";
import Keyv from "keyv";

const MATCHERS = {
  toBe: Object.is,
  toEqual: isDeepStrictEqual,
  toBeDefined: (found) => found !== undefined,
  toBeUndefined: (found) => found === undefined,
  toBeNull: (found) => found === null,
  toBeTruthy: (found) => Boolean(found),
  toBeFalsy: (found) => !found,
};
function judges(found, holds) {
  const judge = (name) => (wanted) => assert.equal(MATCHERS[name](found, wanted), holds, `${name} of ${found}`);
  return Object.fromEntries(Object.keys(MATCHERS).map((name) => [name, judge(name)]));
}
const expect = (found) => ({ ...judges(found, true), not: judges(found, false) });

const [before, cases, after] = [[], [], []];
const test = { beforeEach: (run) => before.push(run), it: (...one) => cases.push(one), afterEach: (run) => after.push(run) };
suite(test, Keyv, () => new KeyvRedis(`redis://127.0.0.1:${process.argv[2]}`));
for (const [name, run] of cases) {
  console.log(name);
  for (const step of [...before, run, ...after]) await step({ expect });
}
console.log(`${cases.length} cases: well`);
process.exit(0);
