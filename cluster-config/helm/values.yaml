# The values of the chart, with their defaults. See "Kubernetes" in docs/operations/deploy.md.

# The number of nodes: 3 or 5. To change it in a running cluster, follow "Change the number of nodes" in the guide.
nodes: 3
# When you shrink the cluster: the members that you have already removed with `registryctl members remove`.
removedMembers: []

# The name of the StatefulSet and the client Service. Node ids are NAME-0, NAME-1 and so on. It cannot change later.
# Default: the release name, with the suffix "-registry" unless it contains that word.
fullnameOverride: ""
# The setting cluster.id, which is also part of each node's certificate. It cannot change later. Default: NAME.NAMESPACE.
clusterId: ""
# Selects pods without the release label, as the manifests in ../kubernetes do. Set it only to adopt such a cluster.
legacySelector: false

# Build the image from cluster-config/docker/Dockerfile, and push it to your container registry. The bridge uses it too.
image:
  repository: service-registry
  # Default: the chart's appVersion.
  tag: ""
  # Such as sha256:0123...; takes precedence over the tag.
  digest: ""
  pullPolicy: ""
# Such as [{name: pull-secret}].
imagePullSecrets: []

# Node settings, nested as in ../node.yaml, which explains them. A change restarts the nodes one at a time.
# The chart opens the ports for dns.enabled, consul.port and eureka.port.
config:
  membership:
    auto-replace: true
  log:
    format: json
# More environment variables for the nodes: JDK_JAVA_OPTIONS, or a setting that comes from a Secret.
extraEnv: []
extraVolumes: []
extraVolumeMounts: []

# Allows a cluster without TLS or without access control, and turns both off unless you set them below.
# Anyone who can reach such a cluster can read and change its data.
insecure: false

tls:
  # "required" or "off". A running cluster must go through "accept" and "prefer", one upgrade for each step.
  # Default: "required", or "off" with insecure.
  mode: ""
  # Without cert-manager: the existing Secret of each node, in order. Default: the node ids.
  secretNames: []
  # The keys in those Secrets. The defaults are the file names that `registryctl cluster init` writes.
  secretKeys: { cert: node.pem, key: node.key, ca: ca.pem }
  # An existing Secret with the trusted root certificates. Default: the CA in each node's Secret.
  caSecret: { name: "", key: ca.pem }
  certManager:
    # Requests a certificate for each node from cert-manager.
    enabled: false
    # Such as {kind: ClusterIssuer, name: internal}. The issuer must allow spiffe:// URIs. Default: a self-signed CA for this release.
    issuerRef: {}
    duration: 2160h
    # Keep this above 14 days (336h), when the nodes start to warn about the expiry.
    renewBefore: 720h
    # The DNS domain of the Kubernetes cluster, for the fully qualified Service names in the certificates.
    clusterDomain: cluster.local
    # Other names and addresses by which clients reach the nodes, such as those of a load balancer.
    dnsNames: []
    ipAddresses: []

accessControl:
  # Enforces access control (auth.mode: closed). Default: true, or false with insecure.
  enabled: null
  # An existing Secret with the key "operators": the file with the hashes of the operator tokens. Required with cert-manager.
  # Default: the first node's Secret if access control is enabled, and otherwise none.
  operatorsSecret: ""

# The volume of each node. Use a local disk or a dedicated block device. The claims outlive the release.
storage:
  size: 10Gi
  # Default: the cluster's default storage class.
  storageClass: ""

# Scheduled backups, which each node writes and prunes itself.
backup:
  interval: 1h
  # The number of backups that each node retains. With 0, it takes none.
  keep: 24
  # An existing ReadWriteMany claim that all nodes share.
  existingClaim: ""
  # Without such a claim, the size and class of a second volume for each node. Default: up to a tenth of the node's own volume.
  size: ""
  storageClass: ""

# The Java heap may grow to half of the memory. Set no CPU limit, because a throttled leader loses its leadership.
resources:
  requests: { cpu: "1", memory: 1Gi }
  limits: { memory: 1Gi }

# "required" needs one machine for each node. "preferred" and "none" let nodes share a machine, and therefore fail together.
podAntiAffinity: required
# Whether an uneven spread across zones is allowed (ScheduleAnyway) or not (DoNotSchedule).
zoneSpread: ScheduleAnyway
nodeAffinity: {}
nodeSelector: {}
tolerations: []
priorityClassName: ""
# An existing service account for the nodes, which need no permissions.
serviceAccountName: ""
podLabels: {}
podAnnotations: {}
# Keeps the nodes and the bridge out of Istio and Linkerd in a meshed namespace. See docs/guides/service-mesh.md.
excludeFromMesh: true
# Applies to the bridge too. On OpenShift, set the three ids to null.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: { type: RuntimeDefault }

podDisruptionBudget:
  # Limits voluntary evictions to one node and one read replica at a time.
  enabled: true

# The Service for clients.
service:
  type: ClusterIP
  annotations: {}

networkPolicy:
  # Restricts the raft and peer ports to the nodes. Read replicas may reach the peer port.
  enabled: true
  # The peers that may reach the client ports, as in a NetworkPolicy's "from". Include Prometheus. Default: all.
  clients: []

# A ServiceMonitor for the Prometheus operator. It replaces the prometheus.io annotations of the pods.
serviceMonitor:
  enabled: false
  interval: 15s
  # The labels by which your Prometheus selects ServiceMonitors.
  labels: {}
  # An existing Secret with a registry token under the key "token". Required with access control.
  tokenSecret: ""

# Read replicas, behind the Service NAME-replicas: see docs/operations/replicas.md. They share the nodes' config, resources and
# pod settings, except podAntiAffinity.
readReplicas:
  # Up to 49, because an update starts one more.
  count: 0
  # The leader suspends lease expiry while fewer replicas are ready. Default: half of the count, rounded up.
  # A change restarts the voters one at a time, so set a number if you want to change the count without that.
  minReady: null
  # Leaves the size of the Deployment NAME-replicas to your HorizontalPodAutoscaler. Set count to its minReplicas.
  autoscaled: false
  # Another version of the image, to upgrade the replicas before the voters. Default: the voters' version.
  image: { tag: "", digest: "" }
  # Without cert-manager: the existing Secret with the certificate for spiffe://CLUSTER/replica. Default: NAME-replicas.
  tlsSecret: ""
  service:
    type: ClusterIP
    annotations: {}

# The Kubernetes bridge: see docs/guides/kubernetes-bridge.md. Its RBAC rules follow from the features that you enable here.
bridge:
  enabled: false
  # The name of this Kubernetes cluster in instance ids. Each cluster needs its own. To rename a working bridge, first purge its instances.
  cluster: kubernetes
  # The id of another Kubernetes cluster from which this one takes that name. The bridge prints it when it is rejected.
  takeOver: ""
  # The registry namespace.
  namespace: default
  # Other registry namespaces, by Kubernetes namespace, such as {shop: prod}.
  mapNamespaces: {}
  # The Kubernetes namespaces to watch, each with a Role. Default: all namespaces, with a ClusterRole.
  kubeNamespaces: []
  # The networks that exported Services may point to. If empty, the bridge only imports.
  allowCidrs: []
  # Patterns of registry services for which the bridge creates a Service in the Kubernetes namespace createIn.
  createServices: []
  createIn: default
  # Such as registry.internal. Enables Istio ServiceEntries, with hosts in this domain. Requires allowCidrs.
  istioDomain: ""
  # The Istio region of the instances that lack the metadata entry "region".
  istioRegion: ""
  # An existing Secret with a registry token under the key "token". Required with access control.
  tokenSecret: ""
  # More options of `registryctl kubernetes`, such as [--mass-deletion-delay=10m].
  extraArgs: []
  resources:
    requests: { cpu: 100m, memory: 512Mi }
    limits: { memory: 512Mi }
  nodeSelector: {}
  tolerations: []
  podLabels: {}
  podAnnotations: {}
