# Node 1 of 3 on one machine; ../node.yaml explains every key. Once all nodes have started, run
# `registryctl cluster bootstrap --address 127.0.0.1:7401`. For separate machines, use `registryctl cluster init`.
cluster:
  id: local
  members:
    - { id: n1, grpc: "127.0.0.1:7401", http: "127.0.0.1:7501", peer: "127.0.0.1:7701", raft: "127.0.0.1:7601" }
    - { id: n2, grpc: "127.0.0.1:7402", http: "127.0.0.1:7502", peer: "127.0.0.1:7702", raft: "127.0.0.1:7602" }
    - { id: n3, grpc: "127.0.0.1:7403", http: "127.0.0.1:7503", peer: "127.0.0.1:7703", raft: "127.0.0.1:7603" }

node:
  id: n1
  data-dir: data/n1
