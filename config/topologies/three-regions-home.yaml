# Three regions on one machine, where Redis databases 0 to 15 have a home in us-east. They act as one
# Redis server, with lists, streams and locks, through the Redis port of any node in any region.
# `meridian dev up --home` starts all of it.
#
# three-regions.yaml explains every field. The two have the same ports, so only one runs at a time.
system: sandbox-home
epoch: 1
partitions: 256

regions:
  us-east:
    id: 1
    nodes:
      us-east-1: {id: 1, rack: a, host: 127.0.0.1, http: 7101, ring: 7111, client: 7121, redis: 7131, sentinel: 7141, weight: 100}
      us-east-2: {id: 2, rack: b, host: 127.0.0.1, http: 7102, ring: 7112, client: 7122, redis: 7132, sentinel: 7142, weight: 100}
      us-east-3: {id: 3, rack: c, host: 127.0.0.1, http: 7103, ring: 7113, client: 7123, redis: 7133, sentinel: 7143, weight: 100}
    gateways:
      us-east-gw-1: {id: 1, host: 127.0.0.1, http: 7109, ring: 7119, wan: 7129}

  eu-west:
    id: 2
    nodes:
      eu-west-1: {id: 1, rack: a, host: 127.0.0.1, http: 7201, ring: 7211, client: 7221, redis: 7231, sentinel: 7241, weight: 100}
      eu-west-2: {id: 2, rack: b, host: 127.0.0.1, http: 7202, ring: 7212, client: 7222, redis: 7232, sentinel: 7242, weight: 100}
      eu-west-3: {id: 3, rack: c, host: 127.0.0.1, http: 7203, ring: 7213, client: 7223, redis: 7233, sentinel: 7243, weight: 100}
    gateways:
      eu-west-gw-1: {id: 1, host: 127.0.0.1, http: 7209, ring: 7219, wan: 7229}

  ap-south:
    id: 3
    nodes:
      ap-south-1: {id: 1, rack: a, host: 127.0.0.1, http: 7301, ring: 7311, client: 7321, redis: 7331, sentinel: 7341, weight: 100}
      ap-south-2: {id: 2, rack: b, host: 127.0.0.1, http: 7302, ring: 7312, client: 7322, redis: 7332, sentinel: 7342, weight: 100}
      ap-south-3: {id: 3, rack: c, host: 127.0.0.1, http: 7303, ring: 7313, client: 7323, redis: 7333, sentinel: 7343, weight: 100}
    gateways:
      ap-south-gw-1: {id: 1, host: 127.0.0.1, http: 7309, ring: 7319, wan: 7329}

# home: the region that puts all commands in one order. It holds the replicas, and the other regions
#   forward to it, unless the placement is "restricted: true".
placements:
  everywhere: {id: 1, replicas: {us-east: 3, eu-west: 3, ap-south: 3}}
  queues: {id: 2, replicas: {us-east: 3}, home: us-east}

# A home serves only Redis clients. The first two namespaces stay active-active, and also serve HTTP
# and the C++ client.
# notify_keyspace_events KEA: a namespace in a home sends keyspace notifications, as Redis would.
namespaces:
  default: {id: 1, placement: everywhere, policy: siblings, durability: sync}
  packages: {id: 2, placement: everywhere, allow_flush: true, policy: lww, merge: loose}  # Redis database 16
  db: {id: 100, placement: queues, databases: 0-15}

limits: {key_bytes: 16384, value_bytes: 16777216}

# Messages published in a home's databases reach all regions. With this line, those of all others do.
# pubsub: global
