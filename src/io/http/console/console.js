// The console: asks the system how it is every two seconds while somebody looks, and says what is wrong first.

import { ask, Refused, useToken } from "./ask.js";
import { make, show, table } from "./dom.js";
import { bytes, count, duration } from "./format.js";
import { hottest } from "./hot.js";
import { judge } from "./judge.js";
import { lookUp } from "./lookup.js";
import { levelOf, mapOf } from "./map.js";
import { modelOf } from "./model.js";
import { planOf } from "./plan.js";
import { regionCard } from "./regions.js";
import { openRunbook } from "./runbook.js";

const EVERY_MS = 2000;
const MAP_MAX = 560;
const at = (id) => document.getElementById(id);

let model; // as it was last told
let before; // what GET /system said then
let isAsking = false;
let trouble = "";
let heard = ""; // by who listens to the page

const runbookLink = ({ runbook }) => runbook
  && make("a", { href: "#", "data-runbook": runbook, "aria-label": `Runbook: ${runbook.replaceAll("-", " ")}` }, "What to do");

function findingLine(finding) {
  return make("li", { class: finding.level }, make("strong", {}, finding.what), " ", finding.why, " ", runbookLink(finding) || "");
}

function verdictOf(findings) {
  const [first, ...rest] = findings;
  if (!first || first.level === "note") {
    const slowest = Math.max(0, ...model.links.map(({ behind }) => behind ?? 0));
    const text = model.links.length ? `No region is more than ${duration(Math.max(slowest, 0.1))} behind another.` : "All nodes answer.";
    return [make("h1", { class: "good" }, "All is well."), make("p", {}, text), make("ul", {}, findings.map(findingLine))];
  }
  return [make("h1", { class: first.level }, first.what), make("p", {}, first.why, " ", runbookLink(first) || ""),
    make("ul", {}, rest.map(findingLine))];
}

const orNone = (text) => (text === "–" ? [text, "none"] : text);

function lagRow(link) {
  const level = levelOf(link);
  const silence = link.silentFor ? `silent for ${duration(link.silentFor)}` : "not known";
  const behind = link.isHeard || link.mutations ? duration(link.behind ?? 0) : silence;
  const waits = link.isTold ? link.mutations ? `${count(link.mutations)} (${bytes(link.bytes)})` : "0" : "–";
  const rate = link.rate === undefined ? "" : `${bytes(link.rate)}/s, `;
  const way = !link.isTold ? "–" : link.isConnected ? `${rate}packed ${Math.max(link.packed, 1).toFixed(1)}×` : "not connected";
  const roundTrip = link.roundTrip ? duration(link.roundTrip / 1000) : "–";
  return [link.to, link.from, [behind, level], [waits, link.mutations > 0 && "waits"], orNone(way), orNone(roundTrip)];
}

function lagTable() {
  if (!model.links.length) return [];
  const late = ({ mutations, behind = 0 }) => (mutations ? behind : 0);
  const worst = [...model.links].sort((a, b) => late(b) - late(a) || Number(a.isHeard) - Number(b.isHeard));
  return [table(["Region", "Behind", "By", "Waiting", "Link", "Round trip"], worst.map(lagRow))];
}

function levelsOf(findings) {
  const levels = {};
  for (const { regions, level } of [...findings].reverse()) {
    for (const region of regions) if (level !== "note") levels[region] = level;
  }
  return levels;
}

function showAge() {
  const age = before ? (Date.now() - before.at) / 1000 : 0;
  const old = trouble || age > 10;
  at("age").className = old ? "bad" : "quiet";
  at("age").textContent = old
    ? `${trouble || "No news"}. What you see is ${duration(age)} old.` : before ? `live, by way of ${before.asked}` : "";
}

// A screen reader says what is new, and not each second by how much.
function announce(what) {
  const gist = what.replace(/\d[\d.]* (ms|s|min|h|d)\b/g, "");
  if (gist === heard) return;
  heard = gist;
  at("news").textContent = what;
}

function showAll() {
  const findings = judge(model);
  const levels = levelsOf(findings);
  const worst = findings.find(({ level }) => level !== "note");
  const what = worst ? worst.what : "All is well.";
  document.title = `${what} ${model.system || "Meridian"}`;
  announce(what);
  at("system").textContent = model.system;
  at("overview").hidden = false;
  at("access").hidden = true;
  show(at("verdict"), verdictOf(findings));
  show(at("map"), [mapOf(model, levels, Math.min(at("map").clientWidth, MAP_MAX))]);
  show(at("lags"), lagTable());
  show(at("regions"), model.regions.map((region) => regionCard(region, levels[region.name] ?? "good", model)));
  show(at("space"), model.namespaces.map(({ name }) => make("option", {}, name)));
}

async function look() {
  if (isAsking || document.hidden) return;
  isAsking = true;
  try {
    const { status, body } = await ask("system");
    if (status !== 200) throw new Error(body.message ?? `HTTP status ${status}`);
    const system = { ...body, at: Date.now() };
    model = modelOf(system, before);
    before = system;
    trouble = "";
    showAll();
  } catch (error) {
    if (error instanceof Refused) return askWho(error.message);
    trouble = error instanceof TypeError ? `${before?.asked ?? "The process of this page"} does not answer` : error.message;
  } finally {
    isAsking = false;
    showAge();
  }
}

function askWho(refusal) {
  at("refusal").textContent = refusal;
  if (!at("access").hidden) return;
  at("access").hidden = false;
  at("overview").hidden = true;
  at("token").focus();
}

// What takes a moment says so, and what fails says why.
async function fill(place, work) {
  place.replaceChildren(make("p", { class: "quiet" }, "Asking…"));
  try {
    place.replaceChildren(...await work());
  } catch (error) {
    place.replaceChildren(make("p", { class: "bad" }, error.message || "This takes another access token."));
  }
}

function plan(files) {
  if (files.length) void fill(at("planned"), () => planOf(files[0], model));
}

at("access").addEventListener("submit", (event) => {
  event.preventDefault();
  useToken(at("token").value.trim());
  void look();
});
at("lookup").addEventListener("submit", (event) => {
  event.preventDefault();
  void fill(at("found"), () => lookUp(model, at("space").value, at("wanted").value));
});
at("ask-hot").addEventListener("click", () => void fill(at("hottest"), () => hottest(model)));
at("file").addEventListener("change", () => plan(at("file").files));
for (const type of ["dragover", "drop"]) {
  document.addEventListener(type, (event) => {
    event.preventDefault();
    at("drop").classList.toggle("over", type === "dragover");
    if (type === "drop") plan(event.dataTransfer.files);
  });
}
document.addEventListener("click", (event) => {
  const link = event.target.closest("[data-runbook]");
  if (!link) return;
  event.preventDefault();
  void openRunbook(link.dataset.runbook);
});
document.addEventListener("visibilitychange", () => void look());
addEventListener("resize", () => model && showAll());

setInterval(() => void look(), EVERY_MS);
setInterval(showAge, 1000);
void look();
