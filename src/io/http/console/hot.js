// The keys that are read and written most, of all nodes together.

import { askAt } from "./ask.js";
import { make, table } from "./dom.js";
import { count } from "./format.js";

const SHOWN = 15;

function addUp(pages, use) {
  const keys = new Map();
  for (const { node, [use]: list } of pages) {
    for (const hot of list) {
      const id = JSON.stringify([hot.namespace, hot.key]);
      const known = keys.get(id) ?? { ...hot, per_second: 0, most: 0 };
      if (hot.per_second > known.most) Object.assign(known, { most: hot.per_second, node });
      known.per_second += hot.per_second;
      keys.set(id, known);
    }
  }
  return [...keys.values()].sort((a, b) => b.per_second - a.per_second).slice(0, SHOWN);
}

const rate = (perSecond) => (perSecond < 10 ? perSecond.toFixed(1) : count(perSecond));

function listOf(title, keys) {
  if (!keys.length) return make("div", {}, make("h3", {}, title), make("p", { class: "quiet" }, "No hot keys."));
  return make("div", {}, make("h3", {}, title), table(["Key", "Namespace", "Requests/s", "Busiest node"],
    keys.map(({ key, namespace, per_second, node }) => [key, namespace, rate(per_second), node])));
}

export async function hottest(model) {
  const nodes = model.regions.flatMap((region) => region.nodes).filter(({ status }) => status);
  const answers = await Promise.all(nodes.map(({ name }) => askAt(name, "/hot")));
  const refusal = answers.find(({ status }) => status === 403);
  if (refusal && !answers.some(({ status }) => status === 200)) throw new Error(refusal.body.message);
  const pages = answers.filter(({ status }) => status === 200).map(({ body }) => body);
  return [make("div", { class: "pair" }, listOf("Read", addUp(pages, "read")), listOf("Written", addUp(pages, "written")))];
}
