{{- if .Values.serviceMonitor.enabled -}}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
{{ include "registry.metadata" (dict "root" . "labels" .Values.serviceMonitor.labels) }}
spec:
  # Selects only the headless Service, so that each node is scraped once, even if it is not ready.
  selector:
    matchLabels:
      {{- merge (include "registry.selector" . | fromYaml) (dict "app.kubernetes.io/component" "nodes") | toYaml | nindent 6 }}
  endpoints:
    - port: http
      path: /metrics
      interval: {{ .Values.serviceMonitor.interval }}
      {{- if include "registry.clientTls" . }}
      scheme: https
      tlsConfig:
        # Prometheus connects to pod addresses, which are not in the certificates.
        serverName: {{ include "registry.serviceHost" . }}
        ca:
          secret:
            {{- include "registry.caSecret" . | nindent 12 }}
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
