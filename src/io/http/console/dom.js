// Elements made of data, and pages that change in place: what somebody has focused, opened or marked stays.
//
//     make("td", { class: "bad" }, "down")
//     show(place, [make("p", {}, "new"), ...])

const SVG = "http://www.w3.org/2000/svg";

function build(element, attributes, children) {
  for (const [name, value] of Object.entries(attributes)) {
    if (value !== undefined && value !== false) element.setAttribute(name, value === true ? "" : value);
  }
  element.append(...children.flat().filter((child) => child !== undefined && child !== false));
  return element;
}

export function make(tag, attributes, ...children) {
  return build(document.createElement(tag), attributes, children);
}

export function draw(tag, attributes, ...children) {
  return build(document.createElementNS(SVG, tag), attributes, children);
}

// Makes `old` like `wanted`, with as few changes as that takes. What a reader has opened stays open.
function become(old, wanted) {
  if (old.nodeName !== wanted.nodeName || old.id !== wanted.id) return old.replaceWith(wanted);
  if (old.nodeType === Node.TEXT_NODE) {
    if (old.data !== wanted.data) old.data = wanted.data;
    return;
  }
  for (const { name } of [...old.attributes]) {
    if (!wanted.hasAttribute(name) && name !== "open") old.removeAttribute(name);
  }
  for (const { name, value } of wanted.attributes) {
    if (old.getAttribute(name) !== value) old.setAttribute(name, value);
  }
  show(old, [...wanted.childNodes]);
}

export function show(place, children) {
  const before = [...place.childNodes];
  children.forEach((child, index) => {
    const wanted = typeof child === "string" ? document.createTextNode(child) : child;
    if (index < before.length) become(before[index], wanted);
    else place.append(wanted);
  });
  for (const rest of before.slice(children.length)) rest.remove();
}

/** A cell with a second, quieter line. @param {string} main @param {string} detail */
export function detailed(main, detail) {
  return make("div", {}, main, make("small", { class: "quiet" }, detail));
}

// `rows`: of cells, each text, an element or [text, class].
export function table(heads, rows) {
  const cell = (content, index) => {
    const [inside, kind] = Array.isArray(content) ? content : [content];
    return make(index === 0 ? "th" : "td", { class: kind, "data-head": heads[index], scope: index === 0 && "row" },
      inside);
  };
  return make("table", {},
    make("thead", {}, make("tr", {}, heads.map((head) => make("th", { scope: "col" }, head)))),
    make("tbody", {}, rows.map((row) => make("tr", {}, row.map(cell)))));
}
