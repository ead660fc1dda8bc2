# Shared configuration of three nodes in containers; ../node.yaml explains every key. REGISTRY_NODE_ID sets each
# container's node id. Each node has different ports, because all are published on the same host.
cluster:
  id: compose-three
  members:
    - { id: n1, grpc: "n1:7401", http: "n1:7501", peer: "n1:7701", raft: "n1:7601" }
    - { id: n2, grpc: "n2:7402", http: "n2:7502", peer: "n2:7702", raft: "n2:7602" }
    - { id: n3, grpc: "n3:7403", http: "n3:7503", peer: "n3:7703", raft: "n3:7603" }

node:
  # A subdirectory of the volume, because the node must own the directory to restrict its permissions.
  data-dir: /var/lib/registry/data
  bind-host: 0.0.0.0
