import assert from "node:assert/strict";
import { getEventListeners, once } from "node:events";
import { createServer } from "node:http";
import { test } from "node:test";
import { Client } from "../index.js";

test("Aborting a long poll closes its connection and throws the reason", { timeout: 40_000 }, async (t) => {
  const stop = new AbortController();
  const reason = new Error("enough");
  const closed = [];
  const server = createServer((request, response) => {
    if (request.url === "/ready/region") return response.end("{}");
    closed.push(once(response, "close"));
    return stop.abort(reason);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.after(() => {
    server.close(); // In Node 18 this returns nothing.
    server.closeAllConnections();
  });
  const client = new Client({ regions: { here: [`http://127.0.0.1:${server.address().port}`] } });
  await assert.rejects(client.namespace().changes({ after: "A", wait: 50, signal: stop.signal }), reason);
  assert.equal((await Promise.all(closed)).length, 1);
  assert.deepEqual(getEventListeners(stop.signal, "abort"), []);
});
