# Three regions on one machine, each of a node and a gateway; see docs/containers.md.
#
#   docker compose --file packaging/container/compose.yaml up
#
# It is for trying things out: every container can read all credentials, the CA's too.
name: meridian

x-container: &container
  image: ${MERIDIAN_IMAGE:-meridian}
  pull_policy: never
  environment: [MERIDIAN_PASSWORD, MERIDIAN_REDIS_TLS]
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  configs: [{source: topology, target: /etc/meridian/topology.yaml}]

x-server: &server
  <<: *container
  depends_on: {credentials: {condition: service_completed_successfully}}
  restart: unless-stopped
  # A server answers what is under way for at most 10 s, and syncs.
  stop_grace_period: 30s
  # A node takes half of this as its budget.
  mem_limit: 1g
  volumes: ["credentials:/var/lib/meridian/credentials:ro"]

services:
  # Its first run makes a password, unless one is given.
  credentials:
    <<: *container
    command: [credentials]
    healthcheck: {disable: true}
    volumes: ["credentials:/var/lib/meridian/credentials"]

  # It moves the prefixes that are given while the system runs, and ends. Without them, none merges.
  prefixes:
    <<: *container
    command: [prefixes]
    environment: [MERIDIAN_STRICT_PREFIXES, MERIDIAN_LOOSE_PREFIXES]
    depends_on: {credentials: {condition: service_completed_successfully}}
    healthcheck: {disable: true}
    volumes: ["credentials:/var/lib/meridian/credentials:ro"]

  us-east-1:
    <<: *server
    command: [node, us-east-1]
    ports: ["127.0.0.1:6379:6379", "127.0.0.1:7101:7101", "127.0.0.1:26379:26379"]
    volumes: ["us-east:/var/lib/meridian", "credentials:/var/lib/meridian/credentials:ro"]
  us-east-gw-1:
    <<: *server
    command: [gateway, us-east-gw-1]

  eu-west-1:
    <<: *server
    command: [node, eu-west-1]
    ports: ["127.0.0.1:6380:6379", "127.0.0.1:7201:7101", "127.0.0.1:26380:26379"]
    volumes: ["eu-west:/var/lib/meridian", "credentials:/var/lib/meridian/credentials:ro"]
  eu-west-gw-1:
    <<: *server
    command: [gateway, eu-west-gw-1]

  ap-south-1:
    <<: *server
    command: [node, ap-south-1]
    ports: ["127.0.0.1:6381:6379", "127.0.0.1:7301:7101", "127.0.0.1:26381:26379"]
    volumes: ["ap-south:/var/lib/meridian", "credentials:/var/lib/meridian/credentials:ro"]
  ap-south-gw-1:
    <<: *server
    command: [gateway, ap-south-gw-1]

configs:
  topology: {file: three-regions.yaml}

volumes:
  credentials:
  us-east:
  eu-west:
  ap-south:
