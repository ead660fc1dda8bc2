# registry.yaml with TLS required and access control enforced: kubectl apply -k cluster-config/kubernetes
# The pods do not start until their secrets exist; docs/operations/deploy.md explains how to create them.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [registry.yaml]
patches:
  - path: secure/patch.yaml
