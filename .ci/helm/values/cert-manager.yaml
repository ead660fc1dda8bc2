# Certificates from the chart's own CA, and the optional APIs.
tls:
  mode: required
  certManager: { enabled: true }
serviceMonitor: { enabled: true }
readReplicas: { count: 1 }
bridge: { enabled: true }
backup: { enabled: true, interval: 1s }
config:
  kv: { enabled: true }
  dns: { enabled: true }
  consul: { enabled: true, port: 8500 }
  eureka: { enabled: true }
  limits: { max-instances: 20000000 }
