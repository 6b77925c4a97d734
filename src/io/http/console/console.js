// The console: asks the system how it is every two seconds while somebody looks, and says what is wrong first.

import { ask, Refused, useToken } from "./ask.js";
import { make, show, table } from "./dom.js";
import { auditLog } from "./events.js";
import { duration, printable } from "./format.js";
import { Histories } from "./history.js";
import { homeRow, homesOf } from "./homes.js";
import { hottest } from "./hot.js";
import { keyMoveOf } from "./key_move.js";
import { linkTable } from "./links.js";
import { lookUp } from "./lookup.js";
import { mapOf } from "./map.js";
import { modelOf } from "./model.js";
import { planOf } from "./plan.js";
import { showPlots } from "./plots.js";
import { regionCard } from "./regions.js";
import { keepRunbook, openRunbook } from "./runbook.js";
import { seriesOf } from "./series.js";
import { slowCommands } from "./slow.js";
import { versionTables } from "./versions.js";

const EVERY_MS = 2000;
const EVENTS_EVERY_MS = 10_000;
const PATIENCE_MS = 6000; // The server waits for no other process longer than two seconds.
const MAP_MAX = 560;
const at = (id) => document.getElementById(id);

const histories = new Histories(ask);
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
    const text = model.links.length ? `No region is more than ${duration(Math.max(slowest, 0.1))} behind another.` : "All nodes respond.";
    return [make("h1", { class: "good" }, "All is well."), make("p", {}, text), make("ul", {}, findings.map(findingLine))];
  }
  return [make("h1", { class: first.level }, first.what), make("p", {}, first.why, " ", runbookLink(first) || ""),
    make("ul", {}, rest.map(findingLine))];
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
    ? `${trouble || "No update"}. This view is ${duration(age)} old.` : before ? `live, via ${before.asked}` : "";
}

// A screen reader says what is new, and not each second by how much.
function announce(what) {
  const gist = what.replace(/\d[\d.]* (ms|s|min|h|d)\b/g, "");
  if (gist === heard) return;
  heard = gist;
  at("news").textContent = what;
}

// What was last seen may be far from true, so the headline no longer says it.
function showLostContact() {
  const what = `Contact with ${before?.asked ?? "the server"} is lost.`;
  const asked = model?.processes.find(({ name }) => name === model.asked);
  const others = (model?.regions ?? []).flatMap(({ nodes, gateways }) =>
    [...nodes, ...gateways].find(({ name, status }) => status && name !== asked?.name) ?? []);
  const links = others.map(({ name, http }) => make("li", {}, make("a", { href: `//${http}/console` }, `Open the console of ${name}`)));
  document.title = `${what} ${model?.system || "Meridian"}`;
  announce(what);
  at("overview").hidden = false;
  show(at("verdict"), [make("h1", { class: "bad" }, what),
    make("p", {}, `${trouble}. Nothing below is current. `, runbookLink({ runbook: "a-node-is-down" })), make("ul", {}, links)]);
}

function showAll() {
  const { findings } = model;
  for (const { runbook } of [{ runbook: "a-node-is-down" }, { runbook: "a-region-is-lost" }, ...findings]) {
    if (runbook) keepRunbook(runbook);
  }
  const levels = levelsOf(findings);
  const worst = findings.find(({ level }) => level !== "note");
  const what = worst ? worst.what : "All is well.";
  document.title = `${what} ${model.system || "Meridian"}`;
  announce(what);
  at("system").textContent = model.system;
  at("overview").hidden = false;
  if (!at("access").hidden) at("verdict").focus();
  at("access").hidden = true;
  show(at("verdict"), verdictOf(findings));
  show(at("map"), mapOf(model, levels, Math.min(at("map").clientWidth, MAP_MAX)));
  show(at("lags"), linkTable(model.links));
  show(at("regions"), model.regions.map((region) => regionCard(region, levels[region.name] ?? "good", model)));
  at("move").hidden = !model.key_move;
  const homes = homesOf(model);
  at("homes").hidden = at("to-homes").hidden = !homes.length;
  show(at("home-list"), homes.length ? [table(["Home", "Region", "State", "Standbys"], homes.map(homeRow))] : []);
  show(at("releases"), versionTables(model.regions));
  show(at("scope"), [make("option", { value: "" }, "All regions"), ...model.regions.map(({ name }) => make("option", {}, name))]);
  const spaces = model.namespaces.toSorted((a, b) => (a.database ?? Infinity) - (b.database ?? Infinity) || 0);
  show(at("space"), spaces.map(({ name, database }) =>
    make("option", { value: name }, database === undefined ? name : `${database}: ${name}`)));
}

function plot() {
  if (histories.end) showPlots(at("plots"), histories.starts(), seriesOf(histories, model.regions, at("scope").value));
}

// Returns a function that refreshes one section, so that a slow or failing section holds up no other.
function refresher(place, subject, pauseMs, work) {
  let next = 0;
  return async () => {
    if (performance.now() < next) return;
    next = Infinity;
    try {
      show(place, await work());
    } catch (error) {
      show(place, [make("p", { class: "bad" }, `Cannot read ${subject}: ${printable(error.message)}`)]);
    }
    next = performance.now() + pauseMs;
  };
}

const refreshEvents = refresher(at("events"), "the audit log", EVENTS_EVERY_MS, auditLog);
const refreshMove = refresher(at("move-progress"), "the move", 0, () => keyMoveOf(model));
const refreshPlots = refresher(at("plot-error"), "the history", 0, async () => {
  await histories.refresh(model.processes.filter(({ status }) => status).map(({ name }) => name));
  plot();
  return [];
});

async function look() {
  if (isAsking || document.hidden) return;
  isAsking = true;
  try {
    const { status, body } = await ask("system", { signal: AbortSignal.timeout(PATIENCE_MS) });
    if (status === 403) throw new Refused(body.message);
    if (status !== 200) throw new Error(body.message ?? `HTTP status ${status}`);
    const system = { ...body, at: Date.now() };
    model = modelOf(system, before);
    before = system;
    trouble = "";
    showAll();
    void refreshMove();
    void refreshPlots();
    void refreshEvents();
  } catch (error) {
    if (error instanceof Refused) return askWho(error.message);
    const isSilent = error instanceof TypeError || error instanceof DOMException;
    trouble = isSilent ? `${before?.asked ?? "The server"} is not responding` : error.message;
    showLostContact();
  } finally {
    isAsking = false;
    showAge();
  }
}

function askWho(refusal) {
  at("refusal").textContent = refusal;
  document.title = "Sign in to Meridian";
  if (!at("access").hidden) return;
  at("access").hidden = false;
  at("overview").hidden = true;
  at("token").focus();
}

// What takes a moment says so, and what fails says why.
async function fill(place, work) {
  place.replaceChildren(make("p", { class: "quiet" }, "Loading…"));
  try {
    place.replaceChildren(...await work());
  } catch (error) {
    place.replaceChildren(make("p", { class: "bad" }, error.message || "A valid access token is required."));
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
at("scope").addEventListener("change", plot);
at("ask-hot").addEventListener("click", () => void fill(at("hottest"), () => hottest(model)));
at("ask-slow").addEventListener("click", () => void fill(at("slowest"), () => slowCommands(model)));
at("file").addEventListener("change", () => {
  plan([...at("file").files]);
  at("file").value = ""; // Choosing the same file again would be no change.
});
document.addEventListener("paste", (event) => {
  if (!at("plan").contains(document.activeElement)) return;
  const { files } = event.clipboardData;
  plan(files.length ? files : [new File([event.clipboardData.getData("text")], "next.yaml")]);
});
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
document.addEventListener("visibilitychange", () => {
  if (document.hidden) document.title = model?.system || "Meridian"; // A hidden page asks nothing, so it knows nothing.
  void look();
});
addEventListener("resize", () => model && !trouble && at("access").hidden && showAll());

setInterval(() => void look(), EVERY_MS);
setInterval(showAge, 1000);
void look();
