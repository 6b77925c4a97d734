# One region of three nodes that replaces one Redis server as it is: databases 0 to 15 have a home,
# so they have lists and streams, and any transaction or script is atomic.
#
# three-regions.yaml explains every field, and three-regions-home.yaml those of a home.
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
  ordered: {id: 2, replicas: {us-east: 3}, home: us-east}

# A home serves only Redis clients, so HTTP and the C++ client use the first two.
namespaces:
  default: {id: 1, placement: here, policy: siblings, durability: sync}
  packages: {id: 2, placement: here, allow_flush: true, policy: lww}  # Redis database 16
  db: {id: 100, placement: ordered, databases: 0-15}

limits: {key_bytes: 16384, value_bytes: 16777216}
