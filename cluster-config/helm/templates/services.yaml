{{- $tlsOnly := eq (include "registry.tlsMode" .) "required" -}}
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
    - { name: grpc, port: 7401, targetPort: grpc }
    - { name: http, port: 7501, targetPort: http }
    - { name: raft, port: 7601, targetPort: raft }
    - { name: peer, port: 7701, targetPort: peer }
---
# Service for clients, which routes to any ready node. The Java client discovers the other nodes from that one.
apiVersion: v1
kind: Service
{{ include "registry.metadata" (dict "root" .) }}
  {{- include "registry.optional" (list 2 (pick .Values.service "annotations")) }}
spec:
  {{- if ne .Values.service.type "ClusterIP" }}
  type: {{ .Values.service.type }}
  {{- end }}
  selector: {{ include "registry.selector" . }}
  ports:
    - { name: grpc, port: 7401, targetPort: grpc, appProtocol: {{ ternary "https" "kubernetes.io/h2c" $tlsOnly }} }
    - { name: http, port: 7501, targetPort: http{{ if $tlsOnly }}, appProtocol: https{{ end }} }
    {{- range include "registry.extraPorts" . | fromYamlArray }}
    - { name: {{ .name }}, port: {{ .port }}, targetPort: {{ .name }}, protocol: {{ .protocol }}
      {{- if and $tlsOnly (ne .api "dns") }}, appProtocol: https{{ end }} }
    {{- end }}
