// Takes BullMQ through the life cycles of its jobs and workers.
//
//     node bullmq_life.mjs PRODUCER_URL WORKER_URL

import assert from "node:assert/strict";
import { fork } from "node:child_process";
import { once } from "node:events";
import { createRequire } from "node:module";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { isDeepStrictEqual } from "node:util";

const require = createRequire(new URL("../../redis/", import.meta.url));
const { FlowProducer, Queue, QueueEvents, Worker } = require("bullmq");
const Redis = require("ioredis");

const BULK = 2000;
const WORKED = 300;
const PATIENCE_MS = 90_000;
const [producerUrl, workerUrl, role] = process.argv.slice(2);
const producing = { connection: { url: producerUrl } };
const working = { connection: { url: workerUrl } };
const opened = [];

function check(what, expected, found) {
  assert.deepEqual(found, expected, `${what}: ${JSON.stringify(found)?.slice(0, 500)}`);
  console.log(what);
}

async function until(what, expected, look) {
  const deadline = Date.now() + PATIENCE_MS;
  let found;
  while (!isDeepStrictEqual((found = await look()), expected) && Date.now() < deadline) await sleep(50);
  check(what, expected, found);
}

// BullMQ reports an error of a background command only by this event, and then goes on.
function open(part) {
  part.on("error", (error) => {
    console.error(error);
    process.exit(1);
  });
  opened.push(part);
  return part;
}

const work = (queue, processor, options) => open(new Worker(queue.name, processor, { ...working, ...options }));
const range = (count) => Array.from({ length: count }, (_, number) => number);
const addMany = (queue, count, opts) => queue.addBulk(range(count).map((data) => ({ name: "many", data, opts })));
const finished = (job, events) => job.waitUntilFinished(events, PATIENCE_MS);

async function eventsOf(queue) {
  const events = open(new QueueEvents(queue.name, { ...producing, lastEventId: "0" }));
  await events.waitUntilReady();
  return events;
}

async function results(queue) {
  const events = await eventsOf(queue);
  const progress = [];
  events.on("progress", ({ data }) => progress.push(data));
  work(queue, async (job) => {
    await job.updateProgress(50);
    await job.log("halfway");
    return { sum: job.data.a + job.data.b };
  });
  const job = await queue.add("sum", { a: 2, b: 3 });
  check("a result comes back", { sum: 5 }, await finished(job, events));
  await until("progress is an event", [50], () => progress);
  check("the log is kept", { logs: ["halfway"], count: 1 }, await queue.getJobLogs(job.id));
  // This reads CLIENT LIST, which shows the clients of one node.
  check("the worker is listed", 1, await open(new Queue(queue.name, working)).getWorkersCount());
  assert.match(await queue.exportPrometheusMetrics(), /state="completed"\} 1\b/);
}

async function retries(queue) {
  const events = await eventsOf(queue);
  let isMended = false;
  work(queue, async (job) => {
    if (job.attemptsMade < 2 && !isMended) throw new Error("not yet");
    return job.attemptsMade;
  });
  const retried = await queue.add("retried", {}, { attempts: 3, backoff: { type: "exponential", delay: 50 } });
  check("the third attempt succeeds", 2, await finished(retried, events));
  const failed = await queue.add("failed", {});
  await assert.rejects(finished(failed, events), /not yet/);
  check("a failure is kept", ["not yet"], (await queue.getFailed()).map((job) => job.failedReason));
  isMended = true;
  await queue.retryJobs();
  await until("it is retried on request", "completed", () => failed.getState());
}

async function delays(queue) {
  const ran = [];
  work(queue, async (job) => void ran.push(job.name));
  const far = await queue.add("far", {}, { delay: 3_600_000 });
  await queue.add("near", {}, { delay: 300 });
  await until("only the job that is due runs", ["near"], () => ran);
  await far.promote();
  await until("a promoted job runs", ["near", "far"], () => ran);
  await queue.upsertJobScheduler("ticks", { every: 200, limit: 3 }, { name: "tick" });
  await until("a scheduler repeats its job", ["tick", "tick", "tick"], () => ran.slice(2));
  check("it is removed", true, await queue.removeJobScheduler("ticks"));
}

async function priorities(queue) {
  await queue.pause();
  for (const priority of [3, 1, 2]) await queue.add("ranked", priority, { priority });
  for (const data of [4, 5]) await queue.add("single", data, { priority: 4, deduplication: { id: "one" } });
  check("priorities are counted", { 1: 1, 4: 1 }, await queue.getCountsPerPriority([1, 4]));
  const ran = [];
  await work(queue, async (job) => void ran.push(job.data)).waitUntilReady();
  check("a paused queue keeps its jobs", [true, 4], [await queue.isPaused(), await queue.count()]);
  await queue.resume();
  await until("jobs run by priority, without the duplicate", [1, 2, 3, 4], () => ran);
}

async function flows(queue) {
  const events = await eventsOf(queue);
  work(queue, async (job) => Object.values(await job.getChildrenValues()).reduce((a, b) => a + b, job.data));
  const node = (data, children) => ({ name: "add", queueName: queue.name, data, children });
  const { job } = await open(new FlowProducer(producing)).add(node(1, [node(2, [node(4)]), node(8)]));
  check("a parent gets its children's results", 15, await finished(job, events));
}

async function shutdown(queue) {
  let release;
  const worker = work(queue, () => new Promise((resolve) => (release = resolve)));
  const jobs = await addMany(queue, 2);
  await until("a job is active", true, () => release !== undefined);
  const closed = worker.close();
  release();
  await closed;
  check("a closing worker ends its job, and takes no other", ["completed", "waiting"],
    await Promise.all(jobs.map((job) => job.getState())));
}

// With the defaults of these two intervals, a stalled job would wait for up to a minute.
const SHORT_LOCKS = { lockDuration: 1000, stalledInterval: 500 };

async function killed(queue) {
  const job = await queue.add("orphan", {});
  const victim = fork(fileURLToPath(import.meta.url), [producerUrl, workerUrl, "victim"]);
  await once(victim, "message");
  victim.kill("SIGKILL");
  await once(victim, "exit");
  work(queue, async () => "rescued", { stalledInterval: SHORT_LOCKS.stalledInterval });
  check("the job of a killed worker runs again", "rescued", await finished(job, await eventsOf(queue)));
}

async function bulk(queue) {
  await addMany(queue, BULK);
  await addMany(queue, BULK, { delay: 3_600_000 });
  check("bulks are counted", { waiting: BULK, delayed: BULK }, await queue.getJobCounts("waiting", "delayed"));
  check("clean removes delayed jobs", BULK, (await queue.clean(0, 0, "delayed")).length);
  check("clean keeps to its limit", 100, (await queue.clean(0, 100, "wait")).length);
  await queue.drain();
  check("drain removes the rest", 0, await queue.count());

  const ran = [];
  await addMany(queue, WORKED);
  const worker = work(queue, async (job) => void ran.push(job.data), { concurrency: 100 });
  await until("a bulk is completed", WORKED, () => queue.getCompletedCount());
  await worker.close();
  check("each job has run once", range(WORKED), ran.sort((a, b) => a - b));
  check("all are listed", WORKED, (await queue.getCompleted(0, -1)).length);
  check("clean removes completed jobs", WORKED, (await queue.clean(0, 0, "completed")).length);

  // A flow is one transaction, with a script for each job.
  const node = (children) => ({ name: "part", queueName: queue.name, children });
  await open(new FlowProducer(producing)).add(node(range(BULK).map(() => node())));
  check("a wide flow is added", BULK, await queue.getWaitingCount());
  check("none of its jobs is an orphan", 0, await queue.removeOrphanedJobs());
  await queue.obliterate();
  const redis = new Redis(producerUrl);
  check("obliterate leaves no key", [], await redis.keys(`bull:${queue.name}:*`));
  redis.disconnect();
}

if (role === "victim") {
  new Worker("killed", () => new Promise(() => process.send("began")), { ...working, ...SHORT_LOCKS });
} else {
  for (const life of [results, retries, delays, priorities, flows, shutdown, killed, bulk]) {
    await life(open(new Queue(life.name, producing)));
    await Promise.all(opened.splice(0).map((part) => part.close()));
  }
}
