apiVersion: v2
name: service-registry
description: A clustered service registry with gRPC, HTTP, xDS, DNS, Consul and Eureka APIs
type: application
version: 2.0.0-SNAPSHOT
appVersion: 2.0.0-SNAPSHOT
# The PodDisruptionBudget and the StatefulSet use fields that older releases disable by default.
kubeVersion: ">=1.27.0-0"
keywords: [service-discovery, raft, xds, consul, eureka]
