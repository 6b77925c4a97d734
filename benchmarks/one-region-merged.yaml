# One region of three nodes whose Redis databases have no home, for benchmarks and tests of the ring.
system: one-region
epoch: 1
partitions: 256

regions:
  us-east:
    id: 1
    nodes:
      us-east-1: {id: 1, rack: a, host: 127.0.0.1, http: 7601, ring: 7611, client: 7621, redis: 7631, sentinel: 7641, weight: 100}
      us-east-2: {id: 2, rack: b, host: 127.0.0.1, http: 7602, ring: 7612, client: 7622, redis: 7632, sentinel: 7642, weight: 100}
      us-east-3: {id: 3, rack: c, host: 127.0.0.1, http: 7603, ring: 7613, client: 7623, redis: 7633, sentinel: 7643, weight: 100}

placements:
  here: {id: 1, replicas: {us-east: 3}}

namespaces:
  default: {id: 1, placement: here, policy: siblings, durability: sync}
  packages: {id: 2, placement: here, allow_flush: true, policy: lww}  # Redis database 0
  db: {id: 100, placement: here, databases: 1-15}

limits: {key_bytes: 16384, value_bytes: 16777216}
