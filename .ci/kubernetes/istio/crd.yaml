# Lets an API server store ServiceEntries. It has no schema: validate.mjs checks the stored objects.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: serviceentries.networking.istio.io }
spec:
  group: networking.istio.io
  names: { kind: ServiceEntry, plural: serviceentries }
  scope: Namespaced
  versions:
    - name: v1
      served: true
      storage: true
      schema:
        openAPIV3Schema: { type: object, x-kubernetes-preserve-unknown-fields: true }
