# The sandbox: three regions on one machine, each with a ring of three nodes (one a rack) and a
# gateway that carries mutations to the other regions. `meridian dev up` starts all of it.
#
# This one file describes the whole system and holds no secret. `meridian topology validate FILE`
# reports every error with its line. Numbers (id) name things in stored data and on the wire:
# give a new thing a new number and never use an old one again.
#
# Ports, all on loopback:        us-east  eu-west  ap-south
#   node 1..3   http               710n     720n     730n     clients over HTTP, /metrics, /status
#   node 1..3   ring               711n     721n     731n     nodes and gateways of the region
#   node 1..3   client             712n     722n     732n     the C++ client library
#   node 1..3   redis              713n     723n     733n     Redis clients; without it they are not served
#   node 1..3   sentinel           714n     724n     734n     Sentinel clients (docs/discovery.md); optional
#   gateway     http, ring, wan    7109, 7119, 7129 and so on; wan is for the other regions

# The name of the system, which cannot change. Give staging and production different ones: a node does
# not start on a disk of another system, and processes of different systems take nothing from each
# other, whatever addresses they were given.
system: sandbox

# The version of the topology. Every change raises it by one.
epoch: 1

# Ranges of hash slots: a power of two, fixed for the lifetime of the system.
partitions: 256

regions:
  us-east:
    id: 1
    nodes:
      # weight: the share of partitions, relative to the other nodes of the region.
      # host: an address, or a name; one of IPv6 in quotes and without brackets: "::1".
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

# Which regions hold a namespace, and the replication factor in each.
# home: that region puts all commands in one order, as one Redis server does (docs/homes.md).
# survives region: a write waits for a second region, and with three the home fails over by itself.
placements:
  everywhere: {id: 1, replicas: {us-east: 3, eu-west: 3, ap-south: 3}}
  ordered: {id: 2, replicas: {us-east: 3, eu-west: 3, ap-south: 3}, home: us-east, survives: region}

# Redis keys without a home take writes in every region, and so they need this choice. A namespace may make its own.
# loose: every command runs, and two regions can each win the same lock. That is fine for trying things out.
# strict: what promises one winner is refused, such as SET NX and scripts that write (docs/guarantees.md).
merge: loose

# policy siblings: concurrent writes are all kept and shown to the reader, who merges them.
# policy lww: the last writer wins.
# grow_only true: counters never go down there, and sets lose no members.
# changes 24h: the namespace has a change feed with this retention (docs/changes.md).
# durability sync (the default): an answer waits until the write is on disk; os: it does not.
# allow_flush true: FLUSHDB may delete its keys.
# prefixes: the namespace has those keys of its database that begin so (docs/prefixes.md). So database 0
#   is in the home, except for sessions, cached values and rate limits, which each region serves by itself.
# databases 1-15: the Redis databases of these numbers. They are the namespaces db1 to db15, with the
#   ids 101 to 115, policy lww and allow_flush.
namespaces:
  default: {id: 1, placement: everywhere, policy: siblings, durability: sync}
  packages: {id: 2, placement: everywhere, allow_flush: true, policy: lww, database: 16}
  app: {id: 3, placement: ordered, allow_flush: true, database: 0}
  local: {id: 4, placement: everywhere, allow_flush: true, policy: lww, database: 0, merge: strict, prefixes: ["session:", "cache:", "hits:"]}
  db: {id: 100, placement: everywhere, databases: 1-15}

# The largest key and value a write may have; beyond them it is answered with 413.
# held_percent (10), or held_bytes: what a disk keeps for a region that is out of reach (docs/operations.md).
limits: {key_bytes: 16384, value_bytes: 16777216}

# The cap of a link in Mbit/s, for each direction, or a pause of its merged rows (docs/operations.md).
# links:
#   - {between: [us-east, eu-west], mbit: 200}
#   - {between: [us-east, ap-south], paused: true}

# Web pages of these origins may read and write over HTTP from a browser (docs/http.md); "*": all pages.
# Without it none may.
# cors: [https://app.example.com]

# Redis clients get the slot map, as from Redis Cluster (docs/discovery.md). With "sharded", a node
# lists and counts only the keys of its own slots, and with "true" all keys.
# redis_cluster: sharded

# Pub/Sub messages reach all regions, unless this keeps those of databases without a home in theirs.
# pubsub: regional
