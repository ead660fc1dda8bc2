{{- if include "registry.hasReplicas" . }}
{{- $values := .Values.readReplicas }}
{{- $selector := include "registry.replicas.selector" . }}
{{- $replica := set (pick . "Values" "Release" "Chart" "Template") "isReplica" true -}}
apiVersion: apps/v1
kind: Deployment
{{ include "registry.replicas.metadata" . }}
spec:
  {{- if $values.autoscaled }}
  {{- /* Repeats the current number, because removing the field would scale the Deployment to one pod. */}}
  {{- with lookup "apps/v1" "Deployment" .Release.Namespace (print (include "registry.name" .) "-replicas") }}
  replicas: {{ .spec.replicas }}
  {{- end }}
  {{- else }}
  replicas: {{ int $values.count }}
  {{- end }}
  # An old replica stops only after its replacement has caught up.
  strategy:
    type: RollingUpdate
    rollingUpdate: { maxSurge: 1, maxUnavailable: 0 }
  minReadySeconds: 10
  selector:
    matchLabels: {{ $selector }}
  template:
    {{- include "registry.pod" $replica | nindent 4 }}
---
# Routes to any ready replica. Its clients do not discover the voters.
apiVersion: v1
kind: Service
{{ include "registry.replicas.metadata" . }}
{{- include "registry.clientService" (dict "root" . "service" $values.service "selector" "registry.replicas.selector") }}
{{- if .Values.podDisruptionBudget.enabled }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
{{ include "registry.replicas.metadata" . }}
spec:
  maxUnavailable: 1
  # Without a quorum, no replica is ready, but each still serves local reads from a state that an eviction would discard.
  unhealthyPodEvictionPolicy: IfHealthyBudget
  selector:
    matchLabels: {{ $selector }}
{{- end }}
{{- if .Values.networkPolicy.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
{{ include "registry.replicas.metadata" . }}
spec:
  podSelector:
    matchLabels: {{ $selector }}
  policyTypes: [Ingress]
  ingress:
    {{- include "registry.clientIngress" $replica | nindent 4 }}
{{- end }}
{{- if .Values.serviceMonitor.enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
{{ include "registry.metadata" (dict "root" . "suffix" "-replicas" "selector" "registry.replicas.selector" "labels" .Values.serviceMonitor.labels) }}
spec:
  selector:
    matchLabels: {{ $selector }}
  endpoints:
    {{- include "registry.scrapeEndpoint" $replica | nindent 4 }}
{{- end }}
{{- end }}
