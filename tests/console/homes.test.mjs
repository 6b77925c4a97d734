// What the console shows and says of homes with standbys.

import assert from "node:assert/strict";
import { test } from "node:test";

import { homeRow, homesOf } from "../../src/io/http/console/homes.js";
import { judge } from "../../src/io/http/console/judge.js";
import { modelOf } from "../../src/io/http/console/model.js";
import { find, silence, wellSystem } from "./system.mjs";

function systemWith({ home = {}, standby = {}, seen = {} } = {}) {
  const system = wellSystem();
  const log = { copy: "complete", generation: 1, round: 0, index: 90, discarded: 0 };
  const standbys = { "eu-west": { copy: "complete", heard: true, voter: true, behind_ms: 2000, ...seen } };
  find(system, "us-east-2").status.homes = { queues: { ...log, is_home: true, serves: true, standbys, ...home } };
  find(system, "eu-west-3").status.homes = { queues: { ...log, is_home: false, serves: false, why_not: "its home is us-east", ...standby } };
  return system;
}

const headlines = (system) => judge(modelOf(system)).map(({ what }) => what);

test("a home that is well has a row and no finding", () => {
  const system = systemWith({ standby: { index: 91 } });
  assert.deepEqual(headlines(system), []);
  assert.deepEqual(homesOf(modelOf(system)).map(homeRow), [["queues", "us-east", ["serves", "good"], "eu-west is 2.0 s behind"]]);
});

test("a home that nobody serves comes before the region that is lost", () => {
  const system = systemWith({ standby: { why_not: "eu-west hears no region that is its home" } });
  system.processes.filter(({ region }) => region === "us-east").forEach(silence);
  assert.equal(headlines(system)[0], "Home queues does not serve.");
  Object.assign(find(system, "eu-west-gw-1").status.lag[0], { unknown: true, seconds: 8 });
  const lost = judge(modelOf(system)).find(({ what }) => what === "us-east is lost.");
  assert.match(lost.why, /had acknowledged outside homes until/);
});

test("a standby that could not take over is named", () => {
  for (const [seen, trouble] of [[{ heard: false }, "is not heard"], [{ voter: false, copy: "copying" }, "is still copying"],
    [{ behind_ms: 30_000 }, "is 30 s behind"]]) {
    assert.deepEqual(headlines(systemWith({ seen })), [`The standby of home queues in eu-west ${trouble}.`]);
  }
});

test("of two homes the later generation is right, and discarded writes are noted", () => {
  const system = systemWith({ home: { index: 500, discarded: 2 }, standby: { is_home: true, serves: true, generation: 2 } });
  assert.deepEqual(headlines(system), ["us-east still acts as home queues.", "us-east has discarded 2 requests to home queues."]);
});
