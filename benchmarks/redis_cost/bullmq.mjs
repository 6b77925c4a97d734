// Adds jobs to BullMQ one by one while workers complete them, and prints the seconds that this took.
//
//     node bullmq.mjs SERVER JOBS PORT...
//
// Three producers and three workers are spread over the ports. Each has 16 jobs in flight.

import { randomBytes } from "node:crypto";
import { createRequire } from "node:module";

const load = createRequire(new URL("../../tests/redis/", import.meta.url));
const { Queue, Worker } = load("bullmq");

const IN_FLIGHT = 16;
const PATIENCE_MS = 600_000;
const [jobs, ...ports] = process.argv.slice(3).map(Number);
const name = `jobs-${process.pid}`;

// BullMQ does not run unchanged on Kvrocks 2.14, which reports version 4.0 and lacks `MAXLEN ~`.
const isKvrocks = process.argv[2] === "Kvrocks";
if (isKvrocks) {
  for (const script of Object.values(load("bullmq/dist/cjs/scripts"))) {
    script.content = script.content.replace(/["']~["'],/g, "");
  }
}

const settings = [0, 1, 2].map((at) => ({
  connection: { url: `redis://127.0.0.1:${ports[at % ports.length]}`, skipVersionCheck: isKvrocks },
}));

/** @param {unknown} error */
function fail(error) {
  console.error(error);
  process.exit(1);
}

const queues = settings.map((options) => new Queue(name, options));
const workers = settings.map((options) => new Worker(name, async () => {}, { ...options, concurrency: IN_FLIGHT }));
const parts = [...queues, ...workers];
for (const part of parts) part.on("error", fail);
setTimeout(fail, PATIENCE_MS, "the jobs were not completed").unref();
await Promise.all(parts.map((part) => part.waitUntilReady()));

let added = 0;
let completed = 0;
const allCompleted = new Promise((resolve) => {
  for (const worker of workers) worker.on("completed", () => ++completed === jobs && resolve(undefined));
});
const began = performance.now();
await Promise.all(queues.flatMap((queue) => Array.from({ length: IN_FLIGHT }, async () => {
  while (added++ < jobs) await queue.add("job", randomBytes(50).toString("hex"), { removeOnComplete: true });
})));
await allCompleted;
console.log((performance.now() - began) / 1000);
await Promise.all(parts.map((part) => part.close()));
