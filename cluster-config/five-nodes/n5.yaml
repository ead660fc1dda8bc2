# Node 5 of 5 on one machine; ../node.yaml explains every key. Once all nodes have started, run
# `registryctl cluster bootstrap --address 127.0.0.1:7401`. For separate machines, use `registryctl cluster init`.
cluster:
  id: local
  members:
    - { id: n1, grpc: "127.0.0.1:7401", http: "127.0.0.1:7501", peer: "127.0.0.1:7701", raft: "127.0.0.1:7601" }
    - { id: n2, grpc: "127.0.0.1:7402", http: "127.0.0.1:7502", peer: "127.0.0.1:7702", raft: "127.0.0.1:7602" }
    - { id: n3, grpc: "127.0.0.1:7403", http: "127.0.0.1:7503", peer: "127.0.0.1:7703", raft: "127.0.0.1:7603" }
    - { id: n4, grpc: "127.0.0.1:7404", http: "127.0.0.1:7504", peer: "127.0.0.1:7704", raft: "127.0.0.1:7604" }
    - { id: n5, grpc: "127.0.0.1:7405", http: "127.0.0.1:7505", peer: "127.0.0.1:7705", raft: "127.0.0.1:7605" }

node:
  id: n5
  data-dir: data/n5
