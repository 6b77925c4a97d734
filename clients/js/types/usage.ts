// Not run, only compiled: `scripts/lint --types`. What users of TypeScript write has to fit index.d.ts.

import { Client, Found, json, MaybeError } from "../index.js";

interface Session {
  user: string;
}

const client = new Client({ regions: { "us-east": ["http://127.0.0.1:7101"] }, token: () => "secret" });
const sessions = client.namespace<Session>("sessions", { codec: json, merge: (all) => all[0] });

export async function userOf(name: string): Promise<string | undefined> {
  const found: Found<Session> = await sessions.get(name);
  await sessions.put(name, { user: "ada" }, { expiresIn: 60, context: found.context });
  return found.value?.user;
}

export async function articlesOf(cart: string): Promise<[string, number | undefined][]> {
  const articles: [string, number | undefined][] = [];
  for await (const [article, { count }] of client.namespace().map(cart).fields()) articles.push([article, count]);
  return articles;
}

export async function cartOf(cookie: string | undefined): Promise<[string | undefined, string]> {
  const user = client.session(cookie);
  const { value } = await user.namespace().get("cart");
  return [value, user.token];
}

export const mayHaveHappened = (error: unknown): boolean => error instanceof MaybeError && error.code === "maybe";

export async function renew(name: Uint8Array): Promise<number | undefined> {
  const [login, visits] = await sessions.batch([{ op: "get", key: name }, { op: "increment", key: "visits" }]);
  if (login.ok) await sessions.put(name, { user: login.result.values[0].user }, { ifMatch: login.result.context });
  // @ts-expect-error A put needs a value of the namespace's type.
  await sessions.batch([{ op: "put", key: name, value: 1 }]);
  return visits.result;
}

export async function* users(signal: AbortSignal): AsyncGenerator<string | undefined, void, undefined> {
  for await (const { changes } of sessions.follow({ after: "now", signal })) yield* changes.map((one) => one.value?.user);
}
