# A three-node registry with TLS and access control: kubectl apply -f cluster-config/kubernetes/registry.yaml
#
# First push the image (cluster-config/docker/Dockerfile) to a container registry, and set its name in the StatefulSet.
# The pods start when their Secrets exist, and become ready after "registryctl cluster bootstrap". See docs/operations/deploy.md.
# Scaling the StatefulSet does not change the membership: add and remove members with registryctl.
#
# Generated from cluster-config/helm by .ci/helm/generate-manifests.
apiVersion: v1
kind: Namespace
metadata:
  name: service-registry
  labels:
    # The nodes need no privileges beyond the restricted Pod Security Standard.
    pod-security.kubernetes.io/enforce: restricted
---
# The configuration shared by all nodes. Each node takes its id from its pod name.
apiVersion: v1
kind: ConfigMap
metadata:
  name: registry
  namespace: "service-registry"
  labels:
    app.kubernetes.io/name: service-registry
data:
  node.yaml: |
    # cluster-config/node.yaml explains every key. Nodes and clients use the pods' stable DNS names, because pod
    # addresses change. The names resolve from every namespace and with any cluster domain.
    cluster:
      id: "kubernetes"
      members:
        - id: registry-0
          grpc: "registry-0.registry-nodes.service-registry.svc:7401"
          http: "registry-0.registry-nodes.service-registry.svc:7501"
          peer: "registry-0.registry-nodes.service-registry.svc:7701"
          raft: "registry-0.registry-nodes.service-registry.svc:7601"
        - id: registry-1
          grpc: "registry-1.registry-nodes.service-registry.svc:7401"
          http: "registry-1.registry-nodes.service-registry.svc:7501"
          peer: "registry-1.registry-nodes.service-registry.svc:7701"
          raft: "registry-1.registry-nodes.service-registry.svc:7601"
        - id: registry-2
          grpc: "registry-2.registry-nodes.service-registry.svc:7401"
          http: "registry-2.registry-nodes.service-registry.svc:7501"
          peer: "registry-2.registry-nodes.service-registry.svc:7701"
          raft: "registry-2.registry-nodes.service-registry.svc:7601"
    # With membership.auto-replace, a pod that returns with an empty volume is replaced while a majority runs.
    # node.data-dir is a subdirectory of the volume, because root owns the mount point.
    backup:
      interval: 1h
      keep: 24
    log:
      format: json
    membership:
      auto-replace: true
    node:
      bind-host: 0.0.0.0
      data-dir: /var/lib/registry/data
---
# Headless Service that gives each pod its DNS name. Names are published before the pods are ready, because nodes must
# reach each other to become ready.
apiVersion: v1
kind: Service
metadata:
  name: registry-nodes
  namespace: "service-registry"
  labels:
    app.kubernetes.io/component: nodes
    app.kubernetes.io/name: service-registry
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app.kubernetes.io/name: service-registry }
  ports:
    - { name: grpc, port: 7401, targetPort: grpc, appProtocol: https }
    - { name: http, port: 7501, targetPort: http, appProtocol: https }
    - { name: raft, port: 7601, targetPort: raft, appProtocol: tcp }
    - { name: peer, port: 7701, targetPort: peer, appProtocol: tcp }
---
# Service for clients, which routes to any ready node. The Java client discovers the other nodes from that one.
apiVersion: v1
kind: Service
metadata:
  name: registry
  namespace: "service-registry"
  labels:
    app.kubernetes.io/name: service-registry
spec:
  selector: { app.kubernetes.io/name: service-registry }
  ports:
    - { name: grpc, port: 7401, targetPort: grpc, appProtocol: https }
    - { name: http, port: 7501, targetPort: http, appProtocol: https }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: registry
  namespace: "service-registry"
  labels:
    app.kubernetes.io/name: service-registry
spec:
  serviceName: registry-nodes
  replicas: 3
  # Start all pods at once, because a node cannot become ready without a majority. Updates still proceed one pod at a
  # time.
  podManagementPolicy: Parallel
  updateStrategy: { type: RollingUpdate }
  # An update waits until the restarted node is ready, and so has caught up. Some Kubernetes releases ignore this
  # additional pause under the Parallel policy.
  minReadySeconds: 10
  selector:
    matchLabels: { app.kubernetes.io/name: service-registry }
  template:
    metadata:
      labels:
        app.kubernetes.io/name: service-registry
        istio.io/dataplane-mode: none
        sidecar.istio.io/inject: "false"
      annotations:
        linkerd.io/inject: disabled
        prometheus.io/path: /metrics
        prometheus.io/port: "7501"
        prometheus.io/scheme: https
        prometheus.io/scrape: "true"
    spec:
      automountServiceAccountToken: false
      # Service links would add REGISTRY_... variables for the client Service, which the node would read as settings.
      enableServiceLinks: false
      # Longer than preStop plus the node's four shutdown timeouts, with one extra second each.
      terminationGracePeriodSeconds: 36
      securityContext:
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 10001
        runAsNonRoot: true
        runAsUser: 10001
        seccompProfile:
          type: RuntimeDefault
      affinity:
        podAntiAffinity:
          # Keep the nodes on separate machines, so that one machine failure cannot take down two.
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: { app.kubernetes.io/name: service-registry }
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: { app.kubernetes.io/name: service-registry }
      containers:
        - name: node
          image: service-registry:2.0.0-SNAPSHOT
          args: [/etc/registry/node.yaml]
          env:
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
          ports:
            - { name: grpc, containerPort: 7401 }
            - { name: http, containerPort: 7501 }
            - { name: raft, containerPort: 7601 }
            - { name: peer, containerPort: 7701 }
          # Keep serving for five seconds, because clients are routed here until the endpoint removal has reached every
          # machine.
          lifecycle:
            preStop: { exec: { command: [sleep, "5"] } }
          # /livez responds before the node replays its log, so this only needs to cover JVM startup on a busy machine.
          startupProbe:
            httpGet: { path: /livez, port: http, scheme: HTTPS }
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 60
          # Fails only if the node hangs. A node that is waiting for a majority must not be restarted.
          livenessProbe:
            httpGet: { path: /livez, port: http, scheme: HTTPS }
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: { path: /readyz, port: http, scheme: HTTPS }
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 2
          # The Java heap may grow to half of the memory. No CPU limit, because a throttled leader loses its leadership.
          resources:
            limits:
              memory: 1Gi
            requests:
              cpu: "1"
              memory: 1Gi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            # No subPath, because such mounts never receive updated secrets. The drawback is that the pods can read each
            # other's keys.
            - { name: secrets, mountPath: /run/registry, readOnly: true }
            - { name: data, mountPath: /var/lib/registry }
            - { name: config, mountPath: /etc/registry, readOnly: true }
            - { name: tmp, mountPath: /tmp }
      volumes:
        - name: secrets
          projected:
            # 0440: the files belong to root and to the pod's fsGroup.
            defaultMode: 288
            sources:
              - secret:
                  name: "registry-0"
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
        - name: config
          configMap: { name: registry }
        - name: tmp
          emptyDir: { medium: Memory, sizeLimit: 64Mi }
  # Keep the volumes when the StatefulSet is deleted or scaled, because a majority of the nodes must keep their data.
  persistentVolumeClaimRetentionPolicy: { whenDeleted: Retain, whenScaled: Retain }
  # Use a local disk or a dedicated block device for the data. Network file systems are unsuitable for the Raft log.
  volumeClaimTemplates:
    - metadata:
        name: data
        labels: { app.kubernetes.io/name: service-registry }
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 10Gi }
---
# Limits voluntary evictions, such as by `kubectl drain`, to one registry node at a time.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: registry
  namespace: "service-registry"
  labels:
    app.kubernetes.io/name: service-registry
spec:
  maxUnavailable: 1
  # A pod that is not ready may be evicted as long as the others are ready.
  unhealthyPodEvictionPolicy: IfHealthyBudget
  selector:
    matchLabels: { app.kubernetes.io/name: service-registry }
---
# Restricts the raft and peer ports to registry nodes.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: registry
  namespace: "service-registry"
  labels:
    app.kubernetes.io/name: service-registry
spec:
  podSelector:
    matchLabels: { app.kubernetes.io/name: service-registry }
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels: { app.kubernetes.io/name: service-registry }
      ports:
        - { protocol: TCP, port: raft }
        - { protocol: TCP, port: peer }
    # The client ports. Without a "from" clause, they are open to all namespaces.
    - ports:
        - { protocol: TCP, port: grpc }
        - { protocol: TCP, port: http }
