// Keeps writing with the client that a module of settings exports, and prints its node each time.
//
//     node following.mjs SETTINGS

import { setTimeout } from "node:timers/promises";

const print = console.log;
console.log = console.error; // node-redis logs its failures there.
const { client } = await import(process.argv[2]);
for (;;) {
  try {
    await client.incr("writes");
    print(/^node:(\S+)/m.exec(await client.info("server"))[1]);
  } catch (error) {
    console.error(error.message);
  }
  await setTimeout(200);
}
