// Makes the calls of the conformance suite with the client for JavaScript: README.md.
// With the argument `browser` the client finds nothing of Node, and does what it does in a browser.

import { createInterface } from "node:readline";

const { stdin, argv } = process;
if (argv[2] === "browser") delete globalThis.process;
const meridian = await import("../js/index.js");

const merges = { joined: (values) => values.sort().join("+") };
let client;
let session; // the token

const camelCase = (name) => name.replace(/_(.)/g, (_, letter) => letter.toUpperCase());
const optionsOf = (told) => Object.fromEntries(Object.entries(told).map(([name, value]) => [camelCase(name), value]));

function clientOf({ timeout_ms, return_after_ms, regions, token, authority }) {
  const given = { timeoutMs: timeout_ms, returnAfterMs: return_after_ms, regions, token, authority };
  return new meridian.Client(given);
}

function namespaceOf(from, { name, codec = "text", merge, policy, region }) {
  return from.namespace(name, { codec: meridian[codec], merge: merges[merge], policy, region });
}

const hex = (bytes) => Buffer.from(bytes).toString("hex");
const fromHex = (_, part) => (part?.hex === undefined ? part : Uint8Array.from(Buffer.from(part.hex, "hex")));
const toHex = (_, part) => (part instanceof Uint8Array ? { hex: hex(part) } : part);

function plainChange(change) {
  const members = { ...change, score: change.score?.toString(), too_large: change.tooLarge, expires_in: change.expiresIn };
  try {
    return { ...members, values: change.values };
  } catch (error) {
    return { ...members, values: error.code };
  }
}

async function follow(pages, until) {
  const latest = {};
  for await (const { changes, cursor } of pages) {
    for (const one of changes) if (!one.whole) latest[typeof one.key === "string" ? one.key : hex(one.key)] = plainChange(one);
    if (until.every((key) => key in latest)) return { latest, cursor };
  }
}

// What a call returns, as JSON has it.
async function plain(returned) {
  if (returned?.[Symbol.asyncIterator] !== undefined) {
    const entries = [];
    for await (const entry of returned) entries.push(await plain(entry));
    return entries;
  }
  if (Array.isArray(returned)) return Promise.all(returned.map(plain));
  if (returned?.ok !== undefined) return returned.ok ? { returned: await plain(returned.result) } : { error: returned.error.code };
  if (returned?.changes) return { ...returned, changes: returned.changes.map(plainChange) };
  if (returned?.values === undefined) return returned ?? null;
  const { values, count, context, expiresIn } = returned;
  return { values, count, context, expires_in: expiresIn };
}

async function makeInSession(request) {
  const user = client.session(session);
  try {
    return await make(request, user);
  } finally {
    session = user.token;
  }
}

async function make({ namespace = {}, on = [], call, arguments: given = [], options, append, until, cancel_after_ms }, from = client) {
  const space = namespaceOf(from, namespace);
  if (call === "region") return space.get("any").then(() => client.region);
  const target = on.reduce((found, [kind, key]) => found[kind](key), space);
  if (call === "value_of") return (await target.get(...given)).value ?? null;
  if (append !== undefined) given = [...given, (value) => (value ?? "") + append];
  if (cancel_after_ms) options = { ...options, signal: AbortSignal.timeout(cancel_after_ms) };
  if (call === "follow") return follow(target.follow(options), until);
  if (call === "batch") given = [given[0].map(optionsOf)];
  const returned = await target[call](...given, ...(options ? [optionsOf(options)] : []));
  return call === "put" ? { context: returned } : plain(returned);
}

async function answer(request) {
  if (request.client) {
    client = clientOf(request.client);
    return {};
  }
  let returned;
  try {
    for (let time = 0; time < (request.repeat ?? 1); ++time) returned = await (request.session ? makeInSession : make)(request);
    return { returned };
  } catch (error) {
    if (request.cancel_after_ms && error.name === "TimeoutError") return { error: "cancelled" };
    if (!(error instanceof meridian.MeridianError)) throw error;
    return { error: error.code, message: error.message };
  }
}

for await (const line of createInterface({ input: stdin })) {
  console.log(JSON.stringify(await answer(JSON.parse(line, fromHex)), toHex));
}
