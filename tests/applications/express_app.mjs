// A shop with Express, which keeps everything at the one Redis of REDIS_URL.
//
//     node express_app.mjs PORT
import { appendFileSync } from "node:fs";
import { createServer } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";

import { createAdapter } from "@socket.io/redis-adapter";
import { Queue } from "bullmq";
import { RedisStore } from "connect-redis";
import express from "express";
import session from "express-session";
import Redis from "ioredis";
import { RateLimiterRedis } from "rate-limiter-flexible";
import { createClient } from "redis";
import Redlock from "redlock";
import { Server } from "socket.io";

const LOCK_MS = 10000;
const WORK_MS = 100;
const { REDIS_URL, REGION } = process.env;

// Pages share this connection with locks, ids and jobs. connect-redis takes only node-redis.
const redis = new Redis(REDIS_URL).on("error", console.error);
const sessions = await createClient({ url: REDIS_URL }).on("error", console.error).connect();
const limiter = new RateLimiterRedis({ storeClient: redis, points: 1000, duration: 900 });
const receipts = new Queue("receipts", { connection: redis }).on("error", console.error);

const app = express();
const server = createServer(app);
const io = new Server(server, { adapter: createAdapter(redis.duplicate(), redis.duplicate()) });
io.on("connection", (socket) => (socket.data.region = REGION));

const withSession = session({
  store: new RedisStore({ client: sessions }),
  secret: "only for this test",
  resave: false,
  saveUninitialized: false,
});

async function article(number) {
  const cached = await redis.get(`cache:article:${number}`);
  if (cached !== null) return cached;
  const text = `Article ${number}`;
  await redis.set(`cache:article:${number}`, text, "EX", 10);
  return text;
}

app.get("/page", withSession, async (request, response) => {
  const { consumedPoints } = await limiter.consume(request.query.visitor);
  request.session.views = (request.session.views ?? 0) + 1;
  const text = await article(request.query.article);
  response.json({ views: request.session.views, counted: consumedPoints, text });
});

app.get("/views", withSession, (request, response) => response.json(request.session.views ?? 0));

app.get("/order", async (request, response) => {
  const id = await redis.incr("ids:order");
  await receipts.add("receipt", { id }, { removeOnComplete: true });
  response.json(id);
});

// A file says from when to when the lock was certainly held, also if its release then fails.
app.get("/lock", async (request, response) => {
  // Redlock reports an error of the server as it does a lock that is taken, but for this event.
  let lock, fault;
  const redlock = new Redlock([redis], { retryCount: 0 });
  redlock.on("clientError", (error) => (fault = error));
  try {
    lock = await redlock.lock("locks:account:1", LOCK_MS);
  } catch (error) {
    if (fault || !(error instanceof Redlock.LockError)) throw fault ?? error;
    return response.json(false);
  }
  const since = Date.now();
  await sleep(WORK_MS);
  const until = Math.min(Date.now(), lock.expiration);
  appendFileSync("Express.holds", `${since},${until}\n`);
  await lock.unlock();
  response.json(true);
});

app.get("/announce", async (request, response) => {
  io.emit("news", request.query.text);
  response.json((await io.fetchSockets()).map((socket) => socket.data.region));
});

server.listen(Number(process.argv[2]), "127.0.0.1");
