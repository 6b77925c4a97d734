// Asks the process that this page came from, and through it all others: with the access token that was given,
// if the system wants one.

const KEPT = "meridian-token";

export class Refused extends Error {}

export function useToken(token) {
  sessionStorage.setItem(KEPT, token);
}

export async function ask(path, { reviver, ...options } = {}) {
  const token = sessionStorage.getItem(KEPT);
  if (/[^!-~]/.test(token ?? "")) throw new Refused("This is no access token: it has spaces, curly quotes or other such characters.");
  const headers = token ? { Authorization: `Bearer ${token}` } : {};
  const reply = await fetch(path, { cache: "no-store", ...options, headers });
  const body = bodyOf(await reply.text(), reviver);
  if (reply.status === 401) throw new Refused(token ? body.message : "");
  return { status: reply.status, body };
}

function bodyOf(text, reviver) {
  try {
    return JSON.parse(text, reviver);
  } catch {
    return {};
  }
}

// What another process answers.
export function askAt(process, path, options) {
  return ask(`at/${process}${/\/\.\.?(\?|$)/.test(path) ? "/?" : ""}${path}`, options);
}

// The answer of the first of them that gives one, and who it was.
export async function askOneOf(processes, path, options) {
  let last = { status: 502, body: { message: "none of its nodes responds" } };
  for (const { name } of processes) {
    last = { ...await askAt(name, path, options), name };
    if (last.status !== 502 && last.status !== 503) return last;
  }
  return last;
}
