// Regions as places on a ring, and what each link between two of them is like.

import { draw } from "./dom.js";
import { duration } from "./format.js";

const BEHIND = 3; // A link that lags by so many seconds changes its colour.
const BOX = { width: 132, height: 46 };
const ALL_LABELS = { regions: 4, width: 420 }; // with more of them, or less room, only late links say how late

export function levelOf(link) {
  if (!link.isHeard || link.behind === undefined) return "bad";
  return link.behind < BEHIND && !link.via && !link.isPaused ? "good" : "warn";
}

const ruler = document.createElement("canvas").getContext("2d");

function widthOf(text, font) {
  ruler.font = `${font} ${getComputedStyle(document.body).fontFamily}`;
  return ruler.measureText(text).width;
}

function fitToBox(text, font) {
  let shown = text;
  while (widthOf(shown, font) > BOX.width - 8) shown = `${shown.slice(0, -2)}…`;
  return shown;
}

// Each rectangle is given by its centre and its size.
const overlap = (a, b) => Math.abs(a.x - b.x) < (a.width + b.width) / 2 && Math.abs(a.y - b.y) < (a.height + b.height) / 2;

function placesOf(regions, width, height) {
  const [x, y] = [(width - BOX.width) / 2 - 4, (height - BOX.height) / 2 - 4];
  const start = regions.length === 2 ? Math.PI : -Math.PI / 2;
  return regions.map((region, index) => {
    const angle = start + (2 * Math.PI * index) / regions.length;
    return { region, ...BOX, x: width / 2 + x * Math.cos(angle), y: height / 2 + (regions.length === 1 ? 0 : y * Math.sin(angle)) };
  });
}

// `claim` reserves a rectangle for the label, or returns false. The table shows what finds no room here.
function drawLink(link, from, to, middle, claim) {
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
  const lag = link.isHeard || link.mutations ? duration(link.behind ?? 0) : "silent";
  const text = link.isPaused && link.isHeard ? "paused" : lag;
  const size = { width: widthOf(text, "650 12px") + 6, height: 18 };
  const label = [shift, 0, -shift].map((along) => ({ ...size, x: midX + sideX * 0.7 + dx * along, y: midY + sideY * 0.7 + dy * along })).find(claim);
  const arrow = (Math.atan2(dy, dx) * 180) / Math.PI;
  return draw("g", { class: `link ${level}` },
    draw("path", { d: path }),
    draw("path", { class: "head", d: "M-5-4L4 0L-5 4Z",
      transform: `translate(${midX.toFixed(1)} ${midY.toFixed(1)}) rotate(${arrow.toFixed(1)})` }),
    label && draw("text", { x: label.x.toFixed(1), y: (label.y + 4).toFixed(1) }, text));
}

function drawPlace({ region, x, y }, level) {
  const up = region.nodes.filter(({ status }) => status).length;
  const [left, top] = [x - BOX.width / 2, y - BOX.height / 2];
  const state = region.answers ? `${up} of ${region.nodes.length} nodes up` : "unreachable";
  return draw("a", { href: `#region-${region.name}`, class: `place ${level}`, "aria-label": `${region.name}: ${state}` },
    draw("rect", { x: left, y: top, width: BOX.width, height: BOX.height, rx: 6 }),
    draw("text", { class: "name", x, y: y - 3 }, fitToBox(region.name, "650 14px")),
    draw("text", { x, y: y + 14 }, fitToBox(region.state === "serving" ? state : `${region.state}, ${up} of ${region.nodes.length} up`, "12px")));
}

// `levels`: of each region, by name. There is no map where the regions do not fit.
export function mapOf({ regions, links }, levels, width) {
  const height = regions.length === 1 ? 70 : regions.length === 2 ? 120 : Math.min(width * 0.75, 300 + 12 * regions.length);
  const places = placesOf(regions, width, height);
  const at = (name) => places.find(({ region }) => region.name === name);
  const hasRoom = regions.length <= ALL_LABELS.regions && width >= ALL_LABELS.width;
  if (places.some((a) => places.some((b) => a !== b && overlap(a, b)))) return [];
  const taken = [...places];
  const claim = (label) => {
    const isFree = Math.min(label.x, width - label.x) >= label.width / 2 && !taken.some((other) => overlap(label, other));
    if (isFree) taken.push(label);
    return isFree;
  };
  const drawn = links.map((link) =>
    drawLink(link, at(link.from), at(link.to), width / 2, hasRoom || levelOf(link) !== "good" ? claim : () => false));
  return [draw("svg", { viewBox: `0 0 ${width} ${height}`, width, height, role: "group", "aria-label": "Regions and links" },
    drawn, places.map((place) => drawPlace(place, levels[place.region.name] ?? "good")))];
}
