# The Kubernetes bridge for the cluster of ../registry.yaml: kubectl apply -k cluster-config/kubernetes/bridge
# It only imports Services. To export too, add --allow-cidr and the verbs that the ClusterRole's comment names.
# With TLS and access control, use ../secure/bridge instead. See docs/guides/kubernetes-bridge.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [bridge.yaml]
