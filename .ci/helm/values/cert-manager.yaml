# Certificates from the chart's own CA, and the optional APIs.
tls:
  certManager: { enabled: true }
accessControl: { operatorsSecret: operators }
serviceMonitor: { enabled: true, tokenSecret: prometheus }
readReplicas: { count: 1 }
bridge: { enabled: true, tokenSecret: bridge }
backup: { size: 10Gi, interval: 1s }
config:
  kv: { enabled: true }
  dns: { enabled: true }
  consul: { enabled: true, port: 8500 }
  eureka: { enabled: true }
  limits: { max-instances: 20000000 }
