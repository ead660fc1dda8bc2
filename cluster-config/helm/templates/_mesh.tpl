{{/* What Istio and Linkerd read. Each template takes the root context. */}}

{{/*
A mesh tunnels all ports through one, which the NetworkPolicy would either block, or open for the raft and peer ports too. The pods
therefore opt out of Istio's sidecars, its ambient mode, and Linkerd.
*/}}
{{- define "registry.meshLabels" -}}
{ {{ if .Values.excludeFromMesh }}sidecar.istio.io/inject: "false", istio.io/dataplane-mode: none{{ end }} }
{{- end }}

{{- define "registry.meshAnnotations" -}}
{ {{ if .Values.excludeFromMesh }}linkerd.io/inject: disabled{{ end }} }
{{- end }}

{{/* The appProtocol of the client ports, or empty without TLS. In "accept" and "prefer", a port carries both TLS and plaintext. */}}
{{- define "registry.tlsAppProtocol" -}}
{{ get (dict "accept" "tcp" "prefer" "tcp" "required" "https") (include "registry.tlsMode" .) }}
{{- end }}

{{/* The ports that both Services have. Without an appProtocol, Istio would infer plaintext from their names. */}}
{{- define "registry.clientPorts" -}}
{{- $tls := include "registry.tlsAppProtocol" . -}}
- { name: grpc, port: 7401, targetPort: grpc, appProtocol: {{ $tls | default "kubernetes.io/h2c" }} }
- { name: http, port: 7501, targetPort: http{{ with $tls }}, appProtocol: {{ . }}{{ end }} }
{{- end }}
