{{- $name := include "registry.name" . }}
{{- $wasReady := or (lookup "v1" "ConfigMap" .Release.Namespace (print $name "-bootstrapped"))
  (lookup "apps/v1" "StatefulSet" .Release.Namespace $name | dig "status" "readyReplicas" 0) }}
{{- if and $wasReady (not (hasKey ((.Values.config).membership | default dict) "allow-bootstrap")) -}}
# The cluster exists, so pods with empty volumes must not create another one. A pod reads this at its next start.
apiVersion: v1
kind: ConfigMap
{{ include "registry.metadata" (dict "root" . "suffix" "-bootstrapped") }}
data:
  REGISTRY_MEMBERSHIP_ALLOW_BOOTSTRAP: "false"
{{- end }}
