{{/* The parts of a node's pod that several templates share. Each template takes the context of registry.pod. */}}

{{/* A YAML list with the Secret of each voter, or only that of the replicas: its name, and its keys cert, key and ca. */}}
{{- define "registry.tlsSecrets" -}}
{{- if .isReplica }}
- {{ include "registry.replicas.tlsSecret" . }}
{{- else }}
{{- range $i, $id := include "registry.nodeIds" . | splitList " " }}
{{- if $.Values.tls.certManager.enabled }}
- { name: {{ $id }}-tls, cert: tls.crt, key: tls.key, ca: ca.crt }
{{- else }}
{{- $name := $id }}
{{- with $.Values.tls.secretNames }}{{ if lt $i (len .) }}{{ $name = index . $i }}{{ end }}{{ end }}
- {{ merge (dict "name" $name) $.Values.tls.secretKeys | toJson }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}

{{/* The name and key of the Secret from which clients read the CA, as YAML. */}}
{{- define "registry.caSecret" -}}
{{- $first := include "registry.tlsSecrets" . | fromYamlArray | first -}}
{{ ternary (dict "name" $first.name "key" $first.ca) .Values.tls.caSecret (empty .Values.tls.caSecret.name) | toYaml }}
{{- end }}

{{/* A YAML list of the ports that the node settings open in addition to the four fixed ones. */}}
{{- define "registry.extraPorts" -}}
{{- $config := .Values.config | default dict }}
{{- range $api := list "consul" "eureka" "dns" }}
{{- $section := get $config $api | default dict }}
{{- $port := $section.port | default (ternary 8600 0 (eq $api "dns")) | int }}
{{- if and $section.enabled $port }}
- { name: {{ $api }}, port: {{ $port }}, protocol: TCP, api: {{ $api }} }
{{- if eq $api "dns" }}
- { name: dns-udp, port: {{ $port }}, protocol: UDP, api: dns }
{{- end }}
{{- end }}
{{- end }}
{{- end }}

{{/* The seconds for preStop and the node's four shutdown phases, with a margin. */}}
{{- define "registry.gracePeriod" -}}
{{- $millis := 0 }}
{{- $units := dict "ms" 1 "s" 1000 "m" 60000 "h" 3600000 "d" 86400000 }}
{{- $stop := get (.Values.config | default dict) "stop" | default dict }}
{{- range list ($stop.handoff | default "5s") ($stop.drain | default "5s") ($stop.leadership | default "3s") ($stop.close | default "10s") }}
{{- range regexFindAll "[0-9]+(ms|[smhd])" . -1 }}
{{- $millis = add $millis (mul (regexFind "[0-9]+" . | atoi) (get $units (regexFind "[a-z]+" .))) }}
{{- end }}
{{- end }}
{{- add 13 (div (add $millis 999) 1000) }}
{{- end }}

{{/* The node id comes first, because $(...) expands only earlier variables. */}}
{{- define "registry.env" -}}
{{- $directory := print "/run/registry/" (ternary "$(REGISTRY_NODE_ID)" "replica" (not .isReplica)) -}}
{{- $ca := print (ternary $directory "/run/registry" (empty .Values.tls.caSecret.name)) "/ca.pem" -}}
- name: REGISTRY_NODE_ID
  valueFrom: { fieldRef: { fieldPath: metadata.name } }
# Without a quorum, the Service has no endpoints. The pod checks that before it makes its clients reconnect.
- { name: REGISTRY_NODE_BALANCER_ADDRESS, value: "{{ include (ternary "registry.replicas.serviceHost" "registry.serviceHost" (not (empty .isReplica))) . }}:7501" }
{{- if .isReplica }}
- name: POD_IP
  valueFrom: { fieldRef: { fieldPath: status.podIP } }
- { name: REGISTRY_NODE_ROLE, value: replica }
# An IPv6 address needs the brackets, and an IPv4 address may have them.
- { name: REGISTRY_NODE_GRPC_ADDRESS, value: "[$(POD_IP)]:7401" }
- { name: REGISTRY_NODE_HTTP_ADDRESS, value: "[$(POD_IP)]:7501" }
{{- else if include "registry.hasReplicas" . }}
# Not in the ConfigMap, where a change would restart the replicas too.
- { name: REGISTRY_REPLICAS_MIN_READY, value: {{ include "registry.replicas.minReady" . | quote }} }
{{- end }}
{{- if include "registry.hasTls" . }}
- { name: REGISTRY_TLS_MODE, value: {{ include "registry.tlsMode" . }} }
- { name: REGISTRY_TLS_CERT, value: {{ $directory }}/node.pem }
- { name: REGISTRY_TLS_KEY, value: {{ $directory }}/node.key }
- { name: REGISTRY_TLS_CA, value: {{ $ca }} }
{{- end }}
{{- if include "registry.hasAccessControl" . }}
- { name: REGISTRY_AUTH_MODE, value: closed }
{{- end }}
{{- if include "registry.operatorsSecret" . }}
- { name: REGISTRY_AUTH_OPERATORS, value: /run/registry/operators }
{{- end }}
{{- if not (include "registry.isSecure" .) }}
- { name: REGISTRY_INSECURE, value: "true" }
{{- end }}
{{- if .isReplica }}
# For registryctl.
- { name: REGISTRY_ADDRESSES, value: "{{ include "registry.replicas.serviceHost" . }}:7401" }
{{- if include "registry.clientTls" . }}
- { name: REGISTRY_CA, value: {{ $ca }} }
{{- end }}
{{- else if include "registry.clientTls" . }}
# For registryctl. The address is a name in the node's certificate. No operator token is stored in the cluster.
- { name: REGISTRY_CA, value: {{ $ca }} }
- { name: REGISTRY_ADDRESSES, value: "$(REGISTRY_NODE_ID).{{ include "registry.podDomain" . }}:7401" }
{{- else }}
# For registryctl: kubectl exec -n {{ .Release.Namespace }} {{ include "registry.name" . }}-0 -- registryctl cluster status
- name: REGISTRY_ADDRESSES
  value: "{{ range $i, $id := include "registry.nodeIds" . | splitList " " }}{{ if $i }},{{ end }}{{ $id }}.{{ include "registry.name" $ }}-nodes:7401{{ end }}"
{{- end }}
{{- end }}

{{- define "registry.secretsMount" -}}
# No subPath, because such mounts never receive updated secrets. The drawback is that the pods can read each
# other's keys.
- { name: secrets, mountPath: /run/registry, readOnly: true }
{{- end }}

{{- define "registry.secretsVolume" -}}
- name: secrets
  projected:
    # 0440: the files belong to root and to the pod's fsGroup.
    defaultMode: 288
    sources:
      {{- with include "registry.operatorsSecret" . }}
      - secret:
          name: {{ quote . }}
          items:
            - { key: operators, path: operators }
      {{- end }}
      {{- if include "registry.hasTls" . }}
      {{- with .Values.tls.caSecret.name }}
      - secret:
          name: {{ quote . }}
          items:
            - { key: {{ quote $.Values.tls.caSecret.key }}, path: ca.pem }
      {{- end }}
      {{- range $i, $secret := include "registry.tlsSecrets" . | fromYamlArray }}
      {{- $id := ternary (print (include "registry.name" $) "-" $i) "replica" (not $.isReplica) }}
      - secret:
          name: {{ quote $secret.name }}
          items:
            - { key: {{ quote $secret.cert }}, path: {{ $id }}/node.pem }
            - { key: {{ quote $secret.key }}, path: {{ $id }}/node.key }
            {{- if not $.Values.tls.caSecret.name }}
            - { key: {{ quote $secret.ca }}, path: {{ $id }}/ca.pem }
            {{- end }}
      {{- end }}
      {{- end }}
{{- end }}

{{/* A YAML map from the name of each volume claim template to its size and storage class. */}}
{{- define "registry.claims" -}}
data: {{ pick .Values.storage "size" "storageClass" | toJson }}
{{- if and .Values.backup.size (not .Values.backup.existingClaim) }}
backups: {{ pick .Values.backup "size" "storageClass" | toJson }}
{{- end }}
{{- end }}

{{- define "registry.containerSecurityContext" -}}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: { drop: [ALL] }
{{- end }}

{{/* Renders the entries of a dict that are not empty, as YAML that starts on a new line. Takes a list: the indentation and the dict. */}}
{{- define "registry.optional" -}}
{{- $indent := first . }}
{{- range $key, $value := last . }}{{ if $value }}{{ dict $key $value | toYaml | nindent $indent }}{{ end }}{{ end }}
{{- end }}
