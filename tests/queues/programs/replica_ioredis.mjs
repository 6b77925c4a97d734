// Prints the node that ioredis takes for a replica, and how many jobs that one shows.
//
//     node replica_ioredis.mjs SENTINEL_PORT

import { createRequire } from "node:module";

const Redis = createRequire(new URL("../../redis/", import.meta.url))("ioredis");

const sentinels = [{ host: "127.0.0.1", port: Number(process.argv[2]) }];
const redis = new Redis({ sentinels, name: "any-name", role: "slave", maxRetriesPerRequest: null });
redis.on("error", (error) => console.error(error.message));
const jobs = await redis.scard("done:ioredis");
console.log(/^node:(\S+)/m.exec(await redis.info("server"))[1], String(jobs));
redis.disconnect();
