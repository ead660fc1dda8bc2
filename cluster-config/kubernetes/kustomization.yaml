# registry.yaml with TLS required, and closed: kubectl apply -k cluster-config/kubernetes
# The pods wait for their secrets; docs/deploy.md says how to make them.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [registry.yaml]
patches:
  - path: secure/patch.yaml
