// A shopping cart that keeps what was put into it, in whatever region.
//
//     node examples/cart.mjs ada add milk 2         two more of it
//     node examples/cart.mjs ada remove milk
//     node examples/cart.mjs ada show
//
// A cart is a map from articles to counters. Two devices that add at the same time, in two regions, both
// count; an article that is removed here while more of it is added there stays with what was added. Nothing
// has to be merged by the application. The client asks the nearest region, and another one when that is gone.
// REGIONS names a node of each region: REGIONS="http://127.0.0.1:7101 http://127.0.0.1:7201"

import { Client } from "../clients/js/index.js"; // or "meridian-client"

const nodes = (
  process.env.REGIONS ?? "http://127.0.0.1:7101 http://127.0.0.1:7201 http://127.0.0.1:7301"
).split(/\s+/);
const client = new Client({ regions: Object.fromEntries(nodes.map((node) => [node, [node]])) });

const [owner, command, article, count] = process.argv.slice(2);
if (!owner || !["add", "remove", "show"].includes(command) || (command !== "show" && !article)) {
  console.error("usage: node cart.mjs OWNER add ARTICLE [COUNT] | remove ARTICLE | show");
  process.exit(2);
}
const cart = client.namespace().map("cart:" + owner);
try {
  if (command === "add") await cart.counter(article).add(Number(count ?? 1));
  if (command === "remove") await cart.delete(article);
  for await (const [name, found] of cart.fields()) console.log(`${found.count} ${name}`);
} catch (error) {
  console.error(error.message);
  process.exitCode = 1;
}
