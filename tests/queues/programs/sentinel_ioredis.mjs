// Writes each line of its input, and prints the node that ioredis is connected to.
//
//     node sentinel_ioredis.mjs SENTINEL_PORT...

import { createRequire } from "node:module";
import { createInterface } from "node:readline";

const Redis = createRequire(new URL("../../redis/", import.meta.url))("ioredis");

const sentinels = process.argv.slice(2).map((port) => ({ host: "127.0.0.1", port: Number(port) }));
const redis = new Redis({ sentinels, name: "any-name" });
redis.on("error", (error) => console.error(error.message));
for await (const job of createInterface({ input: process.stdin })) {
  await redis.sadd("done:ioredis", job);
  console.log(/^node:(\S+)/m.exec(await redis.info("server"))[1]);
}
redis.disconnect();
