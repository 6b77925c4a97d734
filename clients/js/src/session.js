// What one user does, wherever he is sent: he finds what he has written, and nothing older than what he was shown.

import { Namespace } from "./namespace.js";

export class Session {
  // Of answers that no later request has named yet. There are several after requests that ran beside each other.
  #tokens;
  constructor(calls, token, optionsOf) {
    this.#tokens = new Set(token ? token.split(",") : []);
    Object.assign(this, { calls, optionsOf });
  }

  // For the next process that serves the user: a cookie, for example.
  get token() {
    return [...this.#tokens].join(",");
  }

  namespace(name = "default", options = {}) {
    return new Namespace(this, name, this.optionsOf(options));
  }

  // As that of Calls.
  async make(request) {
    if (request.path.split("/")[3] === "keys") return this.calls.make(request); // a list of keys has no session
    const sent = this.token;
    const answer = await this.calls.ask({ ...request, session: sent || "new" });
    if (answer.session !== undefined) {
      for (const token of sent.split(",")) this.#tokens.delete(token);
      this.#tokens.add(answer.session);
    }
    return answer.body;
  }
}
