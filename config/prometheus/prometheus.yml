# What Prometheus reads of the sandbox (config/topologies/three-regions.yaml), and its alerts.
#
#     prometheus --config.file config/prometheus/prometheus.yml --web.listen-address 127.0.0.1:9090
#
# One line a process: its HTTP address as in the topology, its region and its name. The alerts and
# the dashboards of config/grafana go by the labels `region` and `process` and by the names of the
# two jobs. For another system replace these lines by those of its topology, and nothing else.
#
# An encrypted system needs a token, which should read no keys or values:
#
#     meridian credentials token prometheus --role monitor > prometheus.token
#
# Then add this to both jobs:
#
#     scheme: https
#     tls_config: {ca_file: credentials/prometheus.keys}
#     authorization: {credentials_file: prometheus.token}

global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files: [alerts.yml]

scrape_configs:
  - job_name: meridian-node
    static_configs:
      - {targets: ["127.0.0.1:7101"], labels: {region: us-east, process: us-east-1}}
      - {targets: ["127.0.0.1:7102"], labels: {region: us-east, process: us-east-2}}
      - {targets: ["127.0.0.1:7103"], labels: {region: us-east, process: us-east-3}}
      - {targets: ["127.0.0.1:7201"], labels: {region: eu-west, process: eu-west-1}}
      - {targets: ["127.0.0.1:7202"], labels: {region: eu-west, process: eu-west-2}}
      - {targets: ["127.0.0.1:7203"], labels: {region: eu-west, process: eu-west-3}}
      - {targets: ["127.0.0.1:7301"], labels: {region: ap-south, process: ap-south-1}}
      - {targets: ["127.0.0.1:7302"], labels: {region: ap-south, process: ap-south-2}}
      - {targets: ["127.0.0.1:7303"], labels: {region: ap-south, process: ap-south-3}}

  - job_name: meridian-gateway
    static_configs:
      - {targets: ["127.0.0.1:7109"], labels: {region: us-east, process: us-east-gw-1}}
      - {targets: ["127.0.0.1:7209"], labels: {region: eu-west, process: eu-west-gw-1}}
      - {targets: ["127.0.0.1:7309"], labels: {region: ap-south, process: ap-south-gw-1}}
