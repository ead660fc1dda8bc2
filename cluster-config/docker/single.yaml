# The image's default configuration: a single, disposable node for evaluation. It needs REGISTRY_INSECURE=true.
# ../node.yaml explains every key; three.yaml is a cluster.
cluster:
  id: single
  members:
    - { id: n1, host: 127.0.0.1 }

node:
  id: n1
  data-dir: /var/lib/registry/data
  # For the client ports. The Raft and peer ports stay on loopback.
  bind-host: 0.0.0.0

membership:
  allow-bootstrap: true
