// Checks the page's layout at a desktop's and a phone's width. Screenshots go to $SCREENSHOTS.

import assert from "node:assert/strict";

const SIZES = [[1280, false], [1280, true], [400, false], [400, true]];

// This runs in the page, and compares every visible line of text with all others and with the map's boxes.
function overlappingLabels() {
  const boxes = [...document.querySelectorAll(".place rect")].map((rect) =>
    ({ node: rect.parentNode, box: rect.getBoundingClientRect() }));
  const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  const isClipped = (element) => element && (getComputedStyle(element).clipPath !== "none" || isClipped(element.parentElement));
  for (let node = walker.nextNode(); node; node = walker.nextNode()) {
    if (!node.data.trim() || getComputedStyle(node.parentElement).visibility === "hidden" || isClipped(node.parentElement)) continue;
    const range = document.createRange();
    range.selectNode(node);
    for (const box of range.getClientRects()) boxes.push({ node, box });
  }
  const overlap = (a, b) => Math.min(a.right, b.right) - Math.max(a.left, b.left) > 1
    && Math.min(a.bottom, b.bottom) - Math.max(a.top, b.top) > 1;
  return boxes.flatMap((a, index) => boxes.slice(index + 1)
    .filter((b) => !a.node.contains(b.node) && overlap(a.box, b.box)).map((b) => [a.node.textContent, b.node.textContent]));
}

export async function fits(browser, name) {
  const folder = process.env.SCREENSHOTS;
  for (const [width, isDark] of SIZES) {
    if (isDark && !folder) continue;
    await browser.show({ width, height: 900, isDark });
    await browser.until(`innerWidth === ${width} && document.documentElement.scrollWidth <= ${width}`);
    await browser.evaluate("scrollTo(0, 0), new Promise((drawn) => requestAnimationFrame(() => requestAnimationFrame(drawn)))");
    if (folder) await browser.screenshot(`${folder}/${name}-${width}-${isDark ? "dark" : "light"}.png`);
    assert.deepEqual(await browser.evaluate(`(${overlappingLabels})()`), []);
  }
  await browser.show({ width: 1280, height: 900, isDark: false });
}
