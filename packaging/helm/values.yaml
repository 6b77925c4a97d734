# All releases of a system get the same values; three-regions.yaml is an example.

# The image of the Containerfile, where the cluster can pull it. A new build needs a new tag.
image: ""
imagePullSecrets: []

# The region that this release runs. The default is the release's name.
region: ""

# The regions of the system, by name. Each has:
#   id             its number in the topology
#   zones          values of zoneLabel. Each is a rack, with a stateful set. Node names and ids come
#                  from the position in this list, so only append to it.
#   nodesPerZone   default: 1
#   gateways       default: 2, or none in a system of one region
#   wanHosts       for each gateway, the name or address at which other regions reach its service.
#                  The default is the service's name within the cluster.
#   namespace      that of its release; default: meridian
#   clusterDomain  default: cluster.local
#   state          as in the topology, for a region that joins or leaves
regions: {}

# The rest of the topology file: system, epoch, placements, namespaces and so on.
# Prefixes of a Redis database merge only if a namespace here lists them, as `meridian advise` prints it.
topology: {}

# Nodes get the sentinel port 26379. Release 0.4 cannot read a topology with it, so a running system
# turns it on only after `meridian upgrade finalize`; see docs/containers.md.
sentinel: false

zoneLabel: topology.kubernetes.io/zone

# The secret that has NAME.keys for each process of the region. The default is REGION-credentials.
credentialsSecret: ""
# A secret that has admin.keys. With it, the deployment REGION-admin offers the command line.
adminSecret: ""
# A secret that has ca.crt, and in `token` an access token with the role monitor. With it, a PodMonitor
# has the Prometheus Operator scrape the region; see docs/containers.md.
monitorSecret: ""

nodes:
  # Kubernetes does not let these two change. Without a class, the cluster's default is used.
  storage: 20Gi
  storageClass: ""
  # A node takes half of the memory limit as its budget.
  resources:
    requests: {cpu: "1", memory: 4Gi}
    limits: {memory: 4Gi}
  # Variables such as MERIDIAN_HINTS_MB.
  env: {}
  podAnnotations: {}
  nodeSelector: {}
  tolerations: []
  # For Redis and HTTP clients.
  service: {type: ClusterIP, annotations: {}}

gateways:
  resources:
    requests: {cpu: 250m, memory: 512Mi}
  env: {}
  podAnnotations: {}
  nodeSelector: {}
  tolerations: []
  # One for each gateway. Regions in different clusters need LoadBalancer, and wanHosts.
  service: {type: ClusterIP, annotations: {}}

# After an upgrade or a rollback, a job restarts the outdated pods one at a time. Without it, a pod
# changes only when you delete it.
rollout:
  enabled: true
  deadlineSeconds: 3600

# With `to`, a cron job backs the region up into TO/REGION; see docs/backup.md. It needs adminSecret.
backup:
  # An s3:// URL.
  to: ""
  # A secret of variables: AWS_ENDPOINT_URL, AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and so on.
  bucketSecret: ""
  # A secret that has backup.key, which encrypts the backups. A new key needs a new prefix in `to`.
  keySecret: ""
  # Set this in place of keySecret if whoever can read the bucket may read all data.
  unencrypted: false
  schedule: "0 2 * * *"
  # Further arguments of `meridian backup`.
  options: [--keep-days, "14"]
  resources:
    requests: {cpu: 250m, memory: 256Mi}
