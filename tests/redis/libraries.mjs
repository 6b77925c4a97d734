// Runs redis-semaphore, socket.io's Redis adapter and node-redis 4. The same script passes against
// Redis.
//
//     node libraries.mjs 7131 7132        two nodes of one region

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';

import { createAdapter } from '@socket.io/redis-adapter';
import Redis from 'ioredis';
import { Mutex, Semaphore } from 'redis-semaphore';
import { createClient } from 'redis4';
import { Server } from 'socket.io';
import { io } from 'socket.io-client';

const ports = process.argv.slice(2).map(Number);
const connect = (i) => new Redis(ports[i % ports.length], '127.0.0.1');

async function semaphore() {
  const clients = [connect(0), connect(1)];
  const options = { acquireAttemptsLimit: 1, lockTimeout: 60_000 };
  const all = Array.from({ length: 8 }, (_, i) => new Semaphore(clients[i % 2], 'pool', 3, options));
  const acquired = await Promise.all(all.map((one) => one.tryAcquire()));
  assert.equal(acquired.filter(Boolean).length, 3);
  await all[acquired.indexOf(true)].release();
  assert.equal(await all[acquired.indexOf(false)].tryAcquire(), true);
  const mutexes = clients.map((client) => new Mutex(client, 'door', options));
  const held = await Promise.all(mutexes.map((one) => one.tryAcquire()));
  assert.deepEqual(held.sort(), [false, true]);
}

async function socketServer(i) {
  const http = createServer().listen(0, '127.0.0.1');
  await once(http, 'listening');
  const subscriber = connect(i);
  const server = new Server(http, { adapter: createAdapter(connect(i), subscriber) });
  const connected = once(server, 'connection');
  const client = io(`http://127.0.0.1:${http.address().port}`);
  await Promise.all([connected, once(client, 'connect'), subscriber.ping()]);
  return { server, client };
}

async function fetchSockets() {
  const both = [await socketServer(0), await socketServer(1)];
  const sockets = await both[0].server.fetchSockets();
  assert.deepEqual(sockets.map((one) => one.id).sort(), both.map((one) => one.client.id).sort());
}

async function scanIterator() {
  const client = await createClient({ socket: { host: '127.0.0.1', port: ports[0] } }).connect();
  const keys = Array.from({ length: 2000 }, (_, i) => `scanned:${i}`);
  await Promise.all(keys.map((key) => client.set(key, 'x')));
  await client.zAdd('board', keys.map((value, score) => ({ value, score })));
  const found = new Set();
  for await (const key of client.scanIterator({ MATCH: 'scanned:*', COUNT: 50 })) found.add(key);
  assert.deepEqual(found, new Set(keys));
  const members = new Set();
  for await (const { value } of client.zScanIterator('board')) members.add(value);
  assert.deepEqual(members, new Set(keys));
}

await semaphore();
await fetchSockets();
await scanIterator();
process.exit(0);
