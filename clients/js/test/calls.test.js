import assert from "node:assert/strict";
import { test } from "node:test";
import { Calls } from "../src/calls.js";
import { BadRequestError, MaybeError, OverloadedError, UnavailableError } from "../src/errors.js";
import { removeAll } from "../src/pages.js";
import { Regions } from "../src/regions.js";
import { NoAnswer } from "../src/transport.js";

const ADD = { method: "POST", path: "/counter/a", body: {}, isWrite: true, mayRepeat: true };

// Calls to one node, which does with each request what `send` says.
function callsTo(send, more = {}) {
  const regions = new Regions({ here: ["http://node"] }, 0);
  const survey = { refresh: async () => {} };
  return new Calls({ regions, survey, transport: { send }, timeoutMs: 150, maxInFlight: 10, ...more });
}

test("A write that was refused until the end has not happened", async () => {
  const calls = callsTo(async ({ url, timeoutMs }) => {
    if (timeoutMs < 5) throw new NoAnswer(url, "no time for an answer", true);
    return { status: 503, body: { error: "unavailable", message: "too few nodes are up" } };
  });
  await assert.rejects(calls.make(ADD), UnavailableError);
});

test("A write that was once left without an answer may have happened, whatever is said later", async () => {
  let tries = 0;
  const calls = callsTo(async ({ url }) => {
    if (++tries === 1) throw new NoAnswer(url, "the connection broke", true);
    return { status: 403, body: { error: "forbidden", message: "not yours" } };
  });
  await assert.rejects(calls.make(ADD), MaybeError);
});

test("A proxy's failure leaves a write in doubt, so an unrepeatable one is sent once", async () => {
  let tries = 0;
  const calls = callsTo(async () => {
    ++tries;
    return { status: 504, body: { message: "upstream timed out" } };
  });
  await assert.rejects(calls.make({ ...ADD, mayRepeat: false }), MaybeError);
  assert.equal(tries, 1);
});

test("A deletion that is refused after its first page is perhaps done", async () => {
  const refusal = { status: 503, body: { error: "unavailable", message: "starting; try again" } };
  const pages = [{ status: 200, body: { removed: 3, next: "x" } }];
  const calls = callsTo(async () => pages.pop() ?? refusal);
  await assert.rejects(removeAll(calls, "/set/a"), { name: "MaybeError", message: /starting$/ });
  await assert.rejects(removeAll(calls, "/set/a"), UnavailableError);
});

test("A token function that fails on a retry does not hide the first attempt", async () => {
  const tokens = ["good"];
  const token = () => tokens.pop() ?? assert.fail("no token");
  const calls = callsTo(({ url }) => Promise.reject(new NoAnswer(url, "the connection broke", true)), { token });
  await assert.rejects(calls.make(ADD), MaybeError);
});

test("More calls at a time than are allowed end at once", async () => {
  let answer;
  const calls = callsTo(() => new Promise((resolve) => (answer = resolve)), { maxInFlight: 1 });
  const first = calls.make(ADD);
  await assert.rejects(calls.make(ADD), OverloadedError);
  answer({ status: 200, body: { value: 1 } });
  assert.deepEqual(await first, { value: 1 });
});

const PUT = { method: "PUT", path: "/ns/patients/kv/a", body: {}, isWrite: true, mayRepeat: false };

// Three regions of one node, whose addresses are their names. Only `world.holder` has the namespace.
function placedCalls(world) {
  const send = async ({ url }) => {
    const [region] = url.split("/");
    world.asked.push(region);
    if (region === world.down) return { status: 503, body: { error: "unavailable", message: "down" } };
    if (region === world.holder || !url.includes("/patients/")) return { status: 200, body: {} };
    return { status: 400, body: { error: "bad_request", message: "not held", regions: [world.holder] } };
  };
  return callsTo(send, { regions: new Regions({ us: ["us"], eu: ["eu"], ap: ["ap"] }, 0), timeoutMs: 500 });
}

test("Calls go to the named region and stay there, and other namespaces do not", async () => {
  const world = { holder: "ap", asked: [] };
  const calls = placedCalls(world);
  for (const request of [PUT, PUT, { method: "GET", path: "/ns/default/kv/a" }]) await calls.make(request);
  assert.deepEqual(world.asked, ["us", "ap", "ap", "us"]);
});

test("A holder that the client does not know ends the call", async () => {
  const world = { holder: "sa", asked: [] };
  await assert.rejects(placedCalls(world).make(PUT), BadRequestError);
  assert.deepEqual(world.asked, ["us"]);
});

test("A holder that cannot serve is forgotten", async () => {
  const world = { holder: "ap", asked: [] };
  const calls = placedCalls(world);
  await calls.make(PUT);
  Object.assign(world, { down: "ap", holder: "eu" });
  await assert.rejects(calls.make(PUT), UnavailableError);
  await calls.make(PUT);
  assert.equal(world.asked.at(-1), "eu");
});

test("The advice to pin a namespace names no region", async () => {
  const regions = new Regions({ east: ["http://east"], west: ["http://west"] }, 0);
  await assert.rejects(callsTo(assert.fail, { regions }).make({ ...ADD, needsRegion: true }), /region: REGION/);
});
