# Values for three releases, called us-east, eu-west and ap-south. values.yaml explains them.
regions:
  us-east: {id: 1, zones: [us-east-1a, us-east-1b, us-east-1c]}
  eu-west: {id: 2, zones: [eu-west-1a, eu-west-1b, eu-west-1c]}
  ap-south: {id: 3, zones: [ap-south-1a, ap-south-1b, ap-south-1c]}

sentinel: true

topology:
  system: shop
  epoch: 1
  limits: {key_bytes: 16384, value_bytes: 16777216}
  placements:
    everywhere: {id: 1, replicas: {us-east: 3, eu-west: 3, ap-south: 3}}
    queues: {id: 2, replicas: {us-east: 3, eu-west: 3, ap-south: 3}, home: us-east, survives: region}
  namespaces:
    default: {id: 1, placement: everywhere}
    cache: {id: 2, placement: everywhere, policy: lww, allow_flush: true, database: 16, merge: strict}
    db: {id: 100, placement: queues, databases: 0-15}
    # With this line, each region serves those keys of database 0 by itself; see docs/prefixes.md.
    # local-strict: {id: 3, placement: everywhere, policy: lww, database: 0, merge: strict, allow_flush: true, prefixes: ["session:", "cache:"]}
