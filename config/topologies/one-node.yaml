# One node and one gateway on this machine: what the Debian package installs as
# /etc/meridian/topology.yaml, to be replaced by your own system. This one keeps a single copy.
#
# The file describes the whole system, holds no secret, and is the same on every machine of it.
# `meridian topology validate FILE` answers every mistake with its line. Numbers (id) name things in
# stored data and on the wire: give a new thing a new number and never use an old one again.

# The name of the system, fixed for its life. A node does not start on a disk of another system.
system: example

# The number of this edition of the file. Every change raises it by one.
epoch: 1

# Arcs of the token space: a power of two, fixed for the life of the system.
partitions: 256

regions:
  us-east:
    id: 1
    nodes:
      # The name is that of the unit: systemctl start meridiand@us-east-1
      # weight: the share of partitions, relative to the other nodes of the region.
      # http: clients over HTTP, /metrics, /status; ring: the region's nodes and gateways;
      # client: the C++ client library; redis: clients of Redis, which are not served without it.
      us-east-1: {id: 1, rack: a, host: 127.0.0.1, http: 7101, ring: 7111, client: 7121, redis: 7131, weight: 100}
    gateways:
      # systemctl start meridian-gateway@us-east-gw-1
      # wan: the gateways of other regions.
      us-east-gw-1: {id: 1, host: 127.0.0.1, http: 7109, ring: 7119, wan: 7129}

# Which regions hold a namespace, with how many copies in each: three, where there are three nodes.
placements:
  everywhere: {id: 1, replicas: {us-east: 1}}

# policy siblings: concurrent writes are all kept and shown to the reader, who merges them.
# policy lww: the last writer wins.
namespaces:
  default: {id: 1, placement: everywhere, policy: siblings, durability: sync}

# The largest key and value a write may have; beyond them it is answered with 413.
limits: {key_bytes: 1024, value_bytes: 1048576}
