# The image's default configuration: a single node for evaluation, without fault tolerance.
# ../node.yaml explains every key; three.yaml is a cluster.
cluster:
  id: single
  members:
    - { id: n1, grpc: "127.0.0.1:7401", http: "127.0.0.1:7501", peer: "127.0.0.1:7701", raft: "127.0.0.1:7601" }

node:
  id: n1
  data-dir: /var/lib/registry/data
  bind-host: 0.0.0.0
