// A headless Chromium, driven over its DevTools pipe: what a person at the console sees and does.
//
//     const browser = await Browser.start({ width: 400, height: 900, isDark: true });
//     await browser.open("http://127.0.0.1:7101/console");
//     await browser.until(`document.querySelector("h1").textContent.includes("well")`);
//     await browser.screenshot("console.png");
//     await browser.stop();

import { spawn } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";

const PATIENCE_MS = 30_000;

export class Browser {
  #next = 1;
  #waiting = new Map();
  #rest = "";
  errors = []; // of scripts, and what the page was not allowed to load

  static async start({ width = 1280, height = 900, isDark = false, acceptsAnyCertificate = false } = {}) {
    const browser = new Browser();
    browser.profile = mkdtempSync(join(tmpdir(), "meridian-console-"));
    const flags = ["--headless=new", "--no-sandbox", "--disable-gpu", "--no-first-run", "--disable-dev-shm-usage",
      "--remote-debugging-pipe", `--user-data-dir=${browser.profile}`, ...acceptsAnyCertificate ? ["--ignore-certificate-errors"] : []];
    browser.process = spawn("chromium", [...flags, "about:blank"], { detached: true, stdio: ["ignore", "ignore", "ignore", "pipe", "pipe"] });
    browser.process.stdio[4].on("data", (data) => browser.#take(data.toString()));
    const { targetInfos } = await browser.#send("Target.getTargets");
    const { targetId } = targetInfos.find(({ type }) => type === "page");
    browser.session = (await browser.#send("Target.attachToTarget", { targetId, flatten: true })).sessionId;
    for (const domain of ["Page", "Runtime", "Log"]) await browser.#send(`${domain}.enable`);
    await browser.show({ width, height, isDark });
    return browser;
  }

  async show({ width, height, isDark }) {
    await this.#send("Emulation.setDeviceMetricsOverride", { width, height, deviceScaleFactor: 1, mobile: width < 600 });
    const features = [{ name: "prefers-color-scheme", value: isDark ? "dark" : "light" }];
    await this.#send("Emulation.setEmulatedMedia", { features });
  }

  open(url) {
    return this.#send("Page.navigate", { url });
  }

  async evaluate(expression) {
    const { result, exceptionDetails } = await this.#send("Runtime.evaluate", { expression, awaitPromise: true, returnByValue: true });
    if (exceptionDetails) throw new Error(exceptionDetails.exception?.description ?? exceptionDetails.text);
    return result.value;
  }

  // Waits until the expression is true there; the milliseconds that took.
  async until(expression, patience = PATIENCE_MS) {
    const begun = Date.now();
    while (Date.now() - begun < patience) {
      if (await this.evaluate(expression).catch(() => false)) return Date.now() - begun;
      await pause(50);
    }
    throw new Error(`not so after ${patience} ms: ${expression}\n${await this.evaluate("document.body.innerText")}`);
  }

  async press(key, text) {
    const codes = { Tab: 9, Enter: 13, Escape: 27 };
    const event = { key, code: key, windowsVirtualKeyCode: codes[key], ...text ? { text } : {} };
    await this.#send("Input.dispatchKeyEvent", { type: "keyDown", ...event });
    await this.#send("Input.dispatchKeyEvent", { type: "keyUp", ...event });
  }

  type(text) {
    return this.#send("Input.insertText", { text });
  }

  // The whole page, however long it is.
  async screenshot(file) {
    const { data } = await this.#send("Page.captureScreenshot", { captureBeyondViewport: true });
    writeFileSync(file, Buffer.from(data, "base64"));
  }

  async stop() {
    const ended = new Promise((resolve) => this.process.once("exit", resolve));
    process.kill(-this.process.pid, "SIGKILL"); // its children write to the profile, too
    await ended;
    for (let tries = 0; tries < 50; ++tries) {
      try {
        return rmSync(this.profile, { recursive: true, force: true });
      } catch {
        await pause(100);
      }
    }
  }

  #send(method, params = {}) {
    const id = this.#next++;
    const session = this.session && !method.startsWith("Target.") ? { sessionId: this.session } : {};
    this.process.stdio[3].write(`${JSON.stringify({ id, method, params, ...session })}\0`);
    return new Promise((resolve, reject) => this.#waiting.set(id, { resolve, reject }));
  }

  #take(text) {
    const messages = (this.#rest + text).split("\0");
    this.#rest = messages.pop();
    for (const { id, result, error, method, params } of messages.map((message) => JSON.parse(message))) {
      if (method === "Runtime.exceptionThrown") this.errors.push(params.exceptionDetails.exception?.description ?? params.exceptionDetails.text);
      if (method === "Log.entryAdded" && params.entry.source === "security") this.errors.push(params.entry.text);
      if (!this.#waiting.has(id)) continue;
      const { resolve, reject } = this.#waiting.get(id);
      this.#waiting.delete(id);
      if (error) reject(new Error(error.message));
      else resolve(result);
    }
  }
}
