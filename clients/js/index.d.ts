// A client of Meridian, a key-value store for several regions.
//
//     const client = new Client({ regions: { "us-east": ["http://127.0.0.1:7101"] } });
//     const carts = client.namespace();
//     await carts.put("cart", "milk");
//     await carts.counter("visits").add();

export interface ClientOptions {
  /** The nodes of each region, as http://HOST:PORT or https://HOST:PORT. */
  regions: Record<string, string[]>;
  /** An access token, or what gives the present one. */
  token?: string | (() => string);
  /** Certificates of the authority that signed those of the nodes, in PEM. Not in browsers. */
  authority?: string | Uint8Array;
  /** How long a call may take, from 1 to 60000; 5000 if left out. */
  timeoutMs?: number;
  /** For how long a region has to be ready again before calls return to it; 10000 if left out. */
  returnAfterMs?: number;
  /** More calls at a time end with an OverloadedError; 256 if left out. */
  maxInFlight?: number;
}

export class Client {
  constructor(options: ClientOptions);
  /** Where the next call will go. */
  readonly region: string;
  /** "default" if left out. */
  namespace(name?: string, options?: NamespaceOptions<string>): Namespace<string>;
  namespace<V>(name: string, options: NamespaceOptions<V> & { codec: Codec<V> }): Namespace<V>;
  /** Of one user, who finds what he has written and nothing older than what he was shown. `token` is that of his last session. */
  session(token?: string): Session;
}

export interface Session {
  /** For the next process that serves the user, in any region; a cookie, for example. */
  readonly token: string;
  namespace(name?: string, options?: NamespaceOptions<string>): Namespace<string>;
  namespace<V>(name: string, options: NamespaceOptions<V> & { codec: Codec<V> }): Namespace<V>;
}

export interface NamespaceOptions<V> {
  /** `text` if left out. */
  codec?: Codec<V>;
  /** Makes one value of several that were written concurrently. */
  merge?: (values: V[]) => V;
  /** That of the topology file. With "siblings" a put that was not answered is sent again. */
  policy?: "siblings" | "lww";
}

export interface Codec<V> {
  encode(value: V): string | Uint8Array;
  /** Given a Uint8Array if what is stored is not UTF-8. */
  decode(stored: string | Uint8Array): V;
}
export const text: Codec<string>;
export const json: Codec<any>;
export const bytes: Codec<Uint8Array>;

export type Consistency = "one" | "local_quorum" | "all" | "each_quorum" | "global_quorum";
export interface ReadOptions {
  consistency?: Consistency;
}
export interface DeleteOptions extends ReadOptions {
  /** Of an earlier answer: what it covers is removed, and nothing else. */
  context?: string;
}
export interface PutOptions extends ReadOptions {
  /** Of an earlier answer: what it covers is replaced. */
  context?: string;
  /** Seconds. */
  expiresIn?: number;
}

export interface Found<V> {
  /** Undefined if nothing is there. Of several values the merged one; without a merge a SiblingsError. */
  readonly value: V | undefined;
  readonly values: V[];
  /** Of a counter in a field of a map. */
  readonly count?: number;
  readonly context?: string;
  /** Seconds. */
  readonly expiresIn?: number;
}

interface Values<V> {
  /** With `maxAgeMs` an answer that this client got less than so long ago will do, but not in a session. */
  get(name: string, options?: ReadOptions & { maxAgeMs?: number }): Promise<Found<V>>;
  /** The context of what was written. */
  put(name: string, value: V, options?: PutOptions): Promise<string>;
  delete(name: string, options?: DeleteOptions): Promise<void>;
  /** Writes what `change` makes of the present value, in place of what was read. */
  update(name: string, change: (value: V | undefined) => V, options?: Omit<PutOptions, "context">): Promise<V>;
}

export interface Namespace<V> extends Values<V> {
  counter(key: string): Counter;
  set(key: string): MemberSet;
  map(key: string): FieldMap<V>;
  /** Keys and their types, in no order that means anything. */
  keys(options?: { prefix?: string }): AsyncGenerator<[string, ("kv" | "set" | "map" | "counter")[]]>;
}

export interface Counter {
  /** The new value, if it could be read. Values beyond 2^53 are rounded. */
  add(by?: number, options?: AddOptions): Promise<number | undefined>;
  /** 0 if nobody has added anything. */
  value(): Promise<number>;
  clear(): Promise<number>;
}
export interface AddOptions {
  /** What counts once, from whatever client: the number of an order. A random one if left out. */
  id?: string;
  /** `false`: without an id, which leaves no row behind. If it is not answered, it ends with a MaybeError. */
  exactlyOnce?: boolean;
}

/** Names from `from` to before `to`, in the order of their bytes. */
export interface Range {
  from?: string;
  to?: string;
  reverse?: boolean;
}

export interface MemberSet {
  add(member: string, options?: { expiresIn?: number }): Promise<void>;
  remove(member: string): Promise<void>;
  has(member: string): Promise<boolean>;
  members(range?: Range): AsyncGenerator<string>;
  /** How many were removed. */
  clear(): Promise<number>;
}

export interface FieldMap<V> extends Values<V> {
  counter(field: string): Counter;
  fields(range?: Range): AsyncGenerator<[string, Found<V>]>;
  clear(): Promise<number>;
}

export class MeridianError extends Error {
  readonly code: string;
}
/** The request is wrong; the message says what. */
export class BadRequestError extends MeridianError {}
/** No access token, or one that is not good. */
export class UnauthorizedError extends MeridianError {}
/** The access token does not grant this. */
export class ForbiddenError extends MeridianError {}
/** The key has too many siblings: read it, and write one value with the context. */
export class ConflictError extends MeridianError {}
/** The region that answered may lack what the session has seen in another one. */
export class NotYetError extends MeridianError {}
export class TooLargeError extends MeridianError {}
/** Too much is under way, here or there. */
export class OverloadedError extends MeridianError {}
/** No region could do it in time. */
export class UnavailableError extends MeridianError {}
/** Nobody answered in time. */
export class TimedOutError extends MeridianError {}
/** A write that may have happened, and may still surface. */
export class MaybeError extends MeridianError {}
/** One value was asked for where several were written concurrently. */
export class SiblingsError extends MeridianError {}
/** What is stored is not what the codec reads. */
export class UnreadableError extends MeridianError {}
