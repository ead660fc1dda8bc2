# Five nodes with existing Secrets, a shared backup volume, and a bridge that is limited to one namespace.
nodes: 5
tls:
  mode: required
  secretNames: [a, b, c, d, "5"]
  secretKeys: { cert: tls.crt, key: tls.key, ca: ca.crt }
accessControl: { enabled: true, operatorsSecret: operators }
backup: { existingClaim: backups }
podAntiAffinity: none
podDisruptionBudget: { enabled: false }
networkPolicy: { enabled: false }
readReplicas: { count: 2, tlsSecret: "6" }
bridge:
  enabled: true
  tokenSecret: bridge
  kubeNamespaces: [default]
  allowCidrs: [10.20.0.0/16, "fd00::/8"]
  createServices: ["*"]
