# The patch that ../kustomization.yaml applies to ../registry.yaml to enable TLS and access control.
# Generated from cluster-config/helm by .ci/helm/generate-manifests.
# Gateways and service meshes would use plaintext for a port with appProtocol kubernetes.io/h2c or the name http.
apiVersion: v1
kind: Service
metadata:
  name: registry
  namespace: service-registry
spec:
  ports:
    - { port: 7401, appProtocol: https }
    - { port: 7501, appProtocol: https }
---
# Gateways and service meshes would use plaintext for a port with appProtocol kubernetes.io/h2c or the name http.
apiVersion: v1
kind: Service
metadata:
  name: registry-nodes
  namespace: service-registry
spec:
  ports:
    - { port: 7401, appProtocol: https }
    - { port: 7501, appProtocol: https }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: registry
  namespace: service-registry
spec:
  template:
    metadata:
      annotations:
        prometheus.io/scheme: https
    spec:
      containers:
        - name: node
          env:
            # The id is repeated because $(...) expands only earlier variables, and Kustomize puts a patch's variables first.
            - name: REGISTRY_NODE_ID
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            # Without a quorum, the Service has no endpoints. The pod checks that before it makes its clients reconnect.
            - { name: REGISTRY_NODE_BALANCER_ADDRESS, value: "registry.service-registry.svc:7501" }
            - { name: REGISTRY_TLS_MODE, value: required }
            - { name: REGISTRY_TLS_CERT, value: /run/registry/$(REGISTRY_NODE_ID)/node.pem }
            - { name: REGISTRY_TLS_KEY, value: /run/registry/$(REGISTRY_NODE_ID)/node.key }
            - { name: REGISTRY_TLS_CA, value: /run/registry/$(REGISTRY_NODE_ID)/ca.pem }
            - { name: REGISTRY_AUTH_MODE, value: closed }
            - { name: REGISTRY_AUTH_OPERATORS, value: /run/registry/operators }
            # For registryctl. The address is a name in the node's certificate. No operator token is stored in the cluster.
            - { name: REGISTRY_CA, value: /run/registry/$(REGISTRY_NODE_ID)/ca.pem }
            - { name: REGISTRY_ADDRESSES, value: "$(REGISTRY_NODE_ID).registry-nodes.service-registry.svc:7401" }
          # The kubelet does not verify certificates, and probes need no token.
          startupProbe: { httpGet: { scheme: HTTPS } }
          livenessProbe: { httpGet: { scheme: HTTPS } }
          readinessProbe: { httpGet: { scheme: HTTPS } }
          volumeMounts:
            # No subPath, because such mounts never receive updated secrets. The drawback is that the pods can read each
            # other's keys.
            - { name: secrets, mountPath: /run/registry, readOnly: true }
      volumes:
        - name: secrets
          projected:
            # 0440: the files belong to root and to the pod's fsGroup.
            defaultMode: 288
            sources:
              - secret:
                  name: "operators"
                  items:
                    - { key: operators, path: operators }
              - secret:
                  name: "registry-0"
                  items:
                    - { key: "node.pem", path: registry-0/node.pem }
                    - { key: "node.key", path: registry-0/node.key }
                    - { key: "ca.pem", path: registry-0/ca.pem }
              - secret:
                  name: "registry-1"
                  items:
                    - { key: "node.pem", path: registry-1/node.pem }
                    - { key: "node.key", path: registry-1/node.key }
                    - { key: "ca.pem", path: registry-1/ca.pem }
              - secret:
                  name: "registry-2"
                  items:
                    - { key: "node.pem", path: registry-2/node.pem }
                    - { key: "node.key", path: registry-2/node.key }
                    - { key: "ca.pem", path: registry-2/ca.pem }
