# The Kubernetes bridge, with the permissions to import Services. See kustomization.yaml.
# Generated from cluster-config/helm by .ci/helm/generate-manifests.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: registry-bridge
  namespace: "service-registry"
  labels:
    app.kubernetes.io/name: service-registry-bridge
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  labels:
    app.kubernetes.io/name: service-registry-bridge
  name: service-registry:registry-bridge
rules:
  - { apiGroups: [""], resources: [services], verbs: [list, watch] }
  # Export (--allow-cidr) also needs create, patch and delete.
  - { apiGroups: [discovery.k8s.io], resources: [endpointslices], verbs: [list, watch] }
  # The UID of this namespace identifies the cluster.
  - { apiGroups: [""], resources: [namespaces], resourceNames: [kube-system], verbs: [get] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  labels:
    app.kubernetes.io/name: service-registry-bridge
  name: service-registry:registry-bridge
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: "service-registry:registry-bridge" }
subjects:
  - { kind: ServiceAccount, name: registry-bridge, namespace: "service-registry" }
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: registry-bridge
  namespace: "service-registry"
  labels:
    app.kubernetes.io/name: service-registry-bridge
spec:
  # Only one bridge may run for each Kubernetes cluster. Its copies remain while it restarts.
  replicas: 1
  strategy: { type: Recreate }
  selector:
    matchLabels: { app.kubernetes.io/name: service-registry-bridge }
  template:
    metadata:
      labels:
        app.kubernetes.io/name: service-registry-bridge
        istio.io/dataplane-mode: none
        sidecar.istio.io/inject: "false"
      annotations:
        linkerd.io/inject: disabled
        prometheus.io/port: "8080"
        prometheus.io/scrape: "true"
    spec:
      serviceAccountName: registry-bridge
      enableServiceLinks: false
      securityContext:
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 10001
        runAsNonRoot: true
        runAsUser: 10001
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: bridge
          image: service-registry:2.0.0-SNAPSHOT
          command: [registryctl, kubernetes]
          args:
            - --cluster=kubernetes
            - --namespace=default
            - --health-port=8080
          env:
            - name: REGISTRY_ADDRESSES
              value: "registry-0.registry-nodes.service-registry.svc:7401,registry-1.registry-nodes.service-registry.svc:7401,registry-2.registry-nodes.service-registry.svc:7401"
            - { name: REGISTRY_CA, value: /run/registry/ca.pem }
            - { name: REGISTRY_TOKEN_FILE, value: /run/registry/token }
            - { name: JDK_JAVA_OPTIONS, value: "-XX:MaxRAMPercentage=60 -XX:+ExitOnOutOfMemoryError" }
          ports:
            - { name: health, containerPort: 8080 }
          startupProbe:
            httpGet: { path: /healthz, port: health }
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 60
          # Checks only that the process responds, because a restart does not fix an unreachable server.
          livenessProbe:
            httpGet: { path: /healthz, port: health }
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: { path: /readyz, port: health }
            periodSeconds: 5
            timeoutSeconds: 2
          resources:
            limits:
              memory: 512Mi
            requests:
              cpu: 100m
              memory: 512Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: tmp, mountPath: /tmp }
            - { name: secrets, mountPath: /run/registry, readOnly: true }
      volumes:
        - name: tmp
          emptyDir: { medium: Memory, sizeLimit: 16Mi }
        - name: secrets
          projected:
            # 0440: the files belong to root and to the pod's fsGroup.
            defaultMode: 288
            sources:
              - secret:
                  name: "registry-0"
                  items:
                    - { key: "ca.pem", path: ca.pem }
              - secret:
                  name: "bridge-token"
                  items:
                    - { key: token, path: token }
