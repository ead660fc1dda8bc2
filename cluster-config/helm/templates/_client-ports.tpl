{{/* How clients and Prometheus reach the voters and the read replicas. */}}

{{/* The annotations and spec of a Service. Takes a dict: root, service (its values) and selector (a template name). */}}
{{- define "registry.clientService" -}}
{{- $tls := include "registry.tlsAppProtocol" .root }}
  {{- include "registry.optional" (list 2 (pick .service "annotations")) }}
spec:
  {{- if ne .service.type "ClusterIP" }}
  type: {{ .service.type }}
  {{- end }}
  selector: {{ include .selector .root }}
  ports:
    {{- include "registry.clientPorts" .root | nindent 4 }}
    {{- range include "registry.extraPorts" .root | fromYamlArray }}
    - { name: {{ .name }}, port: {{ .port }}, targetPort: {{ .name }}, protocol: {{ .protocol }}
      {{- if and $tls (ne .api "dns") }}, appProtocol: {{ $tls }}{{ end }} }
    {{- end }}
{{- end }}

{{/* A rule of a NetworkPolicy. Takes the context of registry.pod. */}}
{{- define "registry.clientIngress" -}}
# The client ports. Without a "from" clause, they are open to all namespaces.
- ports:
    - { protocol: TCP, port: grpc }
    - { protocol: TCP, port: http }
    {{- range include "registry.extraPorts" . | fromYamlArray }}
    - { protocol: {{ .protocol }}, port: {{ .name }} }
    {{- end }}
  {{- with .Values.networkPolicy.clients }}
  from:
    - podSelector:
        matchLabels: {{ include "registry.selector" $ }}
    - podSelector:
        matchLabels: {{ include "registry.bridge.selector" $ }}
    {{- if $.isReplica }}
    - podSelector:
        matchLabels: {{ include "registry.replicas.selector" $ }}
    {{- end }}
    {{- toYaml . | nindent 4 }}
  {{- end }}
{{- end }}

{{/* An endpoint of a ServiceMonitor. Takes the context of registry.pod. */}}
{{- define "registry.scrapeEndpoint" -}}
- port: http
  path: /metrics
  interval: {{ .Values.serviceMonitor.interval }}
  {{- if include "registry.clientTls" . }}
  scheme: https
  tlsConfig:
    # Prometheus connects to pod addresses, which are not in the certificates.
    serverName: {{ include (ternary "registry.serviceHost" "registry.replicas.serviceHost" (not .isReplica)) . }}
    ca:
      secret:
        {{- include "registry.caSecret" . | nindent 8 }}
  {{- end }}
  {{- with .Values.serviceMonitor.tokenSecret }}
  authorization:
    type: Bearer
    credentials: { name: {{ quote . }}, key: token }
  {{- end }}
  relabelings:
    # The shipped alerts expect one job for each cluster, with a name that starts with "registry".
    - { action: replace, targetLabel: job, replacement: registry-{{ .Release.Namespace }}/{{ include "registry.name" . }} }
    # A pod keeps its name across restarts, but not its address.
    - { action: replace, targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name] }
{{- end }}
