// A shop of two regions whose users stay logged in: a web server in each, with express-session and
// connect-redis, that keeps sessions in its own region.
//
//     node session.mjs login 7131 7231     logs in here, waits until it is logged in there; prints
//                                          the cookie
//     node session.mjs stay 7231 COOKIE    prints who that is, as the server there knows

import { createServer } from "node:http";
import { setTimeout as pause } from "node:timers/promises";
import { RedisStore } from "connect-redis";
import session from "express-session";
import { createClient } from "redis";

async function shop(port) {
  const client = await createClient({ url: `redis://127.0.0.1:${port}` }).connect();
  const withSession = session({
    store: new RedisStore({ client }),
    secret: "of all regions",
    resave: false,
    saveUninitialized: false,
    cookie: { maxAge: 600_000 },
  });
  const server = createServer((request, response) => {
    withSession(request, response, () => {
      if (request.url.startsWith("/login/")) request.session.user = request.url.slice(7);
      response.end(request.session.user ?? "nobody");
    });
  });
  await new Promise((listening) => server.listen(0, "127.0.0.1", listening));
  return `http://127.0.0.1:${server.address().port}`;
}

const ask = async (url, cookie = "") => await fetch(url, { headers: { cookie } });

const [what, port, other] = process.argv.slice(2);
const here = await shop(port);
if (what === "login") {
  const there = await shop(other);
  const cookie = (await ask(`${here}/login/ada`)).headers.get("set-cookie").split(";")[0];
  while ((await (await ask(there, cookie)).text()) !== "ada") await pause(20);
  console.log(cookie);
} else {
  console.log(await (await ask(here, other)).text());
}
process.exit(0);
