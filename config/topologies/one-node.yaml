# One node and one gateway on this machine: what the Debian package first installs as
# /etc/meridian/topology.yaml, to be replaced by your own system. This one has a single replica.
#
# The file describes the whole system, holds no secret, and is the same on every machine of it.
# `meridian topology validate FILE` reports every error with its line. Numbers (id) name things in
# stored data and on the wire: give a new thing a new number and never use an old one again.

# The name of the system, which cannot change. A node does not start on a disk of another system.
system: example

# The version of the topology. Every change raises it by one.
epoch: 1

# Ranges of hash slots: a power of two, fixed for the lifetime of the system.
partitions: 256

regions:
  us-east:
    id: 1
    nodes:
      # The name is that of the unit: systemctl start meridiand@us-east-1
      # weight: the share of partitions, relative to the other nodes of the region.
      # http: clients over HTTP, /metrics, /status; ring: the region's nodes and gateways;
      # client: the C++ client library; redis: Redis clients, which are not served without it.
      # sentinel: Sentinel clients ask here which node to use. It may be left out.
      us-east-1: {id: 1, rack: a, host: 127.0.0.1, http: 7101, ring: 7111, client: 7121, redis: 7131, sentinel: 7141, weight: 100}
    gateways:
      # systemctl start meridian-gateway@us-east-gw-1
      # wan: the gateways of other regions.
      us-east-gw-1: {id: 1, host: 127.0.0.1, http: 7109, ring: 7119, wan: 7129}

# Which regions hold a namespace, and the replication factor in each: three, where there are three nodes.
# home: that region puts all commands in one order, as one Redis server does (docs/homes.md).
placements:
  everywhere: {id: 1, replicas: {us-east: 1}}
  ordered: {id: 2, replicas: {us-east: 1}, home: us-east}

# policy siblings: concurrent writes are all kept and shown to the reader, who merges them.
# policy lww: the last writer wins.
# databases 0-15: the Redis databases of these numbers. They are the namespaces db0 to db15, with the
#   ids 100 to 115 and policy lww, and FLUSHDB may delete their keys. A home serves only Redis clients,
#   so HTTP and the C++ client use `default`.
namespaces:
  default: {id: 1, placement: everywhere, policy: siblings, durability: sync}
  db: {id: 100, placement: ordered, databases: 0-15}

# The largest key and value a write may have; beyond them it is answered with 413.
limits: {key_bytes: 16384, value_bytes: 16777216}
