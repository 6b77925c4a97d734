// The client: what all namespaces share.

import { Calls } from "./calls.js";
import { text } from "./codecs.js";
import { Namespace } from "./namespace.js";
import { Regions } from "./regions.js";
import { Session } from "./session.js";
import { Survey } from "./survey.js";
import { transportFor } from "./transport.js";

const LONGEST_TIMEOUT_MS = 60_000;

// "http://node-1:7101", without a slash at its end.
function originOf(address) {
  const url = new URL(address); // says itself what is wrong
  if (["http:", "https:"].includes(url.protocol) && url.pathname === "/") return url.origin;
  throw new TypeError(`${address} is not the address of a node: http://HOST:PORT or https://HOST:PORT`);
}

function regionsOf(addresses, returnAfterMs) {
  const entries = Object.entries(addresses ?? {});
  if (entries.length === 0 || !entries.every(([, nodes]) => Array.isArray(nodes) && nodes.length > 0)) {
    throw new TypeError('name the nodes of each region: { regions: { "us-east": ["http://127.0.0.1:7101"] } }');
  }
  return new Regions(Object.fromEntries(entries.map(([name, nodes]) => [name, nodes.map(originOf)])), returnAfterMs);
}

function refuseUnknown(options, known) {
  const unknown = Object.keys(options).find((name) => !known.includes(name));
  if (unknown !== undefined) throw new TypeError(`unknown option ${unknown}: there are ${known.join(", ")}`);
}

function namespaceOptions(options) {
  refuseUnknown(options, ["codec", "merge", "policy", "region"]);
  const { codec = text, merge, policy, region } = options;
  return { codec, merge, policy, region };
}

export class Client {
  #calls;
  constructor(options) {
    refuseUnknown(options, ["regions", "token", "authority", "timeoutMs", "returnAfterMs", "maxInFlight"]);
    const { token, authority, timeoutMs = 5000, returnAfterMs = 10_000, maxInFlight = 256 } = options;
    if (!(timeoutMs >= 1 && timeoutMs <= LONGEST_TIMEOUT_MS)) {
      throw new TypeError(`timeoutMs must be from 1 to ${LONGEST_TIMEOUT_MS}`);
    }
    const regions = regionsOf(options.regions, returnAfterMs);
    const transport = transportFor(authority);
    const survey = new Survey(regions, transport);
    this.#calls = new Calls({ regions, survey, transport, token, timeoutMs, maxInFlight });
  }

  namespace(name = "default", options = {}) {
    return new Namespace(this.#calls, name, namespaceOptions(options));
  }

  // Of one user; `token` is that of his last session, from any region.
  session(token) {
    return new Session(this.#calls, token, namespaceOptions);
  }

  // Where the next call will go.
  get region() {
    return this.#calls.regions.order(performance.now())[0].name;
  }
}
