// A card for each region: its ring, what moves, what is kept for others, what was compared.

import { make, table } from "./dom.js";
import { bytes, count, duration, list, plural } from "./format.js";
import { comparisonsOf } from "./model.js";

const BUSY_PERCENT = 80; // The alert MeridianDecidingThreadBusy begins there too.

function stateOf({ status, silent, refused, name }, peers) {
  if (refused) return ["error", "warn"];
  if (!status) {
    const views = peers.map((peer) => peer.status?.peers?.[name]?.state).filter(Boolean);
    return [silent && views.length ? `${views[0] === "alive" ? "unreachable" : views[0]}` : "unreachable", "bad"];
  }
  if (!status.ready) return ["starting", "warn"];
  return status.stage && status.stage !== "stable" ? [status.stage, "warn"] : ["up", "good"];
}

function partitionsOf({ status }, most) {
  if (!status) return "–";
  const meter = make("meter", { min: 0, max: most, value: status.partitions, "aria-hidden": "true" });
  return make("span", { class: "share" }, meter, count(status.partitions));
}

function hintsOf({ status }) {
  return status?.hints?.rows ? [count(status.hints.rows), "warn"] : status ? "0" : "–";
}

// A node of an earlier release does not tell this.
function busyOf({ status }) {
  const percent = status?.busy_percent;
  if (percent === undefined) return "–";
  const text = `${(status.shards_busy_percent ?? [percent]).join(" · ")} %`;
  return percent >= BUSY_PERCENT ? [text, "warn"] : text;
}

function ringOf(region) {
  const most = Math.max(1, ...region.nodes.map(({ status }) => status?.partitions ?? 0));
  return table(["Node", "State", "Partitions", "Busy", "Pending", "Hints"], region.nodes.map((node) => [
    node.name, stateOf(node, region.nodes), partitionsOf(node, most), busyOf(node),
    node.status ? count(node.status.requests_waiting) : "–", hintsOf(node),
  ]));
}

// One gateway speaks for the whole region.
function lifeText(life) {
  const missing = `${life.missing_is_lower_bound ? "at least " : ""}${plural(life.missing ?? 0, "write")} to receive`;
  const left = [life.bytes_left && `about ${bytes(life.bytes_left)}`, life.left_ms && duration(life.left_ms / 1000)].filter(Boolean);
  const received = life.bytes ? ` It has received ${bytes(life.bytes)}, now at ${bytes(life.bytes_per_second ?? 0)}/s.` : "";
  return `The region is ${life.state}: ${missing}${left.length ? `, ${left.join(" and ")} left` : ""}.${received}`;
}

function movesOf({ nodes, gateways }) {
  const fills = nodes.filter(({ status }) => status?.filling).map(({ name, status: { filling } }) => {
    const left = filling.left_ms === undefined ? "" : `, ${duration(filling.left_ms / 1000)} left`;
    return `${name} is bootstrapping: ${filling.filled} of ${filling.partitions} partitions, ${filling.percent ?? 0} %${left}.`;
  });
  const lives = gateways.map(({ status }) => status?.region_state).filter((life) => life && life.state !== "ready").slice(0, 1)
    .map(lifeText);
  const refusals = (nodes.some(({ status }) => status?.region_ready) ? [] : nodes)
    .map(({ status }) => status?.why_region_not_ready).filter(Boolean).slice(0, 1)
    .map((why) => `It is not ready for clients: ${why}.`);
  const exits = (gateways.find(({ status }) => status?.region_state?.giving_up)?.status.region_state.giving_up ?? [])
    .map(({ placement, missing }) => `It is giving up placement ${placement}${missing === null ? "" : `: ${plural(missing, "write")} to hand off`}.`);
  return [...fills, ...lives, ...refusals, ...exits];
}

function hintsText(nodes) {
  const keepers = nodes.filter(({ status }) => status?.hints?.rows);
  if (nodes.every(({ status }) => !status)) return "unknown";
  if (!keepers.length) return "none";
  return keepers.map(({ name, status: { hints } }) =>
    `${name} holds ${count(hints.rows)} (${bytes(hints.bytes)}, the oldest ${duration(hints.oldest_seconds)}) for ${list(Object.keys(hints.for))}`).join("; ");
}

function auditsText(region, model) {
  const inside = region.nodes.map(({ status }) => status?.audit).filter(Boolean);
  if (!inside.length) return "unknown";
  const found = inside.flatMap(({ findings }) => Object.values(findings)).reduce((sum, each) => sum + each, 0);
  const last = Math.max(...inside.map(({ age_seconds }) => age_seconds));
  const others = comparisonsOf(region, model).map(({ name, age }) => `${name} ${duration(age)} ago`);
  return `replicas compared ${duration(last)} ago, ${found ? `${plural(found, "mismatch", "mismatches")} since startup` : "no mismatches"}`
    + (others.length ? `; with ${list(others)}` : "");
}

function cutText(nodes) {
  if (nodes.every(({ status }) => !status)) return "unknown";
  const held = nodes.map(({ status }) => status?.stable_cut).filter((cut) => cut?.held_up_by)
    .sort((a, b) => b.held_up_ms - a.held_up_ms)[0];
  return held ? `blocked by ${held.held_up_by} for ${duration(held.held_up_ms / 1000)}` : "not blocked";
}

function disksText(nodes) {
  const share = ({ status: { disk } }) => disk.free_bytes / disk.all_bytes;
  const [fullest] = nodes.filter(({ status }) => status?.disk?.all_bytes).sort((a, b) => share(a) - share(b));
  return fullest ? `${Math.floor(100 * share(fullest))} % free (${bytes(fullest.status.disk.free_bytes)}) at ${fullest.name}, the fullest` : "unknown";
}

function gatewaysText(gateways) {
  return gateways.map(({ name, status, silent, refused }) =>
    `${name} ${status ? (status.ready ? "up" : "starting") : refused ? "error" : `is not responding: ${silent}`}`).join(", ");
}

export function regionCard(region, level, model) {
  const facts = [["Gateways", gatewaysText(region.gateways)], ["Hints", hintsText(region.nodes)],
    ["Anti-entropy", auditsText(region, model)], ["Garbage collection", cutText(region.nodes)], ["Disks", disksText(region.nodes)]];
  return make("article", { id: `region-${region.name}`, class: `region ${level}`, tabindex: "-1" },
    make("h2", {}, region.name, make("small", {}, region.state === "serving" ? "" : ` ${region.state}`)),
    ringOf(region),
    make("ul", { class: "moves" }, movesOf(region).map((text) => make("li", {}, text))),
    make("dl", {}, facts.flatMap(([name, text]) => [make("dt", {}, name), make("dd", {}, text)])));
}
