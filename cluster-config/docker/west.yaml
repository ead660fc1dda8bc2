# The second datacenter of compose-federation.yml: a single node, without fault tolerance. ../node.yaml explains every
# key.
cluster:
  id: west
  members:
    - { id: n4, grpc: "n4:7404", http: "n4:7504", peer: "n4:7704", raft: "n4:7604" }

node:
  data-dir: /var/lib/registry/data
  bind-host: 0.0.0.0
