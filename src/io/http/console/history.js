// Collects the processes' histories (GET /history), asking each only for the intervals that are new.

export const INTERVAL_MS = 10_000;
export const INTERVALS = 90;
const PARALLEL_REQUESTS = 3; // This leaves the browser connections for the rest of the page.

/**
 * @typedef {object} Interval
 * @property {number} start_ms
 * @property {number} requests
 * @property {number} errors
 * @property {Record<string, number>} latency_us Counts of requests, by their bucket's upper bound.
 * @property {Record<string, number>} lag_ms The largest lag, by target region.
 * @typedef {{end_ms: number, intervals: Interval[], message?: string}} Page
 * @typedef {(path: string) => Promise<{status: number, body: Page}>} Ask
 */

export class Histories {
  end = 0; // The newest interval ended then, by the clock of the process that serves the page.
  /** @type {Map<string, {until: number, failedAt?: number, intervals: Interval[]}>} */
  #processes = new Map();
  #ask;

  /** @param {Ask} ask */
  constructor(ask) {
    this.#ask = ask;
  }

  /** @returns {number[]} The start of each interval of the plots. */
  starts() {
    return Array.from({ length: INTERVALS }, (_, index) => this.end - (INTERVALS - index) * INTERVAL_MS);
  }

  /** @param {string} name @param {number} start @returns {Interval | undefined} */
  interval(name, start) {
    return this.#processes.get(name)?.intervals.find(({ start_ms }) => start_ms === start);
  }

  /** @param {string[]} names The processes that respond. What the others reported earlier is kept. */
  async refresh(names) {
    const { status, body } = await this.#ask("history?last=1");
    if (status !== 200) throw new Error(body.message ?? `HTTP status ${status}`);
    if (body.end_ms < this.end) this.#processes.clear();
    const queue = names.values();
    await Promise.all(Array.from({ length: PARALLEL_REQUESTS }, async () => {
      for (const name of queue) await this.#update(name, body.end_ms);
    }));
    this.end = body.end_ms;
  }

  /** @param {string} name @param {number} end */
  async #update(name, end) {
    const known = this.#processes.get(name) ?? { until: 0, intervals: [] };
    if (known.until >= end || known.failedAt === end) return;
    // One more interval may end while the request is under way.
    const last = Math.min((end - known.until) / INTERVAL_MS + 1, INTERVALS);
    const { status, body } = await this.#ask(`at/${name}/history?last=${last}`);
    if (status !== 200) {
      this.#processes.set(name, { ...known, failedAt: end });
      return;
    }
    const firstNew = body.intervals[0]?.start_ms ?? Infinity;
    const intervals = [...known.intervals.filter(({ start_ms }) => start_ms < firstNew), ...body.intervals];
    const isContiguous = last === INTERVALS || body.end_ms - last * INTERVAL_MS <= known.until;
    this.#processes.set(name, {
      until: isContiguous ? Math.min(body.end_ms, end) : 0,
      intervals: intervals.slice(-2 * INTERVALS),
    });
  }
}
