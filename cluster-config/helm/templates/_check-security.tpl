{{/*
Fails if the cluster would lack TLS or access control without the value "insecure". Also fails if a default would turn either on in a
running cluster, which would lock out its clients. This check comes first, because the others assume the modes.
*/}}
{{- define "registry.checkSecurity" -}}
{{- if not .Values.insecure }}
  {{- $name := include "registry.name" . }}
  {{- $tls := include "registry.tlsMode" . }}
  {{- $enforced := include "registry.hasAccessControl" . }}
  {{- /* The pods outlive their StatefulSet while its volumes are changed. */}}
  {{- $pod := lookup "apps/v1" "StatefulSet" .Release.Namespace $name | dig "spec" "template" dict
    | default (lookup "v1" "Pod" .Release.Namespace (print $name "-0")) }}
  {{- if $pod }}
    {{- $config := lookup "v1" "ConfigMap" .Release.Namespace $name | dig "data" "node.yaml" "" | fromYaml }}
    {{- if and (not .Values.tls.mode) (eq $tls "required") }}
      {{- $tls = include "registry.liveMode" (list "tls" $pod.spec $config) | default "off" }}
    {{- end }}
    {{- if kindIs "invalid" .Values.accessControl.enabled }}
      {{- $enforced = eq (include "registry.liveMode" (list "auth" $pod.spec $config)) "closed" }}
    {{- end }}
  {{- end }}
  {{- $missing := list }}
  {{- if ne $tls "required" }}{{ $missing = append $missing "require TLS" }}{{ end }}
  {{- if not $enforced }}{{ $missing = append $missing "enforce access control" }}{{ end }}
  {{- with $missing }}
    {{- fail (printf "insecure: the cluster does not %s, so anyone who can reach it can read and change its data. Either set tls.mode=required and accessControl.enabled=true, or set insecure=true to accept that. A running cluster needs insecure=true until the last step of \"Secure an open release\" in docs/operations/deploy.md." (join " or " .)) }}
  {{- end }}
{{- end }}
{{- end }}
