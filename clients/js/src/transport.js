// Carries a request to a node and its answer back: in Node over its own connections, in browsers by `fetch`.

// No answer came. `wasSent` is false only if the node cannot have seen the request.
export class NoAnswer extends Error {
  constructor(url, reason, wasSent) {
    super(`${new URL(url).host}: ${reason}`);
    this.wasSent = wasSent;
  }
}

// What is not JSON comes from something in between, and says nothing about the node.
export function answerOf(url, status, text, session) {
  try {
    return { status, body: JSON.parse(text), session };
  } catch {
    throw new NoAnswer(url, `the answer, with status ${status}, is not JSON`, true);
  }
}

export const isLate = (error) => error.name === "TimeoutError" || error.name === "AbortError";

// Browsers do not tell whether a request has left.
const byFetch = {
  async send({ method, url, headers, body, timeoutMs }) {
    const signal = AbortSignal.timeout(timeoutMs);
    let answer, text;
    try {
      answer = await fetch(url, { method, headers, body, signal, redirect: "error", credentials: "omit" });
      text = await answer.text();
    } catch (error) {
      throw new NoAnswer(url, isLate(error) ? "no answer in time" : error.message, true);
    }
    return answerOf(url, answer.status, text, answer.headers.get("X-Meridian-Session") ?? undefined);
  },
};

// Loaded only where it is needed: a browser could not.
class ByNode {
  #transport;
  constructor(authority) {
    this.authority = authority;
  }
  async send(message) {
    this.#transport ??= import("./node_transport.js").then((found) => new found.NodeTransport(this.authority));
    return (await this.#transport).send(message);
  }
}

export function transportFor(authority) {
  if (globalThis.process?.versions?.node !== undefined) return new ByNode(authority);
  if (authority === undefined) return byFetch;
  throw new TypeError("browsers believe the authorities that they know: leave out authority");
}
