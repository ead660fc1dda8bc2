# Sets the values that the other files leave at their defaults.
nodes: 5
fullnameOverride: discovery
clusterId: "2026"
image:
  repository: registry.example.com:5000/team/service-registry
  digest: sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef
  pullPolicy: Always
imagePullSecrets: [{ name: pull }]
config:
  stop: { drain: 1m30s }
  node: { zone: eu-1a }
  auth: { jwt-keys-token-file: /var/run/secrets/kubernetes.io/serviceaccount/token }
extraEnv: [{ name: JDK_JAVA_OPTIONS, value: -Xmx1g }]
extraVolumes: [{ name: audit, emptyDir: {} }]
extraVolumeMounts: [{ name: audit, mountPath: /var/log/registry }]
insecure: true
tls:
  mode: prefer
  caSecret: { name: roots }
  certManager:
    enabled: true
    issuerRef: { kind: ClusterIssuer, name: internal }
    dnsNames: ["*.example.com"]
    ipAddresses: [192.0.2.1]
accessControl: { enabled: true, operatorsSecret: operators }
storage: { size: 2048Mi, storageClass: fast }
backup: { size: 10Gi, storageClass: slow }
podAntiAffinity: preferred
zoneSpread: DoNotSchedule
nodeAffinity:
  requiredDuringSchedulingIgnoredDuringExecution:
    nodeSelectorTerms: [{ matchExpressions: [{ key: disk, operator: Exists }] }]
nodeSelector: { pool: system }
tolerations: [{ key: dedicated, operator: Exists }]
priorityClassName: system-cluster-critical
serviceAccountName: nodes
podLabels: { team: platform }
podAnnotations: { example.com/note: "a: b" }
podSecurityContext: { runAsUser: null, runAsGroup: null, fsGroup: null }
service: { type: LoadBalancer, annotations: { example.com/internal: "true" } }
networkPolicy: { clients: [{ namespaceSelector: { matchLabels: { team: shop } } }] }
serviceMonitor: { enabled: true, labels: { release: prometheus }, tokenSecret: prometheus }
readReplicas:
  count: 4
  minReady: 3
  autoscaled: true
  image: { tag: next }
  service: { type: LoadBalancer, annotations: { example.com/internal: "true" } }
bridge:
  enabled: true
  tokenSecret: bridge
  mapNamespaces: { shop: prod }
  allowCidrs: [10.20.0.0/16]
  createServices: [pay*]
  takeOver: unknown
  istioDomain: registry.internal
  istioRegion: eu-west-1
  extraArgs: [--mass-deletion-delay=10m]
  nodeSelector: { pool: system }
  tolerations: [{ key: dedicated, operator: Exists }]
  podLabels: { team: platform }
  podAnnotations: { example.com/note: bridge }
