# docs/operate/kubernetes.md has the procedures. Values that end in "secret" name a Secret in the release's namespace.

image:
  # Required: where you have pushed the image.
  repository: ""
  # By default, the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []
  # The architecture for which you have built the image. Pods run only on such machines; "" allows any.
  architecture: amd64

# Further arguments of 'logkv serve', such as [--no-scripts, --compression=zstd].
args: []

# With the key "password". By default, one is generated.
passwordSecret: ""

cluster:
  # Otherwise, one standalone server.
  enabled: false
  # At least three. Remove nodes from the cluster before you lower it.
  nodes: 3
  # Applies only to a new, empty cluster.
  shards: 1
  # With tls.crt, tls.key and ca.crt, for mutual TLS between nodes. By default, one is generated.
  tlsSecret: ""
  # Requires a machine of its own for each pod. Otherwise that is only preferred.
  separateMachines: true
  # Spreads the pods evenly over zones, and tells each its zone. Adds a ClusterRole that reads Nodes.
  zones: false
  # Runs only the first pod, which creates the cluster from its standalone store.
  fromStandalone: false

# TLS on the client and HTTP ports.
tls:
  # With tls.crt, tls.key and ca.crt.
  secret: ""
  # Requires client certificates from ca.crt. Probes and the PodMonitor then present tls.crt.
  verifyClients: false

backup:
  # Such as s3://bucket/orders.
  repository: ""
  # With the key "backup.key", which encrypts the backups.
  keySecret: ""
  # Its keys become variables: AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, AWS_REGION, AWS_ENDPOINT_URL.
  environmentSecret: ""
  # With the key "ca.crt", if a private authority has issued the certificate of the S3 server.
  caSecret: ""

# Runs only the first pod, and fills its empty volume from a backup, with the Secrets of 'backup'.
restore:
  from: ""
  # A time such as 2027-01-31T10:15:00Z. By default, the newest state.
  until: ""

# Kubernetes does not let an upgrade change these.
storage:
  size: 10Gi
  className: ""

# The memory limit sizes the heap and the caches, and also bounds the page cache.
resources:
  requests:
    cpu: 500m
    memory: 2Gi
  limits:
    memory: 2Gi

monitoring:
  # A PodMonitor and a PrometheusRule, for the Prometheus Operator.
  prometheus: false
  # The labels by which your Prometheus selects them.
  labels: {}
  # A ConfigMap with the label grafana_dashboard.
  dashboard: false

service:
  type: ClusterIP
  annotations: {}

# Refuses upgrades that could cost a cluster its majority.
checkUpgrades: true

# A rolling update of a cluster waits this long after each pod, so that name caches have its new address before the next one stops.
minReadySeconds: 35

# Part of each node's address, so it cannot change later.
dnsDomain: cluster.local

serviceAccountAnnotations: {}
podAnnotations: {}
podLabels: {}
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault
priorityClassName: ""
nodeSelector: {}
tolerations: []
env: []
volumes: []
volumeMounts: []
