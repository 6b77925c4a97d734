// The homes that have a log: where each is, how its standbys follow, and what is wrong. Pure.

import { duration, plural, sentence } from "./format.js";

const STANDBY_BEHIND = 10; // seconds

// The latest log comes first, and within its term the home.
const byTerm = (a, b) => b.generation - a.generation || b.round - a.round || b.is_home - a.is_home || b.index - a.index;

// Only the sequencer of each region reports a home.
export function homesOf({ regions }) {
  const told = regions.flatMap((region) => region.nodes.flatMap(({ status }) =>
    Object.entries(status?.homes ?? {}).map(([name, copy]) => ({ ...copy, name, region: region.name }))));
  return [...new Set(told.map(({ name }) => name))].sort().map((name) => {
    const copies = told.filter((copy) => copy.name === name).sort(byTerm);
    const standbys = Object.entries(copies[0].standbys ?? {}).map(([region, standby]) => ({ ...standby, region }));
    return { ...copies[0], copies, standbys };
  });
}

// Returns "" for a standby that is ready to take over.
function troubleOf({ heard, voter, copy, behind_ms: behind }) {
  if (!heard) return "is not heard";
  if (!voter) return copy === "copying" ? "is still copying" : "is not a voter yet";
  return behind / 1000 > STANDBY_BEHIND ? `is ${duration(behind / 1000)} behind` : "";
}

// Returns the cells of its row. A pair is a text and its class.
export function homeRow(home) {
  const standbys = home.standbys.map((one) => `${one.region} ${troubleOf(one) || `is ${duration(one.behind_ms / 1000)} behind`}`).join(", ");
  return [home.name, home.is_home ? home.region : "–", home.serves ? ["serves", "good"] : ["does not serve", "bad"],
    home.standbys.some(troubleOf) ? [standbys, "warn"] : standbys || "–"];
}

function judgeHome(home) {
  const found = home.standbys.filter(troubleOf).map((standby) => ({
    level: "warn", rank: 2, what: `The standby of home ${home.name} in ${standby.region} ${troubleOf(standby)}.`,
    why: `Losing ${home.region} now may stop the home or lose writes.`, runbook: "lag-grows", regions: [standby.region],
  }));
  if (!home.serves) {
    found.push({ level: "bad", rank: 0, weight: 1, what: `Home ${home.name} does not serve.`, why: `${home.region} reports: ${sentence(home.why_not)}`,
      runbook: "a-region-is-lost", regions: [] });
  }
  for (const { region, serves, discarded } of home.copies) {
    if (serves && region !== home.region) {
      found.push({ level: "bad", rank: 0, what: `${region} still acts as home ${home.name}.`,
        why: `It has not heard that ${home.region} was promoted, and its writes will be discarded.`, runbook: "a-region-returns", regions: [region] });
    }
    if (discarded) {
      found.push({ level: "note", rank: 4, what: `${region} has discarded ${plural(discarded, "request")} to home ${home.name}.`,
        why: "A failover has undone them.", runbook: "a-region-returns", regions: [region] });
    }
  }
  return found;
}

export const judgeHomes = (model) => homesOf(model).flatMap(judgeHome);
