// Which node gets a request. Pure: whoever uses it says what time it is, in milliseconds.
//
// A region is open if one of its nodes says that clients should come (/ready/region). It closes when they
// say no or none answers, and opens again when they have said yes for a while: what was written elsewhere
// meanwhile has to arrive first.
//
// Clients stay where they are unless another open region is clearly nearer. Of regions that are about as
// near the one that was named first is taken.

const CLEARLY_NEARER_MS = 10;
const CLEARLY_NEARER_TIMES = 1.25;
const ROUND_TRIPS_KEPT = 5;
const TRIES_IN_A_REGION = 2; // of one call, before another region gets it

class Node {
  isSuspect = false; // it did not answer the last time
  constructor(region, address) {
    this.region = region;
    this.address = address;
  }
  fail() {
    this.isSuspect = true;
    if (this.region.nodes.every((node) => node.isSuspect)) this.region.isReady = false;
  }
}

class Region {
  isReady = true;
  #readySince = -Infinity;
  #roundTrips = [];
  constructor(name, addresses) {
    this.name = name;
    this.nodes = addresses.map((address) => new Node(this, address));
  }
  hear(isReady, now) {
    if (isReady && !this.isReady) this.#readySince = now;
    this.isReady = isReady;
  }
  // The shortest of the last ones: others had to wait for something.
  measure(roundTrip) {
    this.#roundTrips = [...this.#roundTrips, roundTrip].slice(-ROUND_TRIPS_KEPT);
  }
  get distance() {
    return Math.min(...this.#roundTrips);
  }
  isOpen(now, returnAfter) {
    return this.isReady && now - this.#readySince >= returnAfter;
  }
}

function isClearlyNearer(region, other) {
  const [near, far] = [region.distance, other.distance];
  return near + CLEARLY_NEARER_MS < far && near * CLEARLY_NEARER_TIMES < far;
}

function nearestOf(regions) {
  return regions.reduce((best, region) => (isClearlyNearer(region, best) ? region : best));
}

// Compares two lists of numbers, the first that differs decides.
function compare(left, right) {
  const place = left.findIndex((number, index) => number !== right[index]);
  return place < 0 ? 0 : left[place] - right[place];
}

export class Regions {
  #home;
  #turn = 0;
  constructor(addresses, returnAfter) {
    this.returnAfter = returnAfter;
    this.all = Object.entries(addresses).map(([name, nodes]) => new Region(name, nodes));
  }

  // Best first.
  order(now) {
    const isOpen = (region) => region.isOpen(now, this.returnAfter);
    const listed = this.#home ? [this.#home, ...this.all.filter((each) => each !== this.#home)] : this.all;
    const ordered = [];
    for (const group of [listed.filter(isOpen), listed.filter((region) => !isOpen(region))]) {
      for (let rest = group; rest.length > 0; rest = rest.filter((region) => !ordered.includes(region))) {
        ordered.push(nearestOf(rest));
      }
    }
    if (isOpen(ordered[0])) this.#home = ordered[0];
    return ordered;
  }

  // The node for the next attempt of a call that has already tried some. `among` names known regions.
  pick(tried, now, among) {
    const order = this.order(now).filter((region) => !among || among.includes(region.name));
    const nodes = order.flatMap((region) => region.nodes);
    const turn = this.#turn++;
    const rank = (node) => [
      tried.filter((other) => other === node).length,
      Number(node.isSuspect),
      Number(tried.filter((other) => other.region === node.region).length >= TRIES_IN_A_REGION),
      order.indexOf(node.region),
      (node.region.nodes.indexOf(node) + turn) % node.region.nodes.length,
    ];
    return nodes.map((node) => [rank(node), node]).sort((a, b) => compare(a[0], b[0]))[0][1];
  }
}
