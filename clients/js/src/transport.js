// Carries a request to a node and its answer back: in Node over its own connections, in browsers by `fetch`.

// No answer came. `wasSent` is false only if the node cannot have seen the request.
export class NoAnswer extends Error {
  constructor(url, reason, wasSent) {
    super(`${new URL(url).host}: ${reason}`);
    this.wasSent = wasSent;
  }
}

function parseObject(text) {
  const parsed = JSON.parse(text);
  if (typeof parsed !== "object" || parsed === null) throw new SyntaxError("not a JSON object");
  return parsed;
}

// What is not JSON comes from something in between, and says nothing about the node.
export function answerOf(url, status, text, session, hasLines) {
  try {
    if (hasLines && status === 200) return { status, body: { lines: text.trimEnd().split("\n").map(parseObject) } };
    return { status, body: parseObject(text), session };
  } catch {
    throw new NoAnswer(url, `the answer, with status ${status}, is not JSON`, true);
  }
}

export const isLate = (error) => error.name === "TimeoutError" || error.name === "AbortError";

// Calls `exchange` with a signal that fires on the message's timeout or its own signal. Node 18 may lack
// AbortSignal.any.
export async function withDeadline({ timeoutMs, signal }, exchange) {
  if (!signal) return exchange(AbortSignal.timeout(timeoutMs));
  signal.throwIfAborted();
  const either = new AbortController();
  const abort = () => either.abort();
  const timer = setTimeout(abort, timeoutMs);
  signal.addEventListener("abort", abort);
  try {
    return await exchange(either.signal);
  } finally {
    clearTimeout(timer);
    signal.removeEventListener("abort", abort);
  }
}

// Browsers do not tell whether a request has left.
const byFetch = {
  send(message) {
    return withDeadline(message, (signal) => this.exchange(message, signal));
  },
  async exchange({ method, url, headers, body, hasLines }, signal) {
    let answer, text;
    try {
      answer = await fetch(url, { method, headers, body, signal, redirect: "error", credentials: "omit" });
      text = await answer.text();
    } catch (error) {
      throw new NoAnswer(url, isLate(error) ? "no answer in time" : error.message, true);
    }
    return answerOf(url, answer.status, text, answer.headers.get("X-Meridian-Session") ?? undefined, hasLines);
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
  throw new TypeError("browsers use their own trust store: leave out authority");
}
