// HTTP and HTTPS in Node, over connections that are kept. It knows whether a request has left.

import http from "node:http";
import https from "node:https";
import { answerOf, isLate, NoAnswer, withDeadline } from "./transport.js";

export { webcrypto } from "node:crypto"; // All imports from Node stay in this file.

const CONNECT_MS = 1000;
const KEPT_A_NODE = 16;
const KEPT_MS = 30_000; // nodes close theirs after a minute

// Says whether the connection stands, and gives it up if that takes too long.
function watchConnection(request) {
  const connection = { isOpen: false };
  const giveUp = () => request.destroy(new Error("no connection in time"));
  const timer = setTimeout(giveUp, CONNECT_MS);
  const open = () => {
    connection.isOpen = true;
    clearTimeout(timer);
  };
  request.once("close", () => clearTimeout(timer));
  request.once("socket", (socket) => {
    if (socket.connecting) socket.once(socket.encrypted ? "secureConnect" : "connect", open);
    else open();
  });
  return connection;
}

async function textOf(answer) {
  const chunks = [];
  for await (const chunk of answer) chunks.push(chunk);
  return Buffer.concat(chunks).toString("utf8");
}

export class NodeTransport {
  constructor(authority) {
    const kept = { keepAlive: true, maxFreeSockets: KEPT_A_NODE, timeout: KEPT_MS };
    // An empty file trusts nobody; given "", Node would use its public CAs.
    const ca = authority === "" ? [] : authority;
    this.agents = { "http:": new http.Agent(kept), "https:": new https.Agent({ ...kept, ca }) };
  }

  send(message) {
    return withDeadline(message, (signal) => this.#exchange(message, signal));
  }

  async #exchange({ method, url, headers, body, hasLines }, signal) {
    const { protocol } = new URL(url);
    const { request } = protocol === "https:" ? https : http;
    const options = { method, agent: this.agents[protocol], signal };
    // Node leaves the length out of a DELETE, whose body would then not be read.
    options.headers = body === undefined ? headers : { ...headers, "Content-Length": Buffer.byteLength(body) };
    const asked = request(url, options);
    const connection = watchConnection(asked);
    try {
      const answer = await new Promise((resolve, reject) => {
        asked.once("response", resolve).on("error", reject).end(body);
      });
      return answerOf(url, answer.statusCode, await textOf(answer), answer.headers["x-meridian-session"], hasLines);
    } catch (error) {
      if (error instanceof NoAnswer) throw error;
      throw new NoAnswer(url, isLate(error) ? "no answer in time" : error.message || error.code, connection.isOpen);
    }
  }
}
