{{/* The modes of TLS and access control, with their defaults. Each template takes the root context. */}}

{{/* YAML reads an unquoted off as false. */}}
{{- define "registry.tlsMode" -}}
{{- $mode := .Values.tls.mode -}}
{{ if $mode }}{{ $mode }}{{ else if or .Values.insecure (kindIs "bool" $mode) }}off{{ else }}required{{ end }}
{{- end }}

{{/* Not empty if the nodes have certificates. */}}
{{- define "registry.hasTls" -}}
{{ if ne (include "registry.tlsMode" .) "off" }}true{{ end }}
{{- end }}

{{/* Not empty if clients use TLS. They switch at "prefer", because while the nodes restart into "accept" some are still "off". */}}
{{- define "registry.clientTls" -}}
{{ if has (include "registry.tlsMode" .) (list "prefer" "required") }}true{{ end }}
{{- end }}

{{/* Not empty if the nodes enforce access control. */}}
{{- define "registry.hasAccessControl" -}}
{{- $enabled := .Values.accessControl.enabled -}}
{{ if ternary $enabled (not .Values.insecure) (kindIs "bool" $enabled) }}true{{ end }}
{{- end }}

{{/* Not empty if TLS is required and access control is enforced. */}}
{{- define "registry.isSecure" -}}
{{ if eq (include "registry.tlsMode" .) "required" }}{{ include "registry.hasAccessControl" . }}{{ end }}
{{- end }}

{{/* The name of the Secret with the operators file, or empty. Read replicas use the same one as the voters. */}}
{{- define "registry.operatorsSecret" -}}
{{- if .Values.accessControl.operatorsSecret }}
  {{- .Values.accessControl.operatorsSecret }}
{{- else if and (include "registry.hasAccessControl" .) (include "registry.hasTls" .) (not .Values.tls.certManager.enabled) }}
  {{- (include "registry.tlsSecrets" (pick . "Values" "Release") | fromYamlArray | first).name }}
{{- end }}
{{- end }}

{{- define "registry.hasSecrets" -}}
{{ if or (include "registry.hasTls" .) (include "registry.operatorsSecret" .) }}true{{ end }}
{{- end }}
