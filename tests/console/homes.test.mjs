// What the console shows of homes with standbys.

import assert from "node:assert/strict";
import { test } from "node:test";

import { duration } from "../../src/io/http/console/format.js";
import { homeRow, homesOf } from "../../src/io/http/console/homes.js";
import { modelOf } from "../../src/io/http/console/model.js";
import { find, wellSystem } from "./system.mjs";

function systemWith({ home = {}, standby = {}, seen = {} } = {}) {
  const system = wellSystem();
  const log = { copy: "complete", generation: 1, round: 0, index: 90, discarded: 0 };
  const standbys = { "eu-west": { copy: "complete", heard: true, voter: true, behind_ms: 2000, ...seen } };
  find(system, "us-east-2").status.homes = { queues: { ...log, is_home: true, serves: true, standbys, ...home } };
  find(system, "eu-west-3").status.homes = { queues: { ...log, is_home: false, serves: false, why_not: "its home is us-east", ...standby } };
  return system;
}

const rowsOf = (system) => homesOf(modelOf(system)).map(homeRow);

test("a home has a row with its standbys", () => {
  assert.deepEqual(rowsOf(systemWith({ standby: { index: 91 } })), [["queues", "us-east", ["serves", "good"], "eu-west is 2.0 s behind"]]);
  assert.deepEqual(rowsOf(systemWith({ seen: { heard: false } }))[0][3], ["eu-west is not heard", "warn"]);
});

test("of two homes the later generation is shown", () => {
  assert.equal(rowsOf(systemWith({ home: { index: 500 }, standby: { is_home: true, serves: true, generation: 2 } }))[0][1], "eu-west");
});

test("durations are short at any length", () => {
  assert.deepEqual([0, 0.25, 1.25, 59, 61, 3600, 90_000].map(duration), ["0 ms", "250 ms", "1.3 s", "59 s", "1 min 1 s", "1 h", "1 d 1 h"]);
});
