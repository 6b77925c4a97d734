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
