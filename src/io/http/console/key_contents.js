// Reads all that one node's region holds under a key, as its clients would see it.

import { askAt } from "./ask.js";
import { count, plural } from "./format.js";

/**
 * @typedef {string | {value: string, encoding?: string}} Text
 * @typedef {object} Part One type that the key has.
 * @property {string} type
 * @property {string[]} lines Its whole contents. Two regions agree if these are equal.
 * @property {string} [size] How many entries a collection has.
 * @property {number} [expiresIn]
 * @property {boolean} [isCut] It has more entries than were read.
 */

export const ENTRIES_MAX = 10_000;
const PAGE = 1000;

/** @param {Text} text */
const textOf = (text) => (typeof text === "string" ? text : `${text.value}${text.encoding ? " (base64)" : ""}`);

/**
 * Counts have 64 bits, which a number would round.
 * @param {string} _
 * @param {unknown} value
 * @param {{source?: string}} [context]
 */
const reviver = (_, value, context) => (Number.isInteger(value) && !Number.isSafeInteger(value) ? context?.source ?? value : value);

/**
 * Returns nothing if the key is absent or of another type. It throws if that is not known.
 * @param {string} node
 * @param {string} path
 */
async function read(node, path) {
  const { status, body } = await askAt(node, path, { reviver });
  if (status === 404 || status === 409) return undefined;
  if (status !== 200 && status !== 300) throw new Error(body.message ?? `HTTP status ${status}`);
  return body;
}

/** @param {{count?: number, value?: string, encoding?: string, versions?: Text[]}} held */
function valuesOf({ count, value, encoding, versions }) {
  const values = versions ?? (value === undefined ? [] : [{ value, encoding }]);
  return [...values.map(textOf).sort(), ...count === undefined ? [] : [String(count)]];
}

/** @type {Record<string, {type: string, linesOf: (page: any) => string[]}>} */
const COLLECTIONS = {
  set: { type: "set", linesOf: ({ members }) => members.map(textOf) },
  map: {
    type: "hash",
    linesOf: ({ fields }) => fields.map((/** @type {any} */ one) => `${textOf(one.field)} = ${valuesOf(one).join(" | ")}`),
  },
  zset: { type: "sorted set", linesOf: ({ members }) => members.map((/** @type {any} */ one) => `${textOf(one.member)} = ${one.score}`) },
};

/**
 * @param {string} node
 * @param {string} path
 * @param {(typeof COLLECTIONS)[string]} collection
 * @returns {Promise<Part[]>}
 */
async function readCollection(node, path, { type, linesOf }) {
  /** @type {string[]} */
  const lines = [];
  let rest = "";
  let expiresIn;
  do {
    const page = await read(node, `${path}?limit=${PAGE}${rest}`);
    const more = page ? linesOf(page) : [];
    lines.push(...more);
    expiresIn ??= page?.expires_in;
    if (page?.next) rest = `&after=${page.next}`;
    else rest = more.length && lines.length < page.size ? `&offset=${lines.length}` : "";
  } while (rest && lines.length < ENTRIES_MAX);
  const size = `${rest ? "more than " : ""}${plural(lines.length, "entry", "entries")}`;
  return lines.length ? [{ type, lines, size, expiresIn, isCut: rest !== "" }] : [];
}

/** @type {Record<string, string>} */
const HOME_TYPES = { string: "value", zset: "sorted set" };

/**
 * @param {{type: string, size: number, entries: Text[][], expires_in?: number}} page What /home/KEY has answered.
 * @returns {Part}
 */
export function partOfHome({ type, size, entries, expires_in: expiresIn }) {
  const lines = entries.map((entry) => entry.map(textOf).join(type === "stream" ? " " : " = "));
  if (type === "set" || type === "hash") lines.sort();
  const counted = `${plural(size, "entry", "entries")}${size > lines.length ? `, of which ${count(lines.length)} are shown` : ""}`;
  return { type: HOME_TYPES[type] ?? type, lines, size: type === "string" ? undefined : counted, expiresIn };
}

/**
 * @param {string} node
 * @param {(page: string) => string} pathOf
 * @returns {Promise<Part[]>}
 */
export async function contentsOf(node, pathOf) {
  const [value, counter, collections] = await Promise.all([read(node, pathOf("kv")), read(node, pathOf("counter")),
    Promise.all(Object.entries(COLLECTIONS).map(([page, collection]) => readCollection(node, pathOf(page), collection)))]);
  const values = value ? valuesOf(value) : [];
  // In a Redis database, a value that is a number and its counter are one.
  const hasCounter = counter && !values.includes(String(counter.value));
  return [...value ? [{ type: "value", lines: values, expiresIn: value.expires_in }] : [],
    ...hasCounter ? [{ type: "counter", lines: [String(counter.value)], expiresIn: counter.expires_in }] : [], ...collections.flat()];
}
