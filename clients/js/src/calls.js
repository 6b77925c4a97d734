// Gets a request answered by whatever node can, within its time.
//
// A request that no node can have seen, or that was refused for certain, is sent to another node. One that
// was sent and not answered may have been done. It is sent again only if it `mayRepeat`; else, and also when
// the time is over, a write ends with a MaybeError.
//
// A region that does not hold a namespace names those that do. Its calls then go only there, until none of
// them can serve one. A request with a `region` never leaves it.

import { wellFormed } from "./codecs.js";
import { KeptAnswers } from "./kept_answers.js";
import {
  BadRequestError,
  errorOf,
  isPerhapsDone,
  MaybeError,
  NotYetError,
  OverloadedError,
  perhapsDone,
  TimedOutError,
  UnavailableError,
} from "./errors.js";
import { pause } from "./pause.js";
import { NoAnswer } from "./transport.js";

const LONGEST_FIRST_TRY_MS = 1000;
const TRIES_IN_THE_TIME = 5;
const FIRST_PAUSE_MS = 10;
const LONGEST_PAUSE_MS = 500;

// One request on its way from node to node. A request's `newCall` can make a subclass instead.
export class Call {
  tried = [];
  silences = 0;
  isUnsure = false; // a try may have been done
  trouble;
  constructor(request, timeoutMs) {
    this.request = request;
    this.timeoutMs = timeoutMs;
    this.deadline = performance.now() + timeoutMs;
  }
  get timeLeft() {
    return Math.max(1, Math.floor(this.deadline - performance.now()));
  }
  // One that is not repeated has all the time there is. Others get more after each two silent nodes.
  get timeOfTry() {
    if (!this.request.mayRepeat) return this.timeLeft;
    const first = Math.min(LONGEST_FIRST_TRY_MS, Math.ceil(this.timeoutMs / TRIES_IN_THE_TIME));
    return Math.min(this.timeLeft, first * 2 ** Math.floor(this.silences / 2));
  }
  nextAttempt() {
    return { ...this.request, timeoutMs: this.timeOfTry };
  }
  // Returns the answer that decides whether the call succeeds, fails or is retried.
  receive(answer) {
    return answer;
  }
  fail(error, isUnsure) {
    this.trouble = error;
    this.isUnsure ||= isUnsure && this.request.isWrite;
  }
  get isOver() {
    return performance.now() >= this.deadline || (this.isUnsure && !this.request.mayRepeat);
  }
  get error() {
    return this.isUnsure ? perhapsDone(this.trouble) : this.trouble;
  }
}

// Nodes that are busy, and those that were asked before, get some time. A call that has none left ends: a
// last try that nobody could answer would leave it in doubt.
async function pauseBefore(node, call) {
  const again = call.tried.includes(node);
  if (!again && !(call.trouble instanceof OverloadedError)) return;
  const longest = Math.min(FIRST_PAUSE_MS * 2 ** Math.min(call.tried.length, 6), LONGEST_PAUSE_MS);
  if (longest >= call.timeLeft) throw call.error;
  await pause(longest * (0.5 + Math.random() / 2));
}

// "/ns/NAME"
function namespacePathOf(request) {
  return request.path.split("/", 3).join("/");
}

// Not URLSearchParams: nodes take its '+' for a plus.
function queryOf(parameters) {
  const given = Object.entries(parameters).filter(([, value]) => value !== undefined);
  return given.map(([name, value]) => `${name}=${encodeURIComponent(wellFormed(String(value)))}`).join("&");
}

export class Calls {
  #underWay = 0;
  #kept = new KeptAnswers();
  #holders = new Map(); // by the path of a namespace
  constructor({ regions, survey, transport, token, timeoutMs, maxInFlight }) {
    Object.assign(this, { regions, survey, transport, token, timeoutMs, maxInFlight });
  }

  // The body of the answer, which may be that of a 404.
  async make(request) {
    return (await this.ask(request)).body;
  }

  // With the session, if the request has one: then it is never given an answer that was kept.
  async ask(request) {
    const { maxAgeMs, session, region } = request;
    if (!maxAgeMs || session !== undefined) return this.#send(request);
    const path = region === undefined ? request.path : `${request.path}?${region}`;
    const found = this.#kept.find(path, maxAgeMs, performance.now());
    if (found) return found;
    const place = this.#kept.reserve(path, performance.now());
    place.answer = await this.#send(request);
    return place.answer;
  }

  #checkRegion({ region, needsRegion }) {
    const known = this.regions.all.map(({ name }) => name);
    if (region !== undefined && !known.includes(region)) {
      throw new BadRequestError(`this client has no region ${region}, only ${known.join(", ")}`);
    }
    if (region === undefined && needsRegion && known.length > 1) {
      throw new BadRequestError("a condition or cursor holds in one region: use namespace(NAME, { region: REGION })");
    }
  }

  async #send(request) {
    request.signal?.throwIfAborted();
    this.#checkRegion(request);
    if (this.#underWay >= this.maxInFlight) {
      throw new OverloadedError(`${this.maxInFlight} calls of this client are under way: wait for some to end`);
    }
    ++this.#underWay;
    try {
      return await this.#run(request.newCall?.(request, this.timeoutMs) ?? new Call(request, this.timeoutMs));
    } catch (error) {
      const isUnserved = [UnavailableError, TimedOutError, MaybeError].some((type) => error instanceof type);
      if (isUnserved) this.#holders.delete(namespacePathOf(request)); // It may have moved.
      throw error;
    } finally {
      --this.#underWay;
      if (request.isWrite) this.#kept.forget(request.invalidates ?? request.path);
    }
  }

  async #run(call) {
    await this.survey.refresh(performance.now(), call.timeLeft / 2);
    const { region, signal } = call.request;
    for (;;) {
      const holders = region !== undefined ? [region] : this.#holders.get(namespacePathOf(call.request));
      const node = this.regions.pick(call.tried, performance.now(), holders);
      await pauseBefore(node, call);
      signal?.throwIfAborted();
      call.tried.push(node);
      const answer = await this.#try(node, call);
      if (answer !== undefined) return answer;
      if (call.isOver) throw call.error;
    }
  }

  // Undefined if another node may do better.
  async #try(node, call) {
    let answer;
    try {
      answer = await this.transport.send(this.#messageTo(node, call));
    } catch (error) {
      call.request.signal?.throwIfAborted(); // A cancelled call says nothing about the node.
      if (!(error instanceof NoAnswer)) throw call.isUnsure ? perhapsDone(error) : error;
      node.fail();
      call.silences += Number(error.wasSent);
      const type = error.wasSent ? TimedOutError : UnavailableError;
      return call.fail(new type(error.message), error.wasSent);
    }
    node.isSuspect = false;
    answer = call.receive(answer);
    if (answer.status <= 300 || (answer.status === 404 && call.request.accepts404 !== false)) return answer;
    call.fail(errorOf(answer), isPerhapsDone(answer));
    if (answer.status === 400 && this.#learnHolders(call.request, node, answer.body.regions)) return undefined;
    // What is not there yet may be when it is asked for again.
    if (answer.status < 500 && !(call.trouble instanceof NotYetError)) throw call.error;
    return undefined;
  }

  // Whether the refusal names another region that this client knows.
  #learnHolders(request, refuser, named) {
    if (request.region !== undefined) return false;
    const others = this.regions.all.filter((region) => region !== refuser.region).map((region) => region.name);
    const holders = others.filter((name) => Array.isArray(named) && named.includes(name));
    if (holders.length > 0) this.#holders.set(namespacePathOf(request), holders);
    return holders.length > 0;
  }

  // The node gives up a little earlier than this client, so that its own reason arrives.
  #messageTo(node, call) {
    const { method, path, query, body, session, headers, timeoutMs, waitMs = 0, signal, hasLines } = call.nextAttempt();
    const parameters = queryOf({ ...query, "Timeout-Ms": Math.ceil(timeoutMs * 0.9) });
    return {
      method,
      url: `${node.address}${path}?${parameters}`,
      headers: { ...headers, ...this.#headers(body, session) },
      body: body && JSON.stringify(body),
      timeoutMs: timeoutMs + waitMs,
      signal,
      hasLines,
    };
  }

  #headers(body, session) {
    const token = typeof this.token === "function" ? this.token() : this.token;
    return {
      ...(body && { "Content-Type": "application/json" }),
      ...(session && { "X-Meridian-Session": session }),
      ...(token && { Authorization: `Bearer ${token.trim()}` }),
    };
  }
}
