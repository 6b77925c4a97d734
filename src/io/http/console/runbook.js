// Shows a runbook of docs/runbooks, which the process has with it: nothing outside is asked for at 3 a.m.

import { make } from "./dom.js";

// Text with `code` and [links](page.md), of which those to other runbooks are kept.
function inline(text) {
  return text.split(/(`[^`]+`|\[[^\]]+\]\([^)]+\)|\*\*[^*]+\*\*)/).map((part) => {
    if (part.startsWith("`")) return make("code", {}, part.slice(1, -1));
    if (part.startsWith("**")) return make("strong", {}, part.slice(2, -2));
    const link = part.match(/^\[([^\]]+)\]\(([^)]+)\)$/);
    if (!link) return part;
    const page = link[2].match(/^([\w-]+)\.md$/);
    return page ? make("a", { href: "#", "data-runbook": page[1] }, ...inline(link[1])) : make("span", {}, ...inline(link[1]));
  });
}

function blockOf(lines) {
  const text = lines.join("\n");
  const heading = text.match(/^(#+) (.*)$/);
  if (heading) return make(`h${Math.min(heading[1].length + 1, 4)}`, {}, ...inline(heading[2]));
  if (lines.every((line) => line.startsWith("    "))) return make("pre", {}, lines.map((line) => line.slice(4)).join("\n"));
  if (/^(- |\d+\. )/.test(text)) {
    const items = text.split(/\n(?=- |\d+\. )/).map((item) => item.replace(/^(- |\d+\. )/, ""));
    return make("ul", {}, items.map((item) => make("li", {}, ...inline(item.replace(/\n\s*/g, " ")))));
  }
  if (text.startsWith("|")) {
    const rows = lines.filter((line) => !/^\|[-|: ]+\|$/.test(line)).map((line) => line.slice(1, -1).split("|"));
    return make("table", {}, rows.map((row) => make("tr", {}, row.map((cell) => make("td", {}, ...inline(cell.trim()))))));
  }
  return make("p", {}, ...inline(text.replace(/\n/g, " ")));
}

export function render(markdown) {
  // Who tests a runbook is no news for its reader.
  return markdown.split(/\n\s*\n/).filter((block) => block.trim() && !block.startsWith("Run by ")).map((block) => blockOf(block.replace(/\n+$/, "").split("\n")));
}

const texts = new Map();

// Fetches it ahead, because the process may be gone when it is needed.
export function keepRunbook(name) {
  if (texts.has(name)) return;
  texts.set(name, fetch(`console/runbooks/${name}.md`).then((reply) => reply.text()).catch(() => {
    texts.delete(name);
    return `The server does not respond. This runbook is \`docs/runbooks/${name}.md\` in the manual.`;
  }));
}

export async function openRunbook(name) {
  const dialog = document.getElementById("runbook");
  keepRunbook(name);
  dialog.querySelector("article").replaceChildren(...render(await texts.get(name)));
  if (!dialog.open) dialog.showModal();
  dialog.scrollTop = 0;
}
