# The system of compose.yaml. Each host is a service there.
#
# Sentinel names these addresses. For clients on the host, state a node's published ports instead:
#   redis: {host: 127.0.0.1, port: 6380, listen: 6379}, sentinel: {host: 127.0.0.1, port: 26380, listen: 26379}
system: meridian-regions
epoch: 1
limits: {key_bytes: 16384, value_bytes: 16777216}

regions:
  us-east:
    id: 1
    nodes:
      us-east-1: {id: 1, rack: a, host: us-east-1, http: 7101, ring: 7111, client: 7121, redis: 6379, sentinel: 26379}
    gateways:
      us-east-gw-1: {id: 1, host: us-east-gw-1, http: 7101, ring: 7111, wan: 7129}
  eu-west:
    id: 2
    nodes:
      eu-west-1: {id: 1, rack: a, host: eu-west-1, http: 7101, ring: 7111, client: 7121, redis: 6379, sentinel: 26379}
    gateways:
      eu-west-gw-1: {id: 1, host: eu-west-gw-1, http: 7101, ring: 7111, wan: 7129}
  ap-south:
    id: 3
    nodes:
      ap-south-1: {id: 1, rack: a, host: ap-south-1, http: 7101, ring: 7111, client: 7121, redis: 6379, sentinel: 26379}
    gateways:
      ap-south-gw-1: {id: 1, host: ap-south-gw-1, http: 7101, ring: 7111, wan: 7129}

placements:
  everywhere: {id: 1, replicas: {us-east: 1, eu-west: 1, ap-south: 1}}
  queues: {id: 2, replicas: {us-east: 1, eu-west: 1, ap-south: 1}, home: us-east, survives: region}

# Redis databases 0 to 15 have a home that fails over. Database 16 is active-active.
# The service `prefixes` adds the namespaces local-strict and local-loose, if its variables ask for them.
namespaces:
  default: {id: 1, placement: everywhere}
  cache: {id: 2, placement: everywhere, policy: lww, allow_flush: true, database: 16, merge: strict}
  db: {id: 100, placement: queues, databases: 0-15}
