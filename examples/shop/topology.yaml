# The shop's system: three regions on one machine. On real servers, give each region three nodes
# and three replicas. This starts it on other ports than the usual sandbox has:
#
#     meridian dev up --topology topology.yaml --wan-port 7900
system: shop
epoch: 1
partitions: 16

regions:
  us-east:
    id: 1
    nodes:
      us-east-1: {id: 1, rack: a, host: 127.0.0.1, http: 8101, ring: 8111, client: 8121, redis: 8131, sentinel: 8141}
    gateways:
      us-east-gw-1: {id: 1, host: 127.0.0.1, http: 8109, ring: 8119, wan: 8129}
  eu-west:
    id: 2
    nodes:
      eu-west-1: {id: 1, rack: a, host: 127.0.0.1, http: 8201, ring: 8211, client: 8221, redis: 8231, sentinel: 8241}
    gateways:
      eu-west-gw-1: {id: 1, host: 127.0.0.1, http: 8209, ring: 8219, wan: 8229}
  ap-south:
    id: 3
    nodes:
      ap-south-1: {id: 1, rack: a, host: 127.0.0.1, http: 8301, ring: 8311, client: 8321, redis: 8331, sentinel: 8341}
    gateways:
      ap-south-gw-1: {id: 1, host: 127.0.0.1, http: 8309, ring: 8319, wan: 8329}

placements:
  everywhere: {id: 1, replicas: {us-east: 1, eu-west: 1, ap-south: 1}}
  queues: {id: 2, replicas: {us-east: 1, eu-west: 1, ap-south: 1}, home: us-east, survives: region}
namespaces:
  default: {id: 1, placement: everywhere}
  orders: {id: 2, placement: queues, database: 0}
  local: {id: 3, placement: everywhere, policy: lww, database: 0, merge: strict, prefixes: ["session:", "cart:", "visits"]}
