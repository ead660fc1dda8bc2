{{- if .Values.podDisruptionBudget.enabled -}}
# Limits voluntary evictions, such as by `kubectl drain`, to one registry node at a time.
apiVersion: policy/v1
kind: PodDisruptionBudget
{{ include "registry.metadata" (dict "root" .) }}
spec:
  maxUnavailable: 1
  # A pod that is not ready may be evicted as long as the others are ready.
  unhealthyPodEvictionPolicy: IfHealthyBudget
  selector:
    matchLabels: {{ include "registry.selector" . }}
{{- end }}
