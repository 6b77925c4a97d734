import assert from "node:assert/strict";
import { test } from "node:test";
import { BadRequestError } from "../src/errors.js";
import { Regions } from "../src/regions.js";
import { encodeName } from "../src/values.js";

const RETURN_AFTER_MS = 10_000;

// Two regions of three nodes; `far` is 80 ms away, `near` as said.
function twoRegions(nearMs) {
  const regions = new Regions({ far: ["f1", "f2", "f3"], near: ["n1", "n2", "n3"] }, RETURN_AFTER_MS);
  const [far, near] = regions.all;
  far.measure(80);
  near.measure(nearMs);
  return { regions, far, near };
}
const namesOf = (regions, now) => regions.order(now).map((region) => region.name);

test("The nearest region comes first, but only if it is clearly nearer", () => {
  assert.deepEqual(namesOf(twoRegions(1).regions, 0), ["near", "far"]);
  assert.deepEqual(namesOf(twoRegions(75).regions, 0), ["far", "near"]);
});

test("One slow answer sends nobody away", () => {
  const { regions, near } = twoRegions(1);
  near.measure(500);
  assert.deepEqual(namesOf(regions, 0), ["near", "far"]);
});

test("A region is left when it is not ready, and entered again when it has been for a while", () => {
  const { regions, near } = twoRegions(1);
  near.hear(false, 1000);
  assert.deepEqual(namesOf(regions, 1000), ["far", "near"]);
  near.hear(true, 2000);
  assert.deepEqual(namesOf(regions, 2000 + RETURN_AFTER_MS - 1), ["far", "near"]);
  assert.deepEqual(namesOf(regions, 2000 + RETURN_AFTER_MS), ["near", "far"]);
});

test("A region none of whose nodes answers is not ready", () => {
  const { regions, near } = twoRegions(1);
  near.nodes.slice(1).forEach((node) => node.fail());
  assert.deepEqual(namesOf(regions, 0), ["near", "far"]);
  near.nodes[0].fail();
  assert.deepEqual(namesOf(regions, 0), ["far", "near"]);
});

test("A call tries two nodes of a region, then another region, and no node twice before all others", () => {
  const { regions, near } = twoRegions(1);
  near.nodes[1].fail();
  const tried = [];
  for (let time = 0; time < 6; ++time) tried.push(regions.pick(tried, 0));
  assert.deepEqual(tried.map((node) => node.region.name), ["near", "near", "far", "far", "far", "near"]);
  assert.equal(new Set(tried).size, 6);
  assert.equal(tried[5], near.nodes[1]);
});

test("A name that URLs would swallow is refused", () => {
  assert.equal(encodeName("a/.."), "a%2F..");
  assert.throws(() => encodeName(".."), BadRequestError);
});
