// What the console says first, for each thing that can go wrong.

import assert from "node:assert/strict";
import { test } from "node:test";

import { duration } from "../../src/io/http/console/format.js";
import { judge } from "../../src/io/http/console/judge.js";
import { modelOf } from "../../src/io/http/console/model.js";
import { find, silence, wellSystem } from "./system.mjs";

const judged = (system, before) => judge(modelOf(system, before));

function lag(system, figures) {
  Object.assign(find(system, "us-east-gw-1").status.outbound[0], figures);
}

test("says nothing while all is well", () => {
  assert.deepEqual(judged(wellSystem()), []);
});

test("names the region that is behind, by how much, and a link that is down as the reason", () => {
  const system = wellSystem();
  lag(system, { behind_seconds: 12, behind_mutations: 1204, waiting_bytes: 3_400_000, alive: false });
  for (const region of ["us-east", "eu-west"]) {
    find(system, `${region}-gw-1`).status.links[0].connected = false;
    Object.assign(find(system, `${region}-gw-1`).status.lag[0], { unknown: true, seconds: 12 });
  }
  find(system, "eu-west-gw-1").status.outbound[0].behind_mutations = 0;
  find(system, "eu-west-gw-1").status.outbound[0].behind_seconds = 0;
  const findings = judged(system);
  assert.equal(findings.length, 1, "both directions of a cut are one thing");
  assert.equal(findings[0].what, "eu-west is 12 s behind us-east.");
  assert.match(findings[0].why, /^The link is down: us-east-gw-1 has no connection to eu-west-gw-1\. 1,204 writes are pending in us-east, 3\.4 MB\./);
  assert.equal(findings[0].runbook, "lag-grows");
});

test("says that more was written than a link carries, and what its cap is", () => {
  const before = wellSystem();
  const system = { ...wellSystem(), at: before.at + 2000 };
  Object.assign(find(system, "us-east-gw-1").status.links[0], { bytes_sent: 2_001_000, cap_mbit: 8 });
  lag(system, { behind_seconds: 30, behind_mutations: 9000, waiting_bytes: 40_000_000 });
  const [finding] = judged(system, before);
  assert.equal(finding.what, "eu-west is 30 s behind us-east.");
  assert.match(finding.why, /it sends 1\.0 MB\/s, its cap is 1\.0 MB\/s/);
  assert.equal(finding.level, "warn");
});

test("tells of a paused link once, and does not call it slow", () => {
  const system = wellSystem();
  lag(system, { paused: true, behind_seconds: 90, behind_mutations: 1204, waiting_bytes: 3_400_000 });
  find(system, "eu-west-gw-1").status.outbound[0].paused = true;
  const findings = judged(system);
  assert.deepEqual(findings.map(({ what }) => what), ["The link between eu-west and us-east is paused."]);
  assert.match(findings[0].why, /1,204 writes are pending in us-east/);
});

test("a region that is lost comes first, with what the others have of it", () => {
  const system = wellSystem();
  system.processes.filter(({ region }) => region === "eu-west").forEach(silence);
  Object.assign(find(system, "us-east-gw-1").status.lag[0], { unknown: true, seconds: 8 });
  silence(find(system, "us-east-2"));
  const findings = judged(system);
  assert.equal(findings[0].what, "eu-west is lost.");
  assert.match(findings[0].why, /us-east holds everything that eu-west had acknowledged until/);
  assert.equal(findings[1].what, "us-east-2 is not responding.");
  assert.equal(findings.length, 2);
});

test("a region whose gateways are heard is not lost, though nobody reaches it from here", () => {
  const system = wellSystem();
  system.processes.filter(({ region }) => region === "eu-west").forEach(silence);
  assert.equal(judged(system)[0].what, "eu-west is unreachable from here.");
});

test("a gateway that is silent is one thing, not one for each link", () => {
  const system = wellSystem();
  silence(find(system, "eu-west-gw-1"));
  Object.assign(find(system, "us-east-gw-1").status.lag[0], { unknown: true, seconds: 8 });
  lag(system, { behind_seconds: 7, behind_mutations: 1 });
  const findings = judged(system);
  assert.deepEqual(findings.map(({ what }) => what), ["eu-west is 7.0 s behind us-east."]);
  assert.match(findings[0].why, /eu-west-gw-1 is not responding \(nobody listens there\)\. .*1 write is pending in us-east/);
});

test("who holds up the logs of everybody is named once", () => {
  const system = wellSystem();
  for (const { status } of system.processes.filter(({ role }) => role === "node")) {
    status.stable_cut = { held_up_ms: 700_000, held_up_by: status.region === "us-east" ? "us-east-3" : "us-east" };
  }
  assert.deepEqual(judged(system).map(({ what }) => what), ["Garbage collection is blocked until us-east-3 catches up."]);
});

test("a lost quorum, a full disk, old hints and a certificate have their runbooks", () => {
  const cases = [
    [{ serves: false, why_not: "2 of 3 primaries are down" }, "Some keys cannot be read in us-east.", "a-node-is-down"],
    [{ disk_room: "low" }, "The disk of us-east-1 is nearly full.", "a-disk-is-full"],
    [{ disk_slow: true }, "The disk of us-east-1 has been slow.", "a-disk-hangs"],
    [{ disk_slow: true, disk_hung: true, problems: { disk: "it hangs" } }, "The disk of us-east-1 hangs.", "a-disk-hangs"],
    [{ problems: { "home jobs": "the home jobs does not answer" } }, "Commands fail in us-east.", undefined],
    [{ hints: { rows: 3, oldest_seconds: 1000, for: { "us-east-2": {} } } }, "us-east-1 has held undelivered hints for 16 min 40 s.", "hints-do-not-drain"],
    [{ keys: { end_ms: 1_700_000_000_000 + 3 * 86_400_000 } }, "A certificate of us-east-1 expires in 3 d.", "certificates-end"],
  ];
  for (const [status, what, runbook] of cases) {
    const system = wellSystem();
    Object.assign(find(system, "us-east-1").status, status);
    const [finding] = judged(system);
    assert.deepEqual([finding.what, finding.runbook], [what, runbook]);
  }
});

test("a clock is named only where delay cannot explain it", () => {
  const system = wellSystem();
  const clock = { limit_ms: 2000, nodes: { "us-east-1": { ahead_at_least_ms: -9000, ahead_at_most_ms: 1 } }, regions: { "eu-west": {} } };
  find(system, "us-east-gw-1").status.clock = clock;
  assert.deepEqual(judged(system), []);
  clock.nodes["us-east-1"].ahead_at_most_ms = -8000;
  clock.regions["eu-west"].ahead_at_least_ms = 3_600_000;
  assert.deepEqual(judged(system).map(({ what }) => what), [
    "The clock of us-east-1 is at least 8.0 s behind that of us-east-gw-1.", "The clock of eu-west is at least 1 h ahead of that of us-east."]);
});

test("a link without a way is a problem while its last heartbeats still count", () => {
  const system = wellSystem();
  find(system, "us-east-gw-1").status.links[0].connected = false;
  const [finding] = judged(system);
  assert.equal(finding.level, "bad");
  assert.match(finding.why, /^The link is down: us-east-gw-1 has no connection to eu-west-gw-1/);
});

test("what only a lost region had is not said to be elsewhere", () => {
  const system = wellSystem();
  system.namespaces.push({ name: "jobs", copies: { "eu-west": 3 }, is_in_home: true });
  system.processes.filter(({ region }) => region === "eu-west").forEach(silence);
  find(system, "us-east-gw-1").status.lag[0].unknown = true;
  assert.match(judged(system)[0].why, /No other region has namespace jobs\. us-east holds everything .* of shared data until/);
});

test("a backlog that a gateway cannot count in full is a lower bound", () => {
  const system = wellSystem();
  lag(system, { behind_seconds: 12, behind_mutations: 7, knows_extent: false });
  assert.match(judged(system)[0].why, /At least 7 writes are pending/);
});

test("a region that has learned that it is cut off says so", () => {
  const system = wellSystem();
  find(system, "us-east-1").status.why_cut_off = "others serve without it";
  assert.deepEqual(judged(system).map(({ what }) => what), ["us-east is cut off from the others."]);
});

test("durations are short at any length", () => {
  assert.deepEqual([0, 0.25, 1.25, 59, 61, 3600, 90_000].map(duration), ["0 ms", "250 ms", "1.3 s", "59 s", "1 min 1 s", "1 h", "1 d 1 h"]);
});

test("names a node that has salvaged a damaged disk", () => {
  const system = wellSystem();
  find(system, "us-east-1").status.damaged_stores = 1;
  assert.deepEqual(judged(system).map(({ what, runbook }) => [what, runbook]),
    [["us-east-1 found damaged files on its disk.", "a-disk-is-damaged"]]);
});

test("tells of a cut link once, although a third region carries everything", () => {
  const system = wellSystem();
  for (const name of ["us-east-gw-1", "eu-west-gw-1"]) find(system, name).status.outbound[0].via = "ap-south";
  assert.deepEqual(judged(system).map(({ what }) => what), ["eu-west and us-east reach each other only through ap-south."]);
});

test("judges the backups of each placement, once there are any", () => {
  const system = wellSystem();
  const [east, west] = ["us-east-1", "eu-west-1"].map((name) => find(system, name).status);
  const said = () => judged(system).map(({ what }) => what);
  east.backups = { all: { exists: false } };
  west.backups = { all: { exists: false }, europe: { exists: false } };
  assert.deepEqual(said(), []);
  east.backups.all = { exists: true, age_seconds: 60 };
  assert.deepEqual(said(), ["Placement europe has no backup."]);
  west.backups.all = west.backups.europe = { exists: true, age_seconds: 49 * 3600 };
  assert.deepEqual(said(), ["The last backup of placement europe is 2 d 1 h old."]);
});
