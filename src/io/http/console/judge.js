// What is wrong, what it means and why, worst first: the same that wakes somebody by config/prometheus/alerts.yml,
// but at once, for who looks at the page is awake. Pure.
//
//     { level: "bad", what: "eu-west is 12 s behind us-east.", why: "...", runbook: "lag-grows", regions: [...] }

import { judgeClocks } from "./clocks.js";
import { bytes, clock, duration, list, plural, sentence, waits } from "./format.js";
import { homesOf, judgeHomes } from "./homes.js";

export const BEHIND = 3; // seconds; less is the way there, and load
const FAR_BEHIND = 60;
const STALE_HINTS = 900;
const STALE_AUDIT = 900;
const OLD_BACKUP = 30 * 3600;
const HELD_UP = 600_000;
const MONTH = 30 * 86_400_000;

const names = (things) => list(things.map(({ name }) => name));
const isSilent = (process) => process.silent !== undefined;

function waiting(link) {
  return link.mutations ? `${link.isPartial ? "At least " : ""}${waits(link.mutations)} in ${link.from}, ${bytes(link.bytes)}. ` : "";
}

// What is known of a region that does not speak to the others: up to when they have what it wrote, and what waits
// for it.
function remains(region, model) {
  const [held] = model.links.filter(({ from, completeUntil }) => from === region.name && completeUntil)
    .sort((a, b) => b.completeUntil - a.completeUntil);
  const late = lateFor(region, model);
  const own = model.namespaces.filter(({ copies }) => Object.keys(copies).join() === region.name);
  const some = own.length > 3 ? [...own.slice(0, 3), { name: `${own.length - 3} more` }] : own;
  const scope = `${own.length ? " of shared data" : ""}${homesOf(model).length ? " outside homes" : ""}`;
  return (own.length ? `No other region has ${own.length === 1 ? "namespace" : "namespaces"} ${names(some)}. ` : "")
    + (held ? `${held.to} holds everything that ${region.name} had acknowledged${scope} until ${clock(held.completeUntil)}. `
    + (held.isHeard ? "" : "Nobody has counted its later writes. ") : "")
    + (late ? waiting(late) : "");
}

// The link by which the region is behind most; undefined: by none.
function lateFor(region, model) {
  return model.links.filter(({ to, mutations }) => to === region.name && mutations).sort((a, b) => b.behind - a.behind)[0];
}

function judgeSilence(region, model) {
  const silent = [...region.nodes, ...region.gateways];
  const hears = model.links.find((link) => link.from === region.name && link.isHeard);
  const late = lateFor(region, model);
  return {
    level: "bad",
    rank: 0,
    what: hears ? `${region.name} is unreachable from here.` : `${region.name} is lost.`,
    why: hears
      ? `${hears.to} receives heartbeats from its gateways, but ${model.asked} reaches none of its processes over HTTP: ${silent[0].silent}.`
      : `None of its ${silent.length} processes responds (${silent[0]?.silent}). `
        + (late ? `It is ${duration(late.behind)} behind ${late.from}. ` : "") + remains(region, model),
    runbook: "a-region-is-lost",
    regions: [region.name],
  };
}

const isCutOff = (region) => region.answers && region.gateways.length > 0 && region.gateways.every(isSilent);

// It serves its clients, and has no word with the others.
function judgeGateways(region, model) {
  const late = lateFor(region, model);
  return {
    level: "bad",
    rank: 1,
    what: late ? `${region.name} is ${duration(late.behind)} behind ${late.from}.` : `${region.name} is cut off from the others.`,
    why: `Replication has stopped: ${names(region.gateways)} ${region.gateways.length === 1 ? "is" : "are"} not responding `
      + `(${region.gateways[0].silent}). ${remains(region, model)}${region.name} serves its clients.`,
    runbook: "a-node-is-down",
    regions: [region.name],
  };
}

// Why one region does not get what another one has written.
function causeOf(link, to) {
  const broken = link.sockets.filter(({ connected }) => !connected);
  if (broken.length) {
    const { gateway, peer } = broken[0];
    return `The link is down: ${gateway} has no connection to ${peer}. `;
  }
  const idle = to.nodes.find(({ status }) => status?.serves === false);
  if (idle) return `${to.name} cannot store replicated writes: ${idle.status.why_not}. `;
  const state = to.gateways.find(({ status }) => !["ready", undefined].includes(status?.region_state?.state));
  if (state) return `${to.name} is ${state.status.region_state.state} and is catching up. `;
  if (!link.isHeard) return "The connection is open, but no data arrives. ";
  if (link.rate && link.bytes > link.rate) {
    const atCap = link.cap && link.rate > 0.8 * link.cap ? `, its cap is ${bytes(link.cap)}/s` : "";
    return `Writes exceed the link's throughput: it sends ${bytes(link.rate)}/s${atCap}. `;
  }
  return link.roundTrip > 1000
    ? `The link is slow: a round trip takes ${duration(link.roundTrip / 1000)}. `
    : "It is catching up. ";
}

// Both directions of a detour are one thing, and the region whose name comes first tells of it.
function judgeDetour(link) {
  return link.via && link.from < link.to ? [{
    level: "warn", rank: 2, what: `${link.from} and ${link.to} reach each other only through ${link.via}.`,
    why: "Their direct link is down. Writes are relayed, which adds lag.", runbook: "lag-grows", regions: [link.from, link.to],
  }] : [];
}

// Both directions of a pause give the same finding, which is shown once.
function judgePause(link, back) {
  const [one, other] = link.from < link.to ? [link, back] : [back, link];
  return [{
    level: "warn", rank: 2, what: `The link between ${one.from} and ${one.to} is paused.`,
    why: `${waiting(one)}${waiting(other)}Rows wait until a topology without the pause is applied.`,
    runbook: "lag-grows", regions: [one.from, one.to],
  }];
}

function judgeLink(link, model) {
  const [from, to] = [link.from, link.to].map((name) => model.regions.find((region) => region.name === name));
  if ([from, to].some((region) => !region.answers || isCutOff(region))) return []; // that tells of its links
  const back = model.links.find((other) => other.from === link.to && other.to === link.from);
  if (link.isPaused && link.isHeard) return judgePause(link, back);
  const isLate = link.behind >= BEHIND && (link.mutations > 0 || !link.isTold);
  // Heartbeats count as heard for some seconds after their way has gone.
  const hasNoWay = link.sockets.length > 0 && !link.isConnected && !link.via;
  if (!isLate && link.isHeard && !hasNoWay) return judgeDetour(link);
  // A cut has two directions: the one in which something waits tells of both.
  const isSame = !isLate && !back.isHeard && (back.mutations > 0 || back.from < link.from);
  if (isSame) return [];
  const why = causeOf(link, to);
  return [{
    level: !link.isHeard || hasNoWay || link.behind >= FAR_BEHIND ? "bad" : "warn",
    rank: isLate ? 1 : 2,
    weight: link.behind,
    what: isLate ? `${link.to} is ${duration(link.behind)} behind ${link.from}.` : `${link.to} gets no heartbeats from ${link.from}.`,
    why: why + (isLate ? waiting(link) : "There is no known backlog. ") + (link.isHeard ? "" : "Both serve their clients."),
    runbook: "lag-grows",
    regions: isLate ? [link.to] : [link.from, link.to],
  }];
}

// Each rule: what is wrong with one process, or nothing.
const PROCESS_RULES = [
  ({ name, silent, role }) => silent && {
    level: role === "gateway" ? "bad" : "warn",
    what: `${name} is not responding.`,
    why: `${sentence(silent)} ${role === "gateway" ? "It replicates nothing to other regions." : "Requests go to the remaining replicas."}`,
    runbook: "a-node-is-down",
  },
  ({ name, refused }) => refused && { level: "warn", what: `${name} does not report its status.`, why: refused },
  ({ name, status }) => status?.ready === false && {
    level: "warn", what: `${name} is running but not ready.`,
    why: status.role === "gateway" ? "It is waiting for a quorum of its nodes." : "It is waiting for its disk, or to join the ring.",
    runbook: "a-process-does-not-start",
  },
  ({ name, status }) => status?.disk_room && status.disk_room !== "plenty" && {
    level: "bad", what: `The disk of ${name} is nearly full.`, why: "It refuses new values.", runbook: "a-disk-is-full",
  },
  ({ name, status }) => status?.disk_slow && {
    level: status.disk_hung ? "bad" : "warn", what: `The disk of ${name} ${status.disk_hung ? "hangs" : "has been slow"}.`,
    why: "Healthier replicas take its requests.", runbook: "a-disk-hangs",
  },
  ({ name, status }) => status?.starved && {
    level: "warn", what: `${name} is short of CPU time.`, why: "Its own clients are served slowly.", runbook: "a-node-is-down",
  },
  ({ name, status }) => status?.damaged_stores > 0 && {
    level: "warn", what: `${name} found damaged files on its disk.`, why: "It has salvaged what could be read, and keeps the files.",
    runbook: "a-disk-is-damaged",
  },
  ({ name, status }) => status?.dangling_log_rows > 0 && status.role === "node" && {
    level: "bad", what: `The disk of ${name} has lost rows.`, why: `Its log refers to ${plural(status.dangling_log_rows, "missing row")}.`,
    runbook: "the-audit-found-something",
  },
  ({ name, status }) => status?.hints?.rows > 0 && status.hints.oldest_seconds > STALE_HINTS && {
    level: "warn", what: `${name} has held undelivered hints for ${duration(status.hints.oldest_seconds)}.`,
    why: `${plural(status.hints.rows, "hint")} for ${list(Object.keys(status.hints.for))}.`, runbook: "hints-do-not-drain",
  },
  ({ name, status }) => Object.keys(status?.audit?.findings ?? {}).length > 0 && {
    level: "note", what: `${name} has found inconsistent replicas since startup.`,
    why: Object.entries(status.audit.findings).map(([cause, times]) => `${cause}: ${times}`).join(", "),
    runbook: "the-audit-found-something",
  },
  ({ name, status, at }) => status?.keys?.end_ms < at + MONTH && {
    level: status.keys.end_ms < at + MONTH / 4 ? "bad" : "warn",
    what: `A certificate of ${name} expires in ${duration(Math.max(status.keys.end_ms - at, 0) / 1000)}.`,
    why: "After that, TLS connections to it fail.", runbook: "certificates-end",
  },
];

// When the rows of the region were last compared with those of each other one. One of the two does it.
export function comparisonsOf(region, { regions }) {
  const agesOf = (of, name) => of.gateways.flatMap(({ status }) => status?.audits ?? [])
    .filter((audit) => audit.region === name).map((audit) => audit.age_seconds);
  return regions.filter((other) => other !== region && other.answers)
    .map((other) => ({ name: other.name, age: Math.min(...agesOf(region, other.name), ...agesOf(other, region.name)) }))
    .filter(({ age }) => Number.isFinite(age));
}

function judgeRegion(region, model) {
  if (!region.answers) return [judgeSilence(region, model)];
  const single = isCutOff(region) ? region.nodes : [...region.nodes, ...region.gateways];
  const found = single.flatMap((process) =>
    PROCESS_RULES.map((rule) => rule(process)).filter(Boolean).map((finding) => ({ rank: 3, ...finding })));
  if (isCutOff(region)) found.push(judgeGateways(region, model));
  const idle = region.nodes.find(({ status }) => status?.ready && status.serves === false);
  if (idle) {
    found.push({ level: "bad", rank: 0, what: `Some keys cannot be read in ${region.name}.`, why: `${idle.name}: ${idle.status.why_not}.`,
      runbook: "a-node-is-down" });
  }
  // The rules above have told of disks.
  const told = region.nodes.flatMap(({ status }) => Object.entries(status?.problems ?? {}));
  for (const [subject, why] of new Map(told)) {
    if (subject === "disk" || subject === "space") continue;
    found.push({ level: "bad", rank: 2, what: `Commands fail in ${region.name}.`, why: sentence(why) });
  }
  const apart = region.nodes.find(({ status }) => status?.why_cut_off);
  if (apart) {
    found.push({ level: "bad", rank: 1, what: `${region.name} is cut off from the others.`, why: sentence(apart.status.why_cut_off), runbook: "lag-grows" });
  }
  const changing = region.nodes.find(({ status }) => status && status.stage !== "stable" && status.member);
  if (changing) {
    found.push({ level: "note", rank: 4, what: `The ring of ${region.name} is changing.`, why: `It is rebalancing, at stage ${changing.status.stage}.`,
      runbook: "a-change-does-not-end" });
  }
  for (const { name, age } of comparisonsOf(region, model)) {
    if (age < STALE_AUDIT || name < region.name) continue; // the other one tells
    found.push({ level: "note", rank: 4, what: `${region.name} and ${name} were last compared ${duration(age)} ago.`,
      why: "Anti-entropy needs a working link and responding nodes.", runbook: "lag-grows" });
  }
  return found.map((finding) => ({ regions: [region.name], ...finding }));
}

// Who lacks something holds up the logs of all others: a node those of its region, and the region the rest.
function judgeCut(model) {
  const cuts = model.regions.flatMap(({ nodes }) => nodes).map(({ status }) => status?.stable_cut)
    .filter((cut) => cut?.held_up_ms > HELD_UP).sort((a, b) => b.held_up_ms - a.held_up_ms);
  if (!cuts.length) return [];
  const isRegion = ({ held_up_by: by }) => model.regions.some(({ name }) => name === by);
  const { held_up_by: by, held_up_ms: ms } = cuts.find((cut) => !isRegion(cut)) ?? cuts[0];
  return [{ level: "note", rank: 4, regions: [], what: `Garbage collection is blocked until ${by} catches up.`,
    why: `Logs and tombstones have accumulated for ${duration(ms / 1000)}.` }];
}

// A system without any backup may be a sandbox, so a missing one counts only beside others.
function judgeBackups({ regions }) {
  const told = regions.flatMap(({ nodes }) => nodes).flatMap(({ status }) => Object.entries(status?.backups ?? {}));
  if (!told.some(([, backup]) => backup.exists)) return [];
  return [...new Set(told.map(([name]) => name))].sort().flatMap((name) => {
    const ages = told.filter(([other, backup]) => other === name && backup.exists).map(([, backup]) => backup.age_seconds);
    const age = Math.min(...ages);
    if (age <= OLD_BACKUP) return [];
    return [{ level: "warn", rank: 4, regions: [],
      what: ages.length ? `The last backup of placement ${name} is ${duration(age)} old.` : `Placement ${name} has no backup.`,
      why: "Back up a region that holds it." }];
  });
}

const LEVELS = ["bad", "warn", "note"];

export function judge(model) {
  const found = [...model.regions.flatMap((region) => judgeRegion(region, model)),
    ...model.links.flatMap((link) => judgeLink(link, model)), ...judgeHomes(model), ...judgeClocks(model), ...judgeCut(model),
    ...judgeBackups(model)];
  const isOnce = (finding, index) => found.findIndex(({ what }) => what === finding.what) === index;
  return found.filter(isOnce).sort((a, b) =>
    LEVELS.indexOf(a.level) - LEVELS.indexOf(b.level) || a.rank - b.rank || (b.weight ?? 0) - (a.weight ?? 0));
}
