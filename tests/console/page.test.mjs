// The page in Chromium against a mock server, for states that a small sandbox does not reach.

import assert from "node:assert/strict";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { extname } from "node:path";
import { test } from "node:test";

import { Browser } from "./browser.mjs";
import { fits } from "./layout.mjs";
import { find, historyPage, silence, wellSystem } from "./system.mjs";

const TYPES = { ".html": "text/html", ".js": "text/javascript", ".css": "text/css", ".svg": "image/svg+xml" };
const REGIONS = ["us-east", "eu-west", "ap-south", "south-america-east-sao-paulo", "af-south", "me-west", "eu-north", "us-west"];
const EVENT = {
  time_ms: 1_798_000_000_000, who: "admin", token: "9f2c41d07be3a65501ab", from: "127.0.0.1", process: "us-east-1",
  action: "topology apply", detail: "epoch 2", outcome: "done", message: "",
};

let mock;

function replyTo(url) {
  if (url === "/system") return [200, mock.system];
  if (url === "/events?limit=50") return mock.events;
  if (url.endsWith("/slow")) return mock.slow[url.split("/")[2]] ?? [404, {}];
  const lag_ms = Object.fromEntries(REGIONS.map((name) => [name, 250]));
  return [200, historyPage(url, 1_798_000_000_000, () => ({ requests: 41_000, errors: 5, latency_us: { 2048: 41_000 }, lag_ms }))];
}

const server = createServer(({ url }, response) => {
  if (!url.startsWith("/console")) {
    const [status, body] = replyTo(url);
    return response.writeHead(status).end(JSON.stringify(body));
  }
  if (url.startsWith("/console/runbooks/")) return response.end("# A runbook");
  const name = url.split("/")[2] ?? "index.html";
  const folder = name.startsWith("dygraph") ? "/usr/share/javascript/dygraphs" : "../../src/io/http/console";
  response.writeHead(200, { "Content-Type": TYPES[extname(name)] }).end(readFileSync(new URL(`${folder}/${name}`, import.meta.url)));
}).listen(0, "127.0.0.1");
await once(server, "listening");
const browser = await Browser.start();

async function open(system, events = [200, { events: [], more: false }]) {
  await browser.open("about:blank");
  mock = { system, events };
  await browser.open(`http://127.0.0.1:${server.address().port}/console`);
  await browser.until(`!!document.querySelector(".legend li") && !document.getElementById("events").innerText.includes("Loading")`);
  assert.deepEqual(browser.errors, []);
}

const texts = (selector) => browser.evaluate(
  `[...document.querySelectorAll("${selector}")].map(({ innerText }) => innerText.replace(/\\s+/g, " ").trim())`);

await test("lists the slowest commands of all nodes as text, and names the nodes that it lacks", async () => {
  const system = wellSystem();
  silence(find(system, "eu-west-2"));
  await open(system);
  const slow = (duration_us, command) =>
    ({ time_ms: EVENT.time_ms, duration_us, command, namespace: "cache", client: "10.0.0.7:50312", client_name: "web" });
  mock.slow = {
    "us-east-1": [200, { commands: [slow(12_000, '"GET" "<b>a</b>"'), slow(900, `"SET" "${"x".repeat(250)}...`)] }],
    "eu-west-1": [200, { commands: [slow(2_500_000, '"KEYS" "*"')] }],
    "eu-west-3": [403, {}],
  };
  await browser.evaluate(`document.getElementById("ask-slow").click()`);
  await browser.until(`!!document.querySelector("#slowest table")`);
  assert.deepEqual(await texts("#slowest tbody th"), ["2.5 s", "12 ms", "900 µs"]);
  assert.deepEqual((await texts("#slowest code")).slice(0, 2), ['"KEYS" "*"', '"GET" "<b>a</b>"']);
  assert.deepEqual(await texts("#slowest p"), ["Cannot read the slow log of eu-west-2 and eu-west-3 from here."]);
  await fits(browser, "slow");
});

await test("shows how busy the deciding thread of each node is, if the node tells", async () => {
  const system = wellSystem();
  find(system, "us-east-1").status.busy_percent = 93;
  find(system, "us-east-2").status.busy_percent = 4;
  await open(system);
  assert.deepEqual(await texts("#region-us-east tbody tr > :nth-child(4)"), ["93 %", "4 %", "–"]);
  assert.deepEqual(await texts("#region-us-east tbody .warn"), ["93 %"]);
  await fits(browser, "busy");
});

await test("plots regions, or the nodes of one", async () => {
  const system = wellSystem();
  silence(find(system, "eu-west-2"));
  await open(system);
  assert.deepEqual(await texts(".legend li:first-child"), ["us-east 12.3K", "us-east 1.5", "us-east 2.05 ms", "us-east 250 ms"]);
  assert.equal((await texts("#plot-requests li"))[1], "eu-west 8.2K (partial)");
  await browser.evaluate(`scope.value = "eu-west", scope.dispatchEvent(new Event("change"))`);
  assert.deepEqual(await texts("#plot-requests li"), ["eu-west-1 4.1K", "eu-west-2 no data", "eu-west-3 4.1K"]);
});

await test("shows homes only where there are any", async () => {
  const system = wellSystem();
  await open(system);
  assert.equal(await browser.evaluate("homes.hidden"), true);
  const standbys = { "eu-west": { copy: "copying", heard: true, voter: false, behind_ms: 0 } };
  find(system, "us-east-1").status.homes = { queues: { is_home: true, serves: true, standbys } };
  await open(system);
  assert.deepEqual(await texts("#homes tbody tr"), ["queues us-east serves eu-west is still copying"]);
  await fits(browser, "mock-homes");
});

await test("tells releases apart", async () => {
  const system = wellSystem(["us-east"]);
  Object.assign(find(system, "us-east-1").status, { version: "0.2.0", protocol: 3, format: { in_force: 2, newest: 3 } });
  find(system, "us-east-2").status.protocol = 2;
  silence(find(system, "us-east-3"));
  await open(system);
  assert.deepEqual((await texts("#releases tbody tr")).slice(0, 3),
    ["us-east-1 0.2.0 3 2 (supports 3)", "us-east-2 older 2 –", "us-east-3 unknown – –"]);
});

await test("keeps the order of rows, and shows no round trip for a dead link", async () => {
  const failures = {
    "not connected": ({ links }) => { links[0].connected = false; },
    "no response": ({ outbound }) => { outbound[0].alive = false; },
    "down, relayed by ap-south": ({ outbound }) => { outbound[0].via = "ap-south"; },
  };
  for (const [state, fail] of Object.entries(failures)) {
    const system = wellSystem();
    const { status } = find(system, "us-east-gw-1");
    status.outbound[0].behind_seconds = 30;
    fail(status);
    await open(system);
    const [first, second] = await texts("#lags tbody tr");
    assert.match(first, /^us-east eu-west .* 80 ms$/);
    assert.equal(second, `eu-west us-east 30 s 2 (200 B) ${state} –`);
  }
});

await test("shows a pause, and how far a joining region is", async () => {
  const system = wellSystem();
  const { status } = find(system, "us-east-gw-1");
  status.outbound[0].paused = true;
  status.region_state = { state: "joining", missing: 9, bytes: 3e6, bytes_per_second: 1e6, bytes_left: 8e6, left_ms: 12_000 };
  await open(system);
  assert.match((await texts("#lags tbody tr"))[1], / paused 80 ms$/);
  assert.match((await texts("body"))[0], /about 8\.0 MB and 12 s left\. It has received 3\.0 MB, now at 1\.0 MB\/s/);
});

await test("labels do not overlap when every link lags", async () => {
  for (const regions of [2, 3, 5, 8]) {
    const system = wellSystem(REGIONS.slice(0, regions));
    for (const link of system.processes.flatMap(({ status }) => status.outbound ?? [])) link.behind_seconds = 754;
    await open(system);
    await fits(browser, `mock-${regions}-regions`);
  }
});

await test("shows events as text", async () => {
  const odd = { ...EVENT, who: "<b>ops</b>\u202e\n", detail: "x".repeat(300), outcome: "refused", message: "<i>no</i>" };
  await open(wellSystem(), [200, { events: [EVENT, odd, { ...EVENT, who: "", token: "" }], more: true }]);
  const rows = await texts("#events tbody tr");
  assert.match(rows[0], /2026 admin token 9f2c41d07be3a65501ab topology apply epoch 2 us-east-1 from 127.0.0.1 done$/);
  assert.match(rows[1], /<b>ops<\/b>\\u202e\\u000a .* refused <i>no<\/i>$/);
  assert.match(rows[2], /– no token/);
  assert.deepEqual(await texts("#events p"), ["For older events, run meridian events."]);
  await fits(browser, "mock-events");
});

await test("never shows an unreadable audit log as an empty one", async () => {
  for (const [status, reason] of [[404, "this process does not serve it"], [503, "no quorum"]]) {
    await open(wellSystem(), [status, { message: "no quorum" }]);
    assert.deepEqual(await texts("#events"), [`Cannot read the audit log: ${reason} (HTTP status ${status})`]);
  }
});

await browser.stop();
server.close();
