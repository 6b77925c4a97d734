// One key as each region holds it, and whether they agree.

import { askAt, askOneOf } from "./ask.js";
import { make, table } from "./dom.js";
import { clock, count, duration, plural, printable } from "./format.js";
import { contentsOf, ENTRIES_MAX, partOfHome } from "./key_contents.js";

/**
 * @typedef {import("./key_contents.js").Part} Part
 * @typedef {{name: string, nodes: {name: string, status?: {ready: boolean}}[]}} Region
 * @typedef {{name: string, copies: Record<string, number>, database?: number, is_in_home?: boolean, prefixes?: string[]}} Namespace
 * @typedef {object} Answer
 * @property {string} region
 * @property {string} [refusal]
 * @property {Part[]} parts
 * @property {{written_ms: number, node: string}} [latest] The value's latest version.
 * @property {{partition: number, preference_list: string[], primaries: number}} [place]
 */

const PREVIEW = 120; // characters

/**
 * @param {Region} region
 * @param {string} space
 * @param {string} key
 * @returns {Promise<Answer>}
 */
async function askRegion(region, space, key) {
  const pathOf = (/** @type {string} */ page) => `/ns/${encodeURIComponent(space)}/${page}/${encodeURIComponent(key)}`;
  const { status, body, name } = /** @type {any} */ (await askOneOf(region.nodes.filter((node) => node.status?.ready), pathOf("conflicts")));
  if (status !== 200) return { region: region.name, parts: [], refusal: body.message ?? `HTTP status ${status}` };
  try {
    const [place, parts] = await Promise.all([askAt(name, pathOf("ring")), contentsOf(name, pathOf)]);
    return { region: region.name, parts, place: place.body, latest: body.versions.find((/** @type {any} */ one) => one.shown) };
  } catch (error) {
    return { region: region.name, parts: [], refusal: /** @type {Error} */ (error).message };
  }
}

/**
 * A long one shows its beginning, and opens to show the whole.
 * @param {Part} part
 * @param {Answer["latest"]} latest
 */
function partView({ type, lines, size, expiresIn }, latest) {
  const text = `${size ? `${type} with ${size}: ` : type === "counter" ? "counter at " : ""}${lines.join(size ? ", " : " | ")}`;
  const notes = [type === "value" && latest && `set ${duration(Math.max(Date.now() - latest.written_ms, 0) / 1000)} ago at ${latest.node}`,
    expiresIn && `expires in ${duration(expiresIn)}`].filter(Boolean).join("; ");
  const note = make("small", { class: "quiet" }, notes);
  if (text.length <= PREVIEW) return make("div", {}, printable(text) || "(empty)", " ", note);
  return make("details", {}, make("summary", {}, `${printable(text.slice(0, PREVIEW))}… `, note), make("pre", {}, lines.map(printable).join("\n")));
}

/** @param {Answer} answer */
function rowOf({ region, refusal, parts, latest, place }) {
  if (refusal) return [region, [refusal, "bad"], "–"];
  return [region, make("div", {}, parts.length ? parts.map((part) => partView(part, latest)) : "not found"),
    place?.preference_list?.slice(0, place.primaries).join(", ") ?? "–"];
}

/** @param {Answer[]} answers */
function summary(answers) {
  const told = answers.filter(({ refusal }) => !refusal);
  if (!told.length) return ["No region could be read.", "bad"];
  const silent = answers.length - told.length;
  const rest = silent ? ` ${plural(silent, "region")} could not be read.` : "";
  const states = new Set(told.map(({ parts }) => JSON.stringify(parts.map(({ type, lines, expiresIn }) => [type, lines, !expiresIn]))));
  if (states.size > 1) return [`Regions differ: a write has not reached all of them.${rest}`, "warn"];
  if (told.length > 1 && told[0].parts.some(({ isCut }) => isCut)) {
    return [`The first ${count(ENTRIES_MAX)} entries agree. To compare the rest, run meridian repair diff.${rest}`, "warn"];
  }
  const several = told[0].parts.some(({ type, lines }) => type === "value" && lines.length > 1);
  const agreement = told.length > 1 ? `${silent ? "The regions that responded" : "All regions"} agree.` : `Only ${told[0].region} was read.`;
  return [`${agreement}${several ? " It has siblings (concurrent values)." : ""}${rest}`, silent ? "warn" : "good"];
}

/**
 * Any node passes the read on to the home, so there is nothing to compare.
 * @param {Region[]} regions
 * @param {string} space
 * @param {string} key
 */
async function lookUpInHome(regions, space, key) {
  const nodes = regions.flatMap((region) => region.nodes).filter((node) => node.status?.ready);
  const { status, body } = /** @type {any} */ (await askOneOf(nodes, `/ns/${encodeURIComponent(space)}/home/${encodeURIComponent(key)}`));
  if (status !== 200 && status !== 404) {
    return [make("p", { class: "bad" }, `The home could not be read: ${printable(body.message ?? `HTTP status ${status}`)}`)];
  }
  return [make("p", { class: "good" }, `${clock(Date.now())}: `, "Read from its home, which all regions share."),
    table(["Namespace", "Value"], [[space, status === 200 ? partView(partOfHome(body), undefined) : "not found"]])];
}

/**
 * In a divided database, a key belongs to the namespace with its longest prefix.
 * @param {Namespace[]} namespaces
 * @param {string} chosen
 * @param {string} key
 */
function namespaceOf(namespaces, chosen, key) {
  const named = /** @type {Namespace} */ (namespaces.find(({ name }) => name === chosen));
  const routes = namespaces.filter(({ database }) => database === named.database)
    .flatMap((space) => (space.prefixes ?? []).filter((prefix) => key.startsWith(prefix)).map(({ length }) => ({ space, length })));
  return routes.sort((a, b) => b.length - a.length)[0]?.space ?? named;
}

/**
 * @param {{namespaces: Namespace[], regions: Region[]}} model
 * @param {string} chosen
 * @param {string} key
 */
export async function lookUp(model, chosen, key) {
  const space = namespaceOf(model.namespaces, chosen, key);
  const note = space.name === chosen ? [] : [make("p", { class: "quiet" }, `This key belongs to namespace ${space.name}.`)];
  return [...await lookUpIn(model, space, key), ...note];
}

/**
 * The regions that hold the namespace are asked at once.
 * @param {{regions: Region[]}} model
 * @param {Namespace} namespace
 * @param {string} key
 */
async function lookUpIn(model, { name: space, copies, is_in_home: isInHome }, key) {
  const regions = model.regions.filter(({ name }) => copies[name]);
  if (isInHome) return lookUpInHome(regions, space, key);
  const answers = await Promise.all(regions.map((region) => askRegion(region, space, key)));
  const [text, level] = summary(answers);
  const partition = answers.find(({ place }) => place?.partition !== undefined)?.place?.partition;
  return [make("p", { class: level }, `${clock(Date.now())}: `, text, partition === undefined ? "" : ` Partition ${partition}.`),
    table(["Region", "Value", "Replicas"], answers.map(rowOf))];
}
