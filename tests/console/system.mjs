// A system as GET /system tells of it, well unless a test says otherwise.
//
//     const system = wellSystem();
//     find(system, "eu-west-gw-1").status.lag[0].unknown = true;

function nodeStatus(name, region) {
  return {
    name, region, role: "node", ready: true, serves: true, member: true, stage: "stable", partitions: 16, disk_room: "plenty",
    requests_waiting: 0, dangling_log_rows: 0, hints: { rows: 0, bytes: 0, oldest_seconds: 0, for: {} },
    audit: { age_seconds: 5, findings: {} }, stable_cut: { held_up_ms: 0, held_up_by: "" }, filling: null, peers: {},
  };
}

function gatewayStatus(name, region, regions) {
  const others = regions.filter((other) => other !== region);
  return {
    name, region, role: "gateway", ready: true, region_state: { state: "ready" }, audits: others.map((other) => ({ region: other, age_seconds: 9 })),
    lag: others.map((other) => ({ origin: other, target: region, heard: true, unknown: false, seconds: 0.1, complete_until_ms: 1_700_000_000_000 })),
    outbound: others.map((other) => ({ target: other, alive: true, behind_seconds: 0.1, behind_mutations: 2, waiting_bytes: 200, round_trip_ms: 80 })),
    links: others.map((other) => ({ peer: `${other}-gw-1`, region: other, connected: true, bytes_sent: 1000, plain_bytes_sent: 3000, cap_mbit: 0 })),
  };
}

export function wellSystem(regions = ["us-east", "eu-west"]) {
  const of = (region) => [
    ...[1, 2, 3].map((number) => ({ role: "node", name: `${region}-${number}`, region, status: nodeStatus(`${region}-${number}`, region) })),
    { role: "gateway", name: `${region}-gw-1`, region, status: gatewayStatus(`${region}-gw-1`, region, regions) },
  ];
  return {
    system: "shop", asked: "us-east-1", at: 1_700_000_000_000,
    regions: regions.map((name) => ({ name, state: "serving" })),
    namespaces: [{ name: "default", copies: { "us-east": 3, "eu-west": 3 } }],
    processes: regions.flatMap(of),
    findings: [],
  };
}

export function find(system, name) {
  return system.processes.find((process) => process.name === name);
}

export function silence(process) {
  delete process.status;
  process.silent = "nobody listens there";
}

// The response to GET /history?last=N. `figures` gives those of an interval, or nothing for a gap.
export function historyPage(path, end_ms, figures) {
  const last = Number(path.split("last=")[1]);
  const starts = Array.from({ length: last }, (_, index) => end_ms - (last - index) * 10_000).filter(figures);
  return { end_ms, intervals: starts.map((start_ms) => ({ start_ms, requests: 0, errors: 0, latency_us: {}, lag_ms: {}, ...figures(start_ms) })) };
}
