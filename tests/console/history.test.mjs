// How the console collects and merges the processes' histories.

import assert from "node:assert/strict";
import { test } from "node:test";

import { Histories } from "../../src/io/http/console/history.js";
import { modelOf } from "../../src/io/http/console/model.js";
import { seriesOf } from "../../src/io/http/console/series.js";
import { historyPage, wellSystem } from "./system.mjs";

const END = 1_700_000_000_000;
const { regions } = modelOf(wellSystem(["a", "b", "c"]));

// `processes` maps each name to a function from an interval's start to its figures.
async function collect(processes) {
  const system = { end: END, asked: [] };
  const histories = new Histories(async (path) => {
    const name = path.split("/")[1];
    if (name) system.asked.push(path);
    if (name && !processes[name]) return { status: 404, body: {} };
    return { status: 200, body: historyPage(path, system.end, processes[name] ?? (() => ({}))) };
  });
  system.refresh = () => histories.refresh(Object.keys(processes));
  system.points = (plot, scope) => seriesOf(histories, regions, scope)[plot][0].points;
  await system.refresh();
  return system;
}

test("takes the p99 from the merged histograms", async () => {
  for (const [slow, value] of [[10, 0.001], [11, 0.5]]) {
    const { points } = await collect({
      "a-1": () => ({ latency_us: { 200: 500, 1000: 490 } }), "a-2": () => ({ latency_us: { 500_000: slow } }), "a-3": () => ({}),
    });
    assert.deepEqual(points("p99").at(-1), { value, isPartial: false });
  }
});

test("an idle node has a rate of zero for 15 minutes, and no p99", async () => {
  const { points } = await collect({ "a-1": () => ({}) });
  assert.deepEqual(points("requests", "a"), Array(90).fill({ value: 0, isPartial: false }));
  assert.equal(points("p99", "a").at(-1).value, null);
});

test("a restart is a gap, and makes the region's sum partial", async () => {
  const busy = () => ({ requests: 100 });
  const processes = { "a-1": busy, "a-2": busy, "a-3": busy };
  const system = await collect(processes);
  processes["a-1"] = (start) => start > END && busy();
  system.end += 20_000;
  await system.refresh();
  assert.deepEqual(system.points("requests", "a").slice(-3).map(({ value }) => value), [10, null, 10]);
  assert.deepEqual(system.points("requests").slice(-3).map(Object.values), [[30, false], [20, true], [30, false]]);
});

test("a region's lag is the largest that any origin reports", async () => {
  const { points } = await collect({
    "b-gw-1": () => ({ lag_ms: { a: 100, c: 9000 } }), "c-gw-1": (start) => ({ lag_ms: start < END - 10_000 ? { a: 700 } : {} }),
  });
  assert.deepEqual(points("lag").slice(-2).map(Object.values), [[0.7, false], [0.1, true]]);
});

test("asks each process once an interval, for what is new", async () => {
  const system = await collect({ "a-1": () => ({}), older: undefined });
  await system.refresh();
  system.end += 10_000;
  await system.refresh();
  assert.deepEqual(system.asked, ["at/a-1/history?last=90", "at/older/history?last=90", "at/a-1/history?last=2", "at/older/history?last=90"]);
});
