# What a container runs when it is given no command: one node, whose Redis databases have a home.
system: meridian
epoch: 1
limits: {key_bytes: 16384, value_bytes: 16777216}

regions:
  local:
    id: 1
    nodes:
      local-1: {id: 1, rack: a, host: 127.0.0.1, listen: 0.0.0.0, http: 7101, ring: 7111, client: 7121, redis: 6379, sentinel: 26379}

placements:
  here: {id: 1, replicas: {local: 1}}
  queues: {id: 2, replicas: {local: 1}, home: local}

# A home serves only Redis clients, so HTTP and the C++ client use `default`.
namespaces:
  default: {id: 1, placement: here}
  db: {id: 100, placement: queues, databases: 0-15}
