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
    {{- include "registry.scrapeEndpoint" . | nindent 4 }}
{{- end }}
