// Has BullMQ clear large backlogs, each of which it handles in one script or transaction.
//
//     node bullmq_backlog.mjs URL

import assert from "node:assert/strict";
import { createRequire } from "node:module";
import { setTimeout as sleep } from "node:timers/promises";

const require = createRequire(new URL("../../redis/", import.meta.url));
const { FlowProducer, Queue, Worker } = require("bullmq");

const options = { connection: { url: process.argv[2] } };
const queue = new Queue("backlog", options);
const jobs = (count) => Array.from({ length: count }, (_, data) => ({ name: "job", queueName: queue.name, data }));

function check(what, expected, found) {
  assert.deepEqual(found, expected, what);
  console.log(what);
}

async function add(count) {
  for (let added = 0; added < count; added += 1000) await queue.addBulk(jobs(1000));
}

async function countsAtRest() {
  while ((await queue.getJobCountByTypes("waiting", "active")) !== 0) await sleep(200);
  return queue.getJobCounts("completed", "failed");
}

await add(50_000);
await queue.drain();
check("drain removes 50,000 jobs", 0, await queue.count());

const flows = new FlowProducer(options);
await flows.add({ name: "parent", queueName: queue.name, children: jobs(10_000) });
check("a flow of 10,000 jobs is added", 10_000, await queue.getWaitingCount());

await add(15_000);
const worker = new Worker(queue.name, async () => {}, { ...options, concurrency: 200 });
check("25,000 jobs and their parent run", { completed: 25_001, failed: 0 }, await countsAtRest());
await queue.add("last", {}, { removeOnComplete: 1 });
check("one job removes them all", { completed: 1, failed: 0 }, await countsAtRest());
await Promise.all([worker, flows, queue].map((part) => part.close()));
