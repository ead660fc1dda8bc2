# Headless Service that gives each pod its DNS name. Names are published before the pods are ready, because nodes must
# reach each other to become ready.
apiVersion: v1
kind: Service
{{ include "registry.metadata" (dict "root" . "suffix" "-nodes" "labels" (dict "app.kubernetes.io/component" "nodes")) }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{ include "registry.selector" . }}
  ports:
    {{- include "registry.clientPorts" . | nindent 4 }}
    - { name: raft, port: 7601, targetPort: raft, appProtocol: tcp }
    - { name: peer, port: 7701, targetPort: peer, appProtocol: tcp }
---
# Service for clients, which routes to any ready node. The Java client discovers the other nodes from that one.
apiVersion: v1
kind: Service
{{ include "registry.metadata" (dict "root" .) }}
{{- include "registry.clientService" (dict "root" . "service" .Values.service "selector" "registry.selector") }}
