# The Kubernetes bridge for the cluster of ../registry.yaml: kubectl apply -k cluster-config/kubernetes/bridge
# It only imports Services. To export too, add --allow-cidr and the verbs that the ClusterRole's comment names.
# The pod starts when the Secret bridge-token exists, with a registry token under the key "token". See docs/operations/deploy.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [bridge.yaml]
