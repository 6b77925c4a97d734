# One region of five nodes and replication factor 3, so each key has two fallback nodes. For trying
# outages. three-regions.yaml explains every field.
system: five-nodes
epoch: 1
partitions: 256

regions:
  us-east:
    id: 1
    nodes:
      us-east-1: {id: 1, rack: a, host: 127.0.0.1, http: 7701, ring: 7711, client: 7721, redis: 7731, sentinel: 7741, weight: 100}
      us-east-2: {id: 2, rack: b, host: 127.0.0.1, http: 7702, ring: 7712, client: 7722, redis: 7732, sentinel: 7742, weight: 100}
      us-east-3: {id: 3, rack: c, host: 127.0.0.1, http: 7703, ring: 7713, client: 7723, redis: 7733, sentinel: 7743, weight: 100}
      us-east-4: {id: 4, rack: d, host: 127.0.0.1, http: 7704, ring: 7714, client: 7724, redis: 7734, sentinel: 7744, weight: 100}
      us-east-5: {id: 5, rack: e, host: 127.0.0.1, http: 7705, ring: 7715, client: 7725, redis: 7735, sentinel: 7745, weight: 100}

placements:
  here: {id: 1, replicas: {us-east: 3}}
  ordered: {id: 2, replicas: {us-east: 3}, home: us-east}

# A home serves only Redis clients, so HTTP and the C++ client use the first two.
namespaces:
  default: {id: 1, placement: here, policy: siblings, durability: sync}
  packages: {id: 2, placement: here, allow_flush: true, policy: lww}  # Redis database 16
  db: {id: 100, placement: ordered, databases: 0-15}

limits: {key_bytes: 16384, value_bytes: 16777216}
