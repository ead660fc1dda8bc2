# The Kubernetes bridge for a cluster with TLS and access control: kubectl apply -k cluster-config/kubernetes/secure/bridge
# The pod starts when the Secret bridge-token exists, with a registry token under the key "token". See docs/operations/deploy.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [bridge.yaml]
