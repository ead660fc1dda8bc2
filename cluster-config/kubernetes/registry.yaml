# A registry of three nodes: kubectl apply -f cluster-config/kubernetes/registry.yaml
#
# Before that: push the image (cluster-config/docker/Dockerfile) to where the cluster can pull it, and name it below, in
# the StatefulSet. Do not scale the set by itself: members are added and removed by registryctl. docs/deploy.md says more.
apiVersion: v1
kind: Namespace
metadata:
  name: service-registry
  labels:
    # Nothing that the nodes do needs more.
    pod-security.kubernetes.io/enforce: restricted
---
# The nodes' configuration, the same for all: which of them it is, each learns from the name of its pod.
apiVersion: v1
kind: ConfigMap
metadata:
  name: registry
  namespace: service-registry
  labels: { app.kubernetes.io/name: service-registry }
data:
  node.yaml: |
    # cluster-config/node.yaml explains every key. A pod keeps its name, whatever its address: the others and the clients
    # know it by that. The names are good in every namespace, whatever the domain of the cluster.
    cluster:
      id: kubernetes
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
    node:
      # Within the volume, whose own directory belongs to root.
      data-dir: /var/lib/registry/data
      bind-host: 0.0.0.0
    membership:
      # A pod that returns with an empty volume is replaced while the other two run.
      auto-replace: true
    log:
      format: json
---
# Gives each pod its name. Nodes have to find each other in order to become ready, so names are there before that.
apiVersion: v1
kind: Service
metadata:
  name: registry-nodes
  namespace: service-registry
  labels: { app.kubernetes.io/name: service-registry }
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app.kubernetes.io/name: service-registry }
  ports:
    - { name: grpc, port: 7401, targetPort: grpc }
    - { name: http, port: 7501, targetPort: http }
    - { name: raft, port: 7601, targetPort: raft }
    - { name: peer, port: 7701, targetPort: peer }
---
# For clients: any node that is ready. The Java client learns of the others from it.
apiVersion: v1
kind: Service
metadata:
  name: registry
  namespace: service-registry
  labels: { app.kubernetes.io/name: service-registry }
spec:
  selector: { app.kubernetes.io/name: service-registry }
  ports:
    - { name: grpc, port: 7401, targetPort: grpc, appProtocol: kubernetes.io/h2c }
    - { name: http, port: 7501, targetPort: http }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: registry
  namespace: service-registry
  labels: { app.kubernetes.io/name: service-registry }
spec:
  serviceName: registry-nodes
  replicas: 3
  # One alone never becomes ready, so none waits for the one before. Updates do: one after the other.
  podManagementPolicy: Parallel
  updateStrategy: { type: RollingUpdate }
  # A node that has just become ready catches up on what it was away for.
  minReadySeconds: 10
  selector:
    matchLabels: { app.kubernetes.io/name: service-registry }
  template:
    metadata:
      labels: { app.kubernetes.io/name: service-registry }
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "7501"
        prometheus.io/path: /metrics
    spec:
      automountServiceAccountToken: false
      # Or the Service above would be in the environment as REGISTRY_..., which is where the node looks for settings.
      enableServiceLinks: false
      # Longer than preStop and a node's three steps of stopping may take together, and a second for each.
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      affinity:
        podAntiAffinity:
          # Two nodes on one machine are lost together.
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
          image: service-registry:0.1.0
          args: [/etc/registry/node.yaml]
          env:
            - name: REGISTRY_NODE_ID
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            # For registryctl: kubectl exec -n service-registry registry-0 -- registryctl cluster status
            - name: REGISTRY_ADDRESSES
              value: "registry-0.registry-nodes:7401,registry-1.registry-nodes:7401,registry-2.registry-nodes:7401"
          ports:
            - { name: grpc, containerPort: 7401 }
            - { name: http, containerPort: 7501 }
            - { name: raft, containerPort: 7601 }
            - { name: peer, containerPort: 7701 }
          # Callers are sent here until every machine has heard that the pod goes. The node serves on for so long.
          lifecycle:
            preStop: { exec: { command: [sleep, "5"] } }
          # A node answers before it reads its log, so this is about the start of Java on a busy machine.
          startupProbe:
            httpGet: { path: /livez, port: http }
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 60
          # Only whether the process answers: one that waits for the others must not be restarted for it.
          livenessProbe:
            httpGet: { path: /livez, port: http }
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: { path: /readyz, port: http }
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 2
          # The Java heap may grow to half of the memory. No limit of CPU: a node that is held back loses the leadership.
          resources:
            requests: { cpu: "1", memory: 1Gi }
            limits: { memory: 1Gi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /var/lib/registry }
            - { name: config, mountPath: /etc/registry, readOnly: true }
            - { name: tmp, mountPath: /tmp }
      volumes:
        - name: config
          configMap: { name: registry }
        - name: tmp
          emptyDir: { medium: Memory, sizeLimit: 64Mi }
  # Volumes outlive the set: a majority of them must keep their data.
  persistentVolumeClaimRetentionPolicy: { whenDeleted: Retain, whenScaled: Retain }
  volumeClaimTemplates:
    - metadata:
        name: data
        labels: { app.kubernetes.io/name: service-registry }
      spec:
        # A local disk, or a block device of the node's own; network file systems are not for logs.
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 10Gi }
---
# Draining machines takes one node at a time.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: registry
  namespace: service-registry
  labels: { app.kubernetes.io/name: service-registry }
spec:
  maxUnavailable: 1
  # A node that is not ready needs not be waited for, as long as the others are.
  unhealthyPodEvictionPolicy: IfHealthyBudget
  selector:
    matchLabels: { app.kubernetes.io/name: service-registry }
---
# Without TLS whoever reaches raft or peer may write anything into the log. Only nodes do.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: registry
  namespace: service-registry
  labels: { app.kubernetes.io/name: service-registry }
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
    # Clients of every namespace. Narrow it down with a "from" where that is too many.
    - ports:
        - { protocol: TCP, port: grpc }
        - { protocol: TCP, port: http }
