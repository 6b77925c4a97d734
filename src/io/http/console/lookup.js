// One key as each region holds it: which version, who wrote it and when; and what sets, maps and counters are there.

import { askAt, askOneOf } from "./ask.js";
import { make, table } from "./dom.js";
import { clock, duration, plural } from "./format.js";

const SHOWN = 5; // members and fields

function valueText({ value, deleted, encoding }) {
  if (deleted) return "deleted";
  const text = value.length > 200 ? `${value.slice(0, 200)}…` : value;
  return encoding ? `${text} (base64)` : text;
}

const nameText = (name) => (typeof name === "string" ? name : `${name.value} (base64)`);

function typesOf({ set, map, counter }) {
  const page = (kind, entries, more) => entries.length > 0 && `${kind} with ${more ? "more than " : ""}${plural(entries.length, "entry", "entries")}: `
    + entries.slice(0, SHOWN).join(", ");
  return [
    page("set", (set.body.members ?? []).map(nameText), set.body.next),
    page("map", (map.body.fields ?? []).map(({ field, count, value }) => `${nameText(field)} = ${count ?? (typeof value === "string" ? value.slice(0, 40) : "…")}`), map.body.next),
    counter.status === 200 && `counter at ${counter.body.value}`,
  ].filter(Boolean);
}

async function askRegion(region, space, key) {
  const under = (page) => `/ns/${encodeURIComponent(space)}/${page}/${encodeURIComponent(key)}`;
  const nodes = region.nodes.filter(({ status }) => status?.ready);
  const versions = await askOneOf(nodes, under("conflicts"));
  if (versions.status !== 200) return { region: region.name, refusal: versions.body.message };
  const [place, set, map, counter] = await Promise.all([
    askAt(versions.name, under("ring")), askAt(versions.name, `${under("set")}?limit=20`),
    askAt(versions.name, `${under("map")}?limit=20`), askAt(versions.name, under("counter"))]);
  return { region: region.name, versions: versions.body.versions, place: place.body, types: typesOf({ set, map, counter }) };
}

// What there is, a line each, and of values when and where they were written.
function linesOf({ versions, types }, newest) {
  const values = versions.filter((version) => version.shown || version.deleted).map((version) => {
    const age = duration(Math.max(Date.now() - version.written_ms, 0) / 1000);
    const isOld = version.written_ms < newest;
    return [valueText(version), `${age} old, written at ${version.node}${isOld ? "; there is a newer one" : ""}`, isOld];
  });
  const lines = [...values, ...types.map((text) => [text, ""])];
  return lines.length ? lines : [["not found", "", newest > 0]];
}

function rowOf(answer, newest) {
  if (answer.refusal) return [answer.region, [answer.refusal, "bad"], "–"];
  const { preference_list: nodes = [], primaries } = answer.place;
  const lines = linesOf(answer, newest).map(([text, written, isOld]) =>
    make("div", {}, text, " ", make("small", { class: isOld ? "warn" : "quiet" }, written)));
  return [answer.region, make("div", {}, lines), nodes.slice(0, primaries).join(", ")];
}

function summary(answers) {
  const told = answers.filter(({ refusal }) => !refusal);
  const silent = answers.length - told.length;
  const states = new Set(told.map(({ versions, types }) => JSON.stringify([versions.map(({ dot }) => dot).sort(), types])));
  const rest = silent ? ` ${plural(silent, "region")} could not be read.` : "";
  if (!told.length) return ["No region could be read.", "bad"];
  const several = told.some(({ versions }) => versions.filter(({ shown }) => shown).length > 1);
  if (states.size > 1) return [`Regions differ: a write has not reached all of them.${rest}`, "warn"];
  return [`${told.length > 1 ? `${silent ? "The regions that responded" : "All regions"} agree.` : `Only ${told[0].region} was read.`}${several ? " It has siblings (concurrent values)." : ""}${rest}`, silent ? "warn" : "good"];
}

// The regions that hold the namespace are asked at once.
export async function lookUp(model, space, key) {
  const { copies } = model.namespaces.find(({ name }) => name === space);
  const regions = model.regions.filter(({ name }) => copies[name]);
  const answers = await Promise.all(regions.map((region) => askRegion(region, space, key)));
  const newest = Math.max(0, ...answers.flatMap(({ versions }) => versions ?? []).map(({ written_ms }) => written_ms));
  const [text, level] = summary(answers);
  const partition = answers.find(({ place }) => place?.partition !== undefined)?.place.partition;
  return [make("p", { class: level }, `${clock(Date.now())}: `, text, partition === undefined ? "" : ` Partition ${partition}.`),
    table(["Region", "Value", "Replicas"], answers.map((answer) => rowOf(answer, newest)))];
}
