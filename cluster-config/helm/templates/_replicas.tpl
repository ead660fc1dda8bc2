{{/* The read replicas. Each template takes the root context. */}}

{{/* Not empty if there are replicas. The section is missing after `helm upgrade --reuse-values` from an older chart. */}}
{{- define "registry.hasReplicas" -}}
{{ if (.Values.readReplicas).count }}true{{ end }}
{{- end }}

{{/* Replicas have their own name label, so that no selector of the voters matches them. */}}
{{- define "registry.replicas.selector" -}}
{ app.kubernetes.io/name: service-registry-replica, app.kubernetes.io/instance: {{ quote .Release.Name }} }
{{- end }}

{{- define "registry.replicas.metadata" -}}
{{ include "registry.metadata" (dict "root" . "suffix" "-replicas" "selector" "registry.replicas.selector") }}
{{- end }}

{{- define "registry.replicas.serviceHost" -}}
{{ include "registry.name" . }}-replicas.{{ .Release.Namespace }}.svc
{{- end }}

{{- define "registry.replicas.minReady" -}}
{{- with .Values.readReplicas -}}
{{ ternary (div (add1 .count) 2) (int .minReady) (kindIs "invalid" .minReady) }}
{{- end -}}
{{- end }}

{{/* The Secret that all replicas share, as YAML: its name, and its keys cert, key and ca. */}}
{{- define "registry.replicas.tlsSecret" -}}
{{- $name := print (include "registry.name" .) "-replicas" }}
{{- if .Values.tls.certManager.enabled -}}
{ name: {{ $name }}-tls, cert: tls.crt, key: tls.key, ca: ca.crt }
{{- else -}}
{{ merge (dict "name" (.Values.readReplicas.tlsSecret | default $name)) .Values.tls.secretKeys | toJson }}
{{- end }}
{{- end }}
