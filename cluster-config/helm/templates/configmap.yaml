{{- $settings := deepCopy (.Values.config | default dict) }}
{{- $_ := set $settings "node" (merge (dict "data-dir" "/var/lib/registry/data" "bind-host" "0.0.0.0") ($settings.node | default dict)) }}
{{- $_ := set $settings "backup" (pick .Values.backup "interval" "keep") }}
{{- if or .Values.backup.size .Values.backup.existingClaim }}
{{- $_ := set $settings.backup "dir" "/var/backups/registry/scheduled" }}
{{- end -}}
# The configuration shared by all nodes. Each node takes its id from its pod name.
apiVersion: v1
kind: ConfigMap
{{ include "registry.metadata" (dict "root" .) }}
data:
  node.yaml: |
    # cluster-config/node.yaml explains every key. Nodes and clients use the pods' stable DNS names, because pod
    # addresses change. The names resolve from every namespace and with any cluster domain.
    cluster:
      id: {{ include "registry.clusterId" . | quote }}
      members:
        {{- range include "registry.nodeIds" . | splitList " " }}
        {{- $host := print . "." (include "registry.podDomain" $) }}
        - id: {{ . }}
          grpc: "{{ $host }}:7401"
          http: "{{ $host }}:7501"
          peer: "{{ $host }}:7701"
          raft: "{{ $host }}:7601"
        {{- end }}
    # With membership.auto-replace, a pod that returns with an empty volume is replaced while a majority runs.
    # node.data-dir is a subdirectory of the volume, because root owns the mount point.
    {{- toYaml $settings | nindent 4 }}
