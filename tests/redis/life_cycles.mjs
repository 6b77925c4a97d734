// What applications do with the clients of Redis that they have: each client lives through its own
// case against a real region. Prints a line for each that went well, and ends with 1 at the first
// that did not.
//
//     node life_cycles.mjs 7131 7132 7133        ports of the region's nodes

import assert from "node:assert/strict";
import { setTimeout as pause } from "node:timers/promises";
import rateLimit from "@fastify/rate-limit";
import KeyvRedis from "@keyv/redis";
import { RedisStore } from "connect-redis";
import Fastify from "fastify";
import Redis from "ioredis";
import Keyv from "keyv";
import koaRedis from "koa-redis";
import { RedisStore as LimitStore } from "rate-limit-redis";
import flexible from "rate-limiter-flexible";
import { createClient, createCluster } from "redis";
import Redlock from "redlock";

const ports = process.argv.slice(2).map(Number);
const url = (port) => `redis://127.0.0.1:${port}`;

// Clients tell of lost connections by events; here one is a failure.
function watched(client) {
  client.on("error", (error) => {
    console.error(error);
    process.exit(1);
  });
  return client;
}

const atEachNode = () => ports.map((port) => watched(new Redis(port)));
const times = (count, act) => Promise.all(Array.from({ length: count }, (_, i) => act(i)));

const cases = {
  async "node-redis"() {
    const client = await watched(createClient({ url: url(ports[0]), RESP: 3 })).connect();
    await client.set("nr:name", "Ada", { expiration: { type: "EX", value: 100 } });
    assert.equal(await client.get("nr:name"), "Ada");
    assert.equal(await client.expire("nr:name", 50), 1);
    const left = await client.ttl("nr:name");
    assert.ok(left >= 40 && left <= 50, `${left} s are left`);
    assert.equal(await client.getEx("nr:name", { type: "PERSIST" }), "Ada");
    assert.equal(await client.ttl("nr:name"), -1);
    assert.equal(await client.hSet("nr:cart", { milk: "2", bread: "1" }), 2);
    assert.deepEqual({ ...(await client.hGetAll("nr:cart")) }, { bread: "1", milk: "2" });
    assert.equal(await client.sAdd("nr:tags", ["new", "sale"]), 2);
    const keys = [];
    for await (const page of client.scanIterator({ MATCH: "nr:*", COUNT: 100 })) keys.push(...page);
    assert.deepEqual(keys.sort(), ["nr:cart", "nr:name", "nr:tags"]);
    const counts = await Promise.all(Array.from({ length: 20 }, () => client.incr("nr:visits")));
    assert.equal(Math.max(...counts), 20);
    assert.equal(await client.del(["nr:name", "nr:cart", "nr:tags", "nr:visits"]), 4);
    await client.close();
  },

  async "node-redis, published"() {
    const listener = await watched(createClient({ url: url(ports[0]) })).connect();
    const speaker = await watched(createClient({ url: url(ports[1]) })).connect();
    const heard = [];
    await listener.subscribe("nr:news", (message) => heard.push(message));
    await listener.pSubscribe("nr:n*", (message, channel) => heard.push(`${channel} ${message}`));
    assert.equal(await speaker.publish("nr:news", "hello"), 2);
    assert.equal((await speaker.pubSubNumSub(["nr:news"]))["nr:news"], 1);
    while (heard.length < 2) await pause(5);
    assert.deepEqual(heard.sort(), ["hello", "nr:news hello"]);
    await listener.unsubscribe("nr:news");
    assert.equal(await speaker.publish("nr:news", "again"), 1);
    await listener.close();
    await speaker.close();
  },

  async "node-redis, cluster"() {
    const cluster = createCluster({ rootNodes: [{ url: url(ports[0]) }] });
    await watched(cluster).connect();
    assert.ok(cluster.masters.length >= 2, "it has found the other nodes");
    const keys = Array.from({ length: 30 }, (_, i) => `nc:${i}`);
    await Promise.all(keys.map((key) => cluster.set(key, key)));
    assert.deepEqual(await Promise.all(keys.map((key) => cluster.get(key))), keys);
    await Promise.all(keys.map((key) => cluster.del(key)));
    await cluster.close();
  },

  async ioredis() {
    const client = watched(new Redis(ports[0], { maxRetriesPerRequest: 1 }));
    assert.equal(await client.set("io:name", "Ada", "PX", 100_000), "OK");
    assert.equal(await client.getBuffer("io:name").then(String), "Ada");
    const replies = await client.pipeline().incrby("io:n", 5).get("io:n").sadd("io:s", "a").exec();
    assert.deepEqual(replies, [[null, 5], [null, "5"], [null, 1]]);
    assert.deepEqual(await client.mget("io:name", "io:none"), ["Ada", null]);
    await assert.rejects(client.lpush("io:list", "x"), /a queue needs one owner/);
    assert.equal(await client.unlink("io:name", "io:n", "io:s"), 3);
    await client.quit();
  },

  async "ioredis, published"() {
    const listener = watched(new Redis(ports[2]));
    const speaker = watched(new Redis(ports[0]));
    const heard = new Promise((resolve) => {
      listener.on("message", (channel, message) => resolve([channel, message]));
    });
    assert.equal(await listener.subscribe("io:news"), 1);
    assert.equal(await speaker.publish("io:news", "hello"), 1);
    assert.deepEqual(await heard, ["io:news", "hello"]);
    await listener.quit();
    await speaker.quit();
  },

  async "ioredis, cluster"() {
    const cluster = watched(new Redis.Cluster([{ host: "127.0.0.1", port: ports[0] }]));
    const keys = Array.from({ length: 30 }, (_, i) => `ic:${i}`);
    await Promise.all(keys.map((key) => cluster.set(key, key)));
    assert.deepEqual(await Promise.all(keys.map((key) => cluster.get(key))), keys);
    assert.ok(cluster.nodes("master").length >= 2, "it has found the other nodes");
    await Promise.all(keys.map((key) => cluster.del(key)));
    await cluster.quit();
  },

  async "connect-redis"() {
    const client = await watched(createClient({ url: url(ports[1]) })).connect();
    const store = new RedisStore({ client, prefix: "cr:" });
    const session = { user: "Ada", cookie: { expires: new Date(Date.now() + 60_000) } };
    await store.set("1", session);
    assert.equal((await store.get("1")).user, "Ada");
    session.cookie.expires = new Date(Date.now() + 600_000);
    await store.touch("1", session);
    assert.ok((await client.ttl("cr:1")) > 500);
    assert.equal(await store.length(), 1);
    assert.equal((await store.all())[0].id, "1");
    await store.clear();
    assert.equal(await store.get("1"), null);
    await client.close();
  },

  async "@keyv/redis"() {
    const keyv = watched(new Keyv(new KeyvRedis(url(ports[2])), { namespace: "kv" }));
    assert.equal(await keyv.set("page", { title: "Home" }, 60_000), true);
    assert.deepEqual(await keyv.get("page"), { title: "Home" });
    assert.equal(await keyv.has("page"), true);
    assert.equal(await keyv.delete("page"), true);
    assert.equal(await keyv.get("page"), undefined);
    await keyv.disconnect();
  },

  async "ioredis, transactions"() {
    const clients = atEachNode();
    await times(3, async (i) => {
      for (let done = 0; done < 10; ) {
        const [, before] = await Promise.all([clients[i].watch("tx:n"), clients[i].get("tx:n")]);
        if (await clients[i].multi().set("tx:n", Number(before) + 1).exec()) ++done;
      }
    });
    assert.equal(await clients[0].get("tx:n"), "30");
  },

  async "koa-redis"() {
    const store = koaRedis({ port: ports[1] });
    await store.set("koa:1", { user: "Ada" }, 60_000);
    assert.deepEqual(await store.get("koa:1"), { user: "Ada" });
    await store.destroy("koa:1");
    assert.equal(await store.get("koa:1"), null);
  },

  async "rate-limit-redis"() {
    const stores = atEachNode().map((client) => new LimitStore({ sendCommand: (...words) => client.call(...words) }));
    for (const store of stores) store.init({ windowMs: 60_000 });
    const hits = await times(30, async (i) => (await stores[i % 3].increment("ada")).totalHits);
    assert.deepEqual(hits.sort((a, b) => a - b), await times(30, (i) => i + 1));
    await stores[0].decrement("ada");
    assert.equal((await stores[1].get("ada")).totalHits, 29);
    await stores[2].resetKey("ada");
    assert.equal((await stores[0].increment("ada")).totalHits, 1);
  },

  async "rate-limiter-flexible"() {
    const limiters = atEachNode().map((storeClient) => new flexible.RateLimiterRedis({ storeClient, points: 10, duration: 60 }));
    const refused = (why) => (why instanceof Error ? Promise.reject(why) : false);
    const passed = await times(30, (i) => limiters[i % 3].consume("ada").catch(refused));
    assert.equal(passed.filter(Boolean).length, 10);
    assert.equal((await limiters[0].get("ada")).consumedPoints, 30);
    await limiters[1].block("ada", 1);
    while (await limiters[2].get("ada")) await pause(50);
    assert.equal((await limiters[0].consume("ada")).remainingPoints, 9);
  },

  async "@fastify/rate-limit"() {
    const app = Fastify();
    await app.register(rateLimit, { max: 2, timeWindow: 2000, redis: atEachNode()[1] });
    app.get("/", async () => "hello");
    const visit = async () => (await app.inject("/")).statusCode;
    assert.deepEqual((await times(3, visit)).sort(), [200, 200, 429]);
    while ((await visit()) !== 200) await pause(100);
  },

  async redlock() {
    const [first, second] = atEachNode().map((client) => new Redlock([client], { retryCount: 0 }));
    const lock = await first.lock("lock:stock", 30_000);
    await assert.rejects(second.lock("lock:stock", 30_000), /attempts to lock/);
    await (await lock.extend(60_000)).unlock();
    await (await second.lock("lock:stock", 30_000)).unlock();
  },
};

for (const [name, run] of Object.entries(cases)) {
  const deadline = setTimeout(() => {
    console.error(`${name}: not done after 20 seconds`);
    process.exit(1);
  }, 20_000);
  try {
    await run();
  } catch (error) {
    console.error(`${name}:`, error);
    process.exit(1);
  }
  clearTimeout(deadline);
  console.log(`${name}: well`);
}
process.exit(0);
