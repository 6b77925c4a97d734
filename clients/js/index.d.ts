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
  /** Sends every call to this region, without failover. Conditions need it if the client has several regions. */
  region?: string;
}

/** A key, member or field. */
export type Name = string | Uint8Array;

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

/** At most one, and not together with `context`. A false condition throws PreconditionFailedError. */
export interface Condition {
  ifAbsent?: boolean;
  ifPresent?: boolean;
  /** Unchanged since the call that gave this context. An explicit `undefined`, as read from a missing key, means absent. */
  ifMatch?: string | undefined;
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
  get(name: Name, options?: ReadOptions & { maxAgeMs?: number }): Promise<Found<V>>;
  /** The context of what was written. */
  put(name: Name, value: V, options?: PutOptions & Condition): Promise<string>;
  delete(name: Name, options?: DeleteOptions & Omit<Condition, "ifAbsent">): Promise<void>;
  /** Writes what `change` makes of the present value, in place of what was read. */
  update(name: Name, change: (value: V | undefined) => V, options?: Omit<PutOptions, "context">): Promise<V>;
}

export interface Namespace<V> extends Values<V> {
  counter(key: Name): Counter;
  set(key: Name): MemberSet;
  map(key: Name): FieldMap<V>;
  /** Keys and their types, in no order that means anything. */
  keys(options?: { prefix?: string }): AsyncGenerator<[string, ("kv" | "set" | "map" | "counter")[]]>;
  /** Up to 1,000 concurrent operations, each with its own outcome. Throws only if none took effect. Not in a session. */
  batch<T extends readonly Operation<V>[] | []>(
    operations: T,
    options?: ReadOptions,
  ): Promise<{ -readonly [I in keyof T]: Outcome<ResultOf<T[I], V>> }>;
  /** One page of the change feed. Not in a session. */
  changes(options?: ChangesOptions): Promise<ChangePage<V>>;
  /** Page after page, empty ones included, until it is aborted or fails. */
  follow(options?: ChangesOptions): AsyncGenerator<ChangePage<V>>;
}

export type Operation<V> =
  | { op: "get" | "count"; key: Name; field?: Name }
  | { op: "put"; key: Name; field?: Name; value: V; context?: string; expiresIn?: number }
  | { op: "delete"; key: Name; field?: Name; context?: string }
  | { op: "contains" | "remove"; key: Name; member: Name }
  | { op: "add"; key: Name; member: Name; expiresIn?: number }
  | ({ op: "increment"; key: Name; field?: Name; by?: number } & AddOptions);

interface Results<V> {
  get: Found<V>;
  put: string;
  delete: undefined;
  contains: boolean;
  add: undefined;
  remove: undefined;
  count: number;
  increment: number | undefined;
}
type ResultOf<O, V> = O extends { op: keyof Results<V> } ? Results<V>[O["op"]] : never;

/** What the single call would have returned or thrown. */
export type Outcome<R> = { ok: true; result: R; error?: undefined } | { ok: false; result?: undefined; error: Error };

export interface ChangesOptions {
  /** A page's cursor, or "now". By default the feed starts with all existing data. */
  after?: string;
  /** Seconds to wait for a change after a cursor, at most 50. The default is 0 for `changes` and 20 for `follow`. */
  wait?: number;
  /** Makes the call throw the signal's reason. */
  signal?: AbortSignal;
}

export interface ChangePage<V> {
  readonly changes: Change<V>[];
  /** Save it after processing the changes. It names its region. */
  readonly cursor: string;
  /** Whether to read on at once. */
  readonly more: boolean;
}

/** The current state of what changed. Names that are not UTF-8 are bytes. Values are decoded on access. */
export interface Change<V> extends Omit<Found<V>, "context"> {
  readonly key: Name;
  readonly type: "kv" | "set" | "map" | "counter" | "zset";
  readonly field?: Name;
  readonly member?: Name;
  readonly score?: number;
  readonly deleted: boolean;
  /** The change is about a whole collection. */
  readonly whole: boolean;
  /** The value did not fit into the page: read it separately. */
  readonly tooLarge: boolean;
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
  add(member: Name, options?: { expiresIn?: number }): Promise<void>;
  remove(member: Name): Promise<void>;
  has(member: Name): Promise<boolean>;
  members(range?: Range): AsyncGenerator<string>;
  /** How many were removed. */
  clear(): Promise<number>;
}

export interface FieldMap<V> extends Values<V> {
  counter(field: Name): Counter;
  fields(range?: Range): AsyncGenerator<[string, Found<V>]>;
  clear(): Promise<number>;
}

export class MeridianError extends Error {
  readonly code: string;
}
/** The request is wrong; the message says what. */
export class BadRequestError extends MeridianError {}
/** A feed cursor or increment id is too old. */
export class GoneError extends BadRequestError {}
/** The condition was false, and nothing was written. */
export class PreconditionFailedError extends MeridianError {}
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
