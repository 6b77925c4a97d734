// What somebody sees and does at the console while things go wrong. console_test.py starts the systems.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";

import { Browser } from "./browser.mjs";
import { fits } from "./layout.mjs";

const { MERIDIAN, TOPOLOGY, TOKEN, NARROW_TOKEN, PORT_US_EAST } = process.env;
const AT_ONCE = 10_000; // milliseconds; most of it is what a busy machine takes

function meridian(...words) {
  return execFileSync(MERIDIAN, words, { encoding: "utf8" });
}

const says = (id, text) => `document.getElementById("${id}").innerText.includes(${JSON.stringify(text)})`;
const verdict = (text) => `document.querySelector("#verdict h1").innerText.includes(${JSON.stringify(text)})`;

async function lookUp(browser, key) {
  await browser.evaluate(`document.getElementById("wanted").focus()`);
  await browser.type(key);
  await browser.press("Enter", "\r");
}

async function looksUpAKey(browser) {
  meridian("put", "cart", "milk", "--region", "us-east");
  meridian("set", "add", "basket", "eggs", "--region", "us-east");
  await browser.evaluate(`space.value = "default"`);
  await lookUp(browser, "cart");
  await browser.until(says("found", "milk"));
  assert.match(await browser.evaluate(`document.getElementById("found").innerText`), /us-east[^]*eu-west/);
}

async function plans(browser) {
  const next = readFileSync(TOPOLOGY, "utf8").replace("epoch: 1", "epoch: 2").replace("rack: r3,", "rack: r3, weight: 50,");
  await browser.evaluate(`{
    const files = new DataTransfer();
    files.items.add(new File([${JSON.stringify(next)}], "next.yaml"));
    document.dispatchEvent(new DragEvent("drop", { dataTransfer: files, bubbles: true, cancelable: true }));
  }`);
  await browser.until(says("planned", "meridian topology apply next.yaml --version 2"));
  assert.match(await browser.evaluate(`document.getElementById("planned").innerText`), /epoch 1 to 2/);
  await browser.evaluate(`{
    const pasted = new DataTransfer();
    pasted.setData("text/plain", "regions: [");
    document.getElementById("drop").focus();
    document.dispatchEvent(new ClipboardEvent("paste", { clipboardData: pasted }));
  }`);
  await browser.until(says("planned", "cannot be planned"));
  await browser.evaluate(`{
    const chosen = new DataTransfer();
    chosen.items.add(new File([${JSON.stringify(next)}], "Ada's next.yaml"));
    file.files = chosen.files;
    file.dispatchEvent(new Event("change"));
  }`);
  await browser.until(says("planned", "meridian topology apply 'Ada'\\''s next.yaml' --version 2"));
  assert.equal(await browser.evaluate("file.value"), "", "the same file can be chosen again");
}

async function showsHotKeys(browser) {
  for (let times = 0; times < 5; ++times) meridian("get", "cart", "--region", "us-east");
  await browser.evaluate(`document.getElementById("ask-hot").click()`);
  await browser.until(says("hottest", "cart"));
}

async function showsTheAuditLog(browser) {
  const { events: [{ action, process: name }] } = await (await fetch(`http://127.0.0.1:${PORT_US_EAST}/events?limit=1`)).json();
  await browser.until(`${says("events", action)} && ${says("events", name)}`);
}

async function readsTheRunbookByKeyboard(browser) {
  await browser.evaluate(`document.activeElement.blur(), document.querySelector("header a").focus()`);
  for (let steps = 0; steps < 20; ++steps) {
    if (await browser.evaluate(`document.activeElement.matches("#verdict [data-runbook]")`)) break;
    await browser.press("Tab");
  }
  await browser.press("Enter", "\r");
  await browser.until(`document.getElementById("runbook").open && ${says("runbook", "Never do")}`);
  await browser.press("Escape");
  await browser.until(`!document.getElementById("runbook").open`);
}

async function outages() {
  assert.ok((await fetch(`http://127.0.0.1:${PORT_US_EAST}/audit`, { method: "POST" })).ok);
  const browser = await Browser.start();
  await browser.open(`http://127.0.0.1:${PORT_US_EAST}/console`);
  await browser.until(verdict("All is well."));
  const [version] = meridian("--version").match(/\d+\.\d+\.\d+/);
  for (const name of ["us-east-2", "eu-west-gw-1"]) await browser.until(says("releases", `${name}\t${version}`));
  await fits(browser, "well");
  await showsTheAuditLog(browser);
  await looksUpAKey(browser);
  await plans(browser);
  await showsHotKeys(browser);

  meridian("dev", "cut", "us-east", "eu-west");
  meridian("put", "cart", "tea", "--region", "us-east");
  await browser.until(`/^eu-west is .* s behind us-east\\.$/.test(document.querySelector("#verdict h1").innerText)`);
  await browser.until(says("verdict", "The link is down: us-east-gw-1 has no connection to eu-west-gw-1."));
  await readsTheRunbookByKeyboard(browser);
  await browser.until(`[...document.querySelectorAll("#lags td:last-child")].map((cell) => cell.innerText).join() === "–,–"`);
  await browser.until(`/eu-west\\s+[\\d.]+ s/.test(document.getElementById("plot-lag").innerText)`);
  await fits(browser, "cut");
  meridian("dev", "heal", "us-east", "eu-west");
  await browser.until(verdict("All is well."));

  for (const name of ["eu-west-1", "eu-west-gw-1"]) meridian("dev", "kill", name);
  const took = await browser.until(verdict("eu-west is lost."), AT_ONCE);
  assert.equal(await browser.evaluate(`document.getElementById("region-eu-west").className`), "region bad");
  await fits(browser, "lost");
  assert.deepEqual(browser.errors, []);
  await browser.stop();
  console.log(`a region that was killed showed after ${took} ms`);
}

async function signIn(browser, text) {
  await browser.evaluate(`document.getElementById("token").value = "", document.getElementById("token").focus()`);
  await browser.type(text);
  await browser.press("Enter", "\r");
}

async function token() {
  const browser = await Browser.start({ acceptsAnyCertificate: true });
  await browser.open(`https://127.0.0.1:${PORT_US_EAST}/console`);
  await browser.until(`document.activeElement.id === "token"`);
  assert.equal(await browser.evaluate(`document.getElementById("overview").hidden`), true);
  await browser.type("wrong");
  await browser.press("Enter", "\r");
  await browser.until(`document.getElementById("refusal").innerText !== ""`);
  for (const [unusable, why] of [[`“${TOKEN}”`, "curly quotes"], [NARROW_TOKEN, "namespace"]]) {
    await signIn(browser, unusable);
    await browser.until(says("refusal", why));
    await browser.evaluate("window.isOld = true, location.reload()");
    await browser.until(`!window.isOld && ${says("refusal", why)} && !document.getElementById("access").hidden`);
  }
  await signIn(browser, TOKEN);
  await browser.until(verdict("All is well."));
  assert.equal(await browser.evaluate("document.activeElement.id"), "verdict");
  assert.match(await browser.evaluate(`document.getElementById("regions").innerText`), /us-east-gw-1 up/);
  await browser.until(says("plot-requests", "us-east"));
  await browser.until(`/Outcome|No administrative actions/.test(document.getElementById("events").innerText)`);
  assert.deepEqual(browser.errors, []);
  await browser.stop();
}

await { outages, token }[process.argv[2]]();
