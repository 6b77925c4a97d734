// Works on the jobs of express_app.mjs, and notes each in a file.
import { appendFileSync } from "node:fs";

import { Worker } from "bullmq";
import Redis from "ioredis";

const connection = new Redis(process.env.REDIS_URL, { maxRetriesPerRequest: null });
const note = async (job) => appendFileSync("Express.jobs", `${job.data.id}\n`);
const worker = new Worker("receipts", note, { connection, concurrency: 4 });
worker.on("error", console.error);
process.on("SIGTERM", () => worker.close().then(() => process.exit()));
