// What the console shows of keys that redis-cli has written. lookup_test.py starts the system.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { setTimeout as pause } from "node:timers/promises";

import { Browser } from "./browser.mjs";
import { fits } from "./layout.mjs";

const { MERIDIAN, NEAR_HTTP, NEAR_REDIS, FAR_HTTP } = process.env;
const meridian = (...words) => execFileSync(MERIDIAN, words, { encoding: "utf8" });
const redis = (...words) => execFileSync("redis-cli", ["-e", "-p", NEAR_REDIS, ...words], { encoding: "utf8" }).trim();
const pairs = (lines) => lines.split("\n").flatMap((name, index, all) => (index % 2 ? [] : [`${name} = ${all[index + 1]}`]));
const browser = await Browser.start();

// Returns the summary, and the text of each region's cell, with all that can be opened.
async function lookUp(key) {
  await browser.evaluate(`wanted.value = ${JSON.stringify(key)}, lookup.requestSubmit()`);
  await browser.until(`!found.textContent.startsWith("Loading")`);
  return browser.evaluate(`({
    summary: found.querySelector("p").textContent,
    cells: [...found.querySelectorAll("td[data-head=Value]")].map((cell) => (cell.querySelector("pre") ?? cell).textContent.trim()),
  })`);
}

async function showsWhatRedisShows() {
  const many = Array.from({ length: 1500 }, (_, index) => [String(index), `m${index}`]).flat();
  const long = `${"x".repeat(300)}end`;
  for (const words of [["set", "brief", "x", "px", "200"], ["set", "stock", "100"], ["decr", "stock"], ["set", "session", "Ada", "ex", "900"],
    ["set", "long", long], ["incrby", "large", "9007199254740993"], ["sadd", "tags", "a", "b"], ["hset", "user", "name", "Ada"],
    ["hincrby", "user", "visits", "3"], ["zadd", "board", ...many], ["hset", "wide", ...many], ["set", ".", "dot"], ["sadd", "..", "dots"]]) redis(...words);
  execFileSync("redis-cli", ["-e", "-p", NEAR_REDIS, "-x", "set", "binary"], { input: Buffer.from([0xff, 0xfe]) });
  await pause(200);
  meridian("region", "check", "eu-west", "--wait", "30");
  const expected = {
    brief: /^not found$/,
    ".": /^dot set /,
    "..": /^set with 1 entry: dots$/,
    stock: new RegExp(`^${redis("get", "stock")} set [^;]*$`),
    session: /^Ada set .*; expires in 1[45] min/,
    long: new RegExp(`^${redis("get", "long")}$`),
    large: new RegExp(`^${redis("get", "large")}$`),
    binary: /^\/\/4= \(base64\)/,
    tags: /^set with 2 entries: a, b$/,
    user: /^hash with 2 entries: name = Ada, visits = 3$/,
    board: pairs(redis("zrange", "board", "0", "-1", "withscores")).join("\n"),
    wide: pairs(redis("hgetall", "wide")).join("\n"),
  };
  for (const [key, shown] of Object.entries(expected)) {
    const { summary, cells } = await lookUp(key);
    assert.match(summary, /All regions agree\./, key);
    assert.equal(cells.length, 2, key);
    for (const cell of cells) (shown instanceof RegExp ? assert.match : assert.equal)(cell, shown, `${key}: ${cell.slice(0, 200)}`);
  }
}

async function findsEveryDifference() {
  meridian("dev", "cut", "us-east", "eu-west");
  for (const words of [["set", "long", `${"x".repeat(300)}END`], ["hset", "wide", "999", "other"], ["zadd", "board", "1499.5", "m1499"],
    ["decr", "stock"], ["persist", "session"], ["sadd", "tags", "c"], ["incr", "large"]]) {
    redis(...words);
    assert.match((await lookUp(words[1])).summary, /Regions differ/, words[1]);
  }
  await fits(browser, "lookup");
  meridian("dev", "heal", "us-east", "eu-west");
}

async function showsEveryTypeOfAHome() {
  const inHome = (...words) => redis("-n", "1", ...words);
  for (const words of [["set", "text", "Ada", "ex", "900"], ["rpush", "queue", "b", "a", "b"], ["sadd", "tags", "b", "a"],
    ["hset", "user", "visits", "3", "name", "Ada"], ["zadd", "board", "2", "a", "1.5", "b"], ["xadd", "log", "1-1", "event", "login"],
    ["rpush", "long", ...Array.from({ length: 10_001 }, (_, index) => String(index))]]) inHome(...words);
  const expected = {
    absent: "not found",
    queue: `list with 3 entries: ${inHome("lrange", "queue", "0", "-1").replaceAll("\n", ", ")}`,
    tags: "set with 2 entries: a, b",
    user: "hash with 2 entries: name = Ada, visits = 3",
    board: `sorted set with 2 entries: ${pairs(inHome("zrange", "board", "0", "-1", "withscores")).join(", ")}`,
    log: `stream with 1 entry: ${inHome("xrange", "log", "-", "+").replaceAll("\n", " ")}`,
    long: inHome("lrange", "long", "0", "9999"),
  };
  await browser.evaluate(`space.value = "jobs"`);
  for (const [key, shown] of Object.entries(expected)) assert.deepEqual((await lookUp(key)).cells, [shown], key);
  assert.match(await browser.evaluate("found.innerText"), /10,001 entries, of which 10,000 are shown/);
  assert.match((await lookUp("text")).cells[0], /^Ada expires in 1[45] min/);
}

async function followsPrefixesAndShowsAMove() {
  redis("set", "mail:1", "Ada");
  await browser.evaluate(`space.value = "app"`);
  assert.deepEqual((await lookUp("mail:1")).cells, ["Ada"]);
  assert.match(await browser.evaluate("found.innerText"), /This key belongs to namespace mail\./);

  const file = `${process.env.MERIDIAN_HOME}/next.yaml`;
  writeFileSync(file, meridian("topology", "show").replace(/^epoch.*\n/m, "").replace(`["mail:"]`, `["mail:", "stock"]`));
  meridian("dev", "kill", "us-east-gw-1");
  meridian("topology", "apply", file, "--yes");
  await browser.until(`!move.hidden && /"stock" of database 0 moves.*copying:.*it waits for/s.test(move.innerText)`);
  await browser.evaluate(`space.value = "mail"`);
  await lookUp("stock");
  assert.match(await browser.evaluate("found.innerText"), /This key belongs to namespace app\./);
  meridian("dev", "up");
  await browser.until("move.hidden");
  assert.deepEqual((await lookUp("stock")).cells, [redis("get", "stock")]);
}

async function saysThatContactIsLost() {
  await browser.until(`document.querySelector("#verdict h1").innerText === "All is well."`);
  for (const name of ["us-east-1", "us-east-gw-1"]) meridian("dev", "kill", name);
  await browser.until(`document.querySelector("#verdict h1").innerText === "Contact with us-east-1 is lost."`);
  assert.match(await browser.evaluate("document.title"), /^Contact with us-east-1 is lost/);
  await browser.evaluate(`document.querySelector("#verdict [data-runbook]").click()`);
  await browser.until(`runbook.open && runbook.innerText.includes("Never do")`);
  await browser.press("Escape");
  await browser.evaluate(`document.querySelector('#verdict a[href*=":${FAR_HTTP}/"]').click()`);
  await browser.until(`document.querySelector("#verdict h1").innerText === "us-east is lost."`);
}

try {
  await browser.open(`http://127.0.0.1:${NEAR_HTTP}/console/`);
  await browser.until(`document.querySelector("#verdict h1").innerText === "All is well."`);
  assert.equal(await browser.evaluate("space.selectedOptions[0].text"), "0: app");
  await showsWhatRedisShows();
  await findsEveryDifference();
  await showsEveryTypeOfAHome();
  await followsPrefixesAndShowsAMove();
  await saysThatContactIsLost();
  assert.deepEqual(browser.errors, []);
} finally {
  await browser.stop();
}
