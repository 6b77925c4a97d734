// What all processes say of themselves, put together: regions, their nodes, and how far each region is
// behind each other one. Pure: JSON in, objects out.

// A gateway has a share of the partitions: together they are as late as the latest, and all that waits waits.
function sum(parts, figure) {
  return parts.reduce((total, part) => total + (part[figure] ?? 0), 0);
}

function largest(parts, figure) {
  const known = parts.map((part) => part[figure]).filter((value) => value !== undefined);
  return known.length ? Math.max(...known) : undefined;
}

function partsOf(region, list, key, name) {
  return region.gateways.flatMap((gateway) => gateway.status?.[list] ?? []).filter((part) => part[key] === name);
}

// What a link has carried since `before`, per second.
function flow(link, gateway, before) {
  const then = before?.processes.find(({ name }) => name === gateway.name)?.status?.links;
  const last = then?.find(({ peer }) => peer === link.peer);
  const seconds = before ? (gateway.at - before.at) / 1000 : 0;
  const sent = last ? link.bytes_sent - last.bytes_sent : -1;
  return sent >= 0 && seconds > 0 ? sent / seconds : undefined;
}

export function linkBetween(from, to, before) {
  const sockets = from.gateways.flatMap((gateway) => (gateway.status?.links ?? [])
    .filter(({ region }) => region === to.name)
    .map((link) => ({ ...link, gateway: gateway.name, rate: flow(link, gateway, before) })));
  const outbound = partsOf(from, "outbound", "target", to.name);
  const lag = partsOf(to, "lag", "origin", from.name);
  const isHeard = lag.length > 0 && lag.every(({ unknown }) => !unknown);
  const heardAgo = largest(lag.filter(({ heard }) => heard), "seconds");
  // The origin knows what is missing there. While it says nothing, all that is known is since when.
  const isTold = outbound.length > 0;
  const via = outbound.find((part) => part.via)?.via;
  const isConnected = sockets.some(({ connected }) => connected);
  const isUp = isConnected && isHeard && !via && outbound.some(({ alive }) => alive);
  return {
    from: from.name,
    to: to.name,
    sockets,
    isHeard,
    isTold,
    // Each gateway counts its own share, and only once it knows what the other region holds.
    isPartial: outbound.length < from.gateways.length || outbound.some(({ knows_extent: knows }) => knows === false),
    via,
    isConnected,
    isUp,
    isPaused: [...outbound, ...lag].some(({ paused }) => paused),
    behind: isTold ? largest(outbound, "behind_seconds") : heardAgo,
    silentFor: isHeard ? 0 : heardAgo, // undefined: the region that should hear it does not say
    mutations: sum(outbound, "behind_mutations"),
    bytes: sum(outbound, "waiting_bytes"),
    roundTrip: isUp ? largest(outbound, "round_trip_ms") : undefined, // A gateway keeps its last measurement.
    rate: sockets.some(({ rate }) => rate !== undefined) ? sum(sockets, "rate") : undefined,
    cap: (largest(sockets, "cap_mbit") ?? 0) * 125_000, // Each socket tells the cap that they all share.
    packed: sum(sockets, "plain_bytes_sent") / Math.max(sum(sockets, "bytes_sent"), 1),
    completeUntil: largest(lag, "complete_until_ms"),
  };
}

/**
 * Returns when the rows of the region were last compared with those of each other one. One of the two does it.
 * @typedef {{name: string, answers: boolean, gateways: {status?: {audits?: {region: string, age_seconds: number}[]}}[]}} Compared
 * @param {Compared} region
 * @param {{regions: Compared[]}} model
 */
export function comparisonsOf(region, { regions }) {
  const agesOf = (/** @type {Compared} */ of, /** @type {string} */ name) => of.gateways.flatMap(({ status }) => status?.audits ?? [])
    .filter((audit) => audit.region === name).map((audit) => audit.age_seconds);
  return regions.filter((other) => other !== region && other.answers)
    .map((other) => ({ name: other.name, age: Math.min(...agesOf(region, other.name), ...agesOf(other, region.name)) }))
    .filter(({ age }) => Number.isFinite(age));
}

// `system`: of GET /system, `at`: when it came. `before`: the one before that.
export function modelOf(system, before) {
  const processes = system.processes.map((process) => ({ ...process, at: system.at }));
  const regions = system.regions.filter(({ state }) => state !== "removed").map((region) => {
    const own = processes.filter((process) => process.region === region.name);
    return {
      ...region,
      nodes: own.filter(({ role }) => role === "node"),
      gateways: own.filter(({ role }) => role === "gateway"),
      answers: own.some(({ status, refused }) => status || refused),
    };
  });
  const links = regions.flatMap((to) =>
    regions.filter((from) => from !== to).map((from) => linkBetween(from, to, before)));
  return { ...system, regions, links };
}
