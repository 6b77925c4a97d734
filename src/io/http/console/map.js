// Regions as places on a ring, and what each link between two of them is like.

import { draw } from "./dom.js";
import { duration } from "./format.js";
import { BEHIND } from "./judge.js";

const BOX = { width: 132, height: 46 };
const ALL_LABELS = { regions: 4, width: 420 }; // with more of them, or less room, only late links say how late

export function levelOf(link) {
  if (!link.isHeard || link.behind === undefined) return "bad";
  return link.behind < BEHIND ? "good" : "warn";
}

function placesOf(regions, width, height) {
  const [x, y] = [(width - BOX.width) / 2 - 4, (height - BOX.height) / 2 - 4];
  const start = regions.length === 2 ? Math.PI : -Math.PI / 2;
  return regions.map((region, index) => {
    const angle = start + (2 * Math.PI * index) / regions.length;
    return { region, x: width / 2 + x * Math.cos(angle), y: height / 2 + (regions.length === 1 ? 0 : y * Math.sin(angle)) };
  });
}

function drawLink(link, from, to, middle, hasLabel) {
  const level = levelOf(link);
  const [dx, dy] = [to.x - from.x, to.y - from.y];
  const length = Math.hypot(dx, dy);
  // Each direction bends to its own side.
  const [sideX, sideY] = [(-dy / length) * 22, (dx / length) * 22];
  const [midX, midY] = [(from.x + to.x) / 2 + sideX, (from.y + to.y) / 2 + sideY];
  // Links meet in the middle of the map: labels keep away from it.
  const outwards = Math.abs(to.x - middle) - Math.abs(from.x - middle);
  const shift = Math.abs(outwards) < 1 ? 0 : 0.14 * Math.sign(outwards);
  const path = `M${from.x.toFixed(1)} ${from.y.toFixed(1)}Q${(midX + sideX).toFixed(1)} ${(midY + sideY).toFixed(1)} ${to.x.toFixed(1)} ${to.y.toFixed(1)}`;
  const text = link.isHeard || link.mutations ? duration(link.behind ?? 0) : "silent";
  const arrow = (Math.atan2(dy, dx) * 180) / Math.PI;
  return draw("g", { class: `link ${level}` },
    draw("path", { d: path }),
    draw("path", { class: "head", d: "M-5-4L4 0L-5 4Z",
      transform: `translate(${midX.toFixed(1)} ${midY.toFixed(1)}) rotate(${arrow.toFixed(1)})` }),
    hasLabel && draw("text", { x: (midX + sideX * 0.7 + dx * shift).toFixed(1), y: (midY + sideY * 0.7 + dy * shift + 4).toFixed(1) }, text));
}

function drawPlace({ region, x, y }, level) {
  const up = region.nodes.filter(({ status }) => status).length;
  const [left, top] = [x - BOX.width / 2, y - BOX.height / 2];
  const state = region.answers ? `${up} of ${region.nodes.length} nodes up` : "no answer";
  return draw("a", { href: `#region-${region.name}`, class: `place ${level}`, "aria-label": `${region.name}: ${state}` },
    draw("rect", { x: left, y: top, width: BOX.width, height: BOX.height, rx: 6 }),
    draw("text", { class: "name", x, y: y - 3 }, region.name),
    draw("text", { x, y: y + 14 }, region.state === "serving" ? state : `${region.state}, ${state}`));
}

// `levels`: of each region, by name.
export function mapOf({ regions, links }, levels, width) {
  const height = regions.length === 1 ? 70 : regions.length === 2 ? 120 : Math.min(width * 0.75, 300 + 12 * regions.length);
  const places = placesOf(regions, width, height);
  const at = (name) => places.find(({ region }) => region.name === name);
  const hasRoom = regions.length <= ALL_LABELS.regions && width >= ALL_LABELS.width;
  const drawn = links.map((link) => drawLink(link, at(link.from), at(link.to), width / 2, hasRoom || link.mutations > 0));
  return draw("svg", { viewBox: `0 0 ${width} ${height}`, width, height, role: "group", "aria-label": "Regions and links" },
    drawn, places.map((place) => drawPlace(place, levels[place.region.name] ?? "good")));
}
