// What a changed topology file would do. It is only looked at: the command line applies it.

import { askAt, askOneOf } from "./ask.js";
import { make, table } from "./dom.js";
import { bytes, count, plural, shellWord } from "./format.js";

// How much each partition of a region holds: the larger figure, where nodes differ.
async function sizesOf(nodes) {
  const sizes = new Map();
  await Promise.all(nodes.map(async ({ name }) => {
    for (let next = ""; next !== null;) {
      const { status, body } = await askAt(name, `/topology/sizes${next && `/${next}`}`);
      if (status !== 200) return;
      for (const { placement, partition, bytes: size } of body.sizes) {
        const id = `${placement}/${partition}`;
        sizes.set(id, Math.max(size, sizes.get(id) ?? 0));
      }
      next = body.next;
    }
  }));
  return sizes;
}

function flowsOf(moves, sizes) {
  const flows = new Map();
  for (const { from, to, placement, partition } of moves) {
    const id = `${from} ${to}`;
    const flow = flows.get(id) ?? { from, to, copies: 0, bytes: 0 };
    flow.copies += 1;
    flow.bytes += to ? sizes.get(`${placement}/${partition}`) ?? 0 : 0;
    flows.set(id, flow);
  }
  return [...flows.values()];
}

async function regionPlan([name, plan], model) {
  if (!plan.moves.length) return make("div", {}, make("h3", {}, name), make("p", {}, "Nothing moves."));
  const region = model.regions.find((each) => each.name === name);
  const flows = flowsOf(plan.moves, await sizesOf((region?.nodes ?? []).filter(({ status }) => status)));
  const carried = flows.filter(({ to }) => to);
  const total = carried.reduce((sum, flow) => sum + flow.bytes, 0);
  const copies = carried.reduce((sum, flow) => sum + flow.copies, 0);
  return make("div", {}, make("h3", {}, name),
    make("p", {}, `${count(copies)} of ${plural(plan.copies, "replica")} move, about ${bytes(total)}.`),
    table(["From", "To", "Replicas", "Bytes"], flows.map((flow) => [flow.from ?? "–", flow.to ?? "–", count(flow.copies), flow.to ? bytes(flow.bytes) : "–"])),
    table(["Node", "Replicas before", "After"], plan.nodes.map((node) => [node.name, count(node.before), count(node.after)])));
}

function lines(title, texts, level) {
  return texts.length ? [make("h3", { class: level }, title), make("ul", {}, texts.map((text) => make("li", {}, text)))] : [];
}

export async function planOf(file, model) {
  const nodes = model.regions.flatMap((region) => region.nodes).filter(({ status }) => status?.ready);
  const { status, body } = await askOneOf(nodes, "/topology/plan", { method: "POST", body: await file.text() });
  if (status !== 200) {
    return [make("p", { class: "bad" }, `${file.name} cannot be planned.`), make("pre", {}, body.message ?? `HTTP status ${status}`)];
  }
  const regions = await Promise.all(Object.entries(body.regions).map((entry) => regionPlan(entry, model)));
  const isRefused = body.refusals.length > 0;
  return [
    make("p", {}, `${file.name}: epoch ${body.from_epoch} to ${body.to_epoch}.`),
    ...lines("It would be refused", body.refusals, "bad"), ...lines("Risks", body.risks, "warn"),
    ...lines("Changes", body.changes.length ? body.changes : ["Nothing changes."]), ...lines("Notes", body.notes),
    ...regions,
    ...isRefused ? [] : [make("h3", {}, "To apply it"), make("pre", {}, `meridian topology apply ${shellWord(file.name)} --version ${body.to_epoch}`)],
  ];
}
