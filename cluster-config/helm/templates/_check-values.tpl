{{/* Fails on the wrong values that values.schema.json cannot detect, or cannot explain. */}}
{{- define "registry.checkValues" -}}
{{- include "registry.checkSettings" . }}
{{- include "registry.checkPorts" . }}
{{- with .Values }}
  {{- range .removedMembers }}
    {{- if include "registry.nodeIds" $ | splitList " " | has . }}
      {{- fail (printf "removedMembers: %s is one of the %d nodes. Empty the list, or reduce nodes." . (int $.Values.nodes)) }}
    {{- end }}
  {{- end }}
  {{- if and (or .tls.certManager.enabled .tls.secretNames) (not (include "registry.hasTls" $)) }}
    {{- fail "tls.mode: certificates are configured, but TLS is off. Set tls.mode=required, or tls.mode=accept in a running cluster." }}
  {{- end }}
  {{- if and .tls.secretNames .tls.certManager.enabled }}
    {{- fail "tls.secretNames: cert-manager creates the Secrets. Set either tls.secretNames or tls.certManager.enabled." }}
  {{- end }}
  {{- if and .tls.secretNames (lt (len .tls.secretNames) (int .nodes)) }}
    {{- fail (printf "tls.secretNames: found %d names (expected: one for each of the %d nodes)" (len .tls.secretNames) (int .nodes)) }}
  {{- end }}
  {{- if and (include "registry.hasTls" $) (not (regexMatch "^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$" (include "registry.clusterId" $))) }}
    {{- fail "clusterId: with TLS, the id is the host of a spiffe:// URI. Use lower-case letters, digits, dots and dashes." }}
  {{- end }}
  {{- if include "registry.hasAccessControl" $ }}
    {{- if not (include "registry.operatorsSecret" $) }}
      {{- fail "accessControl.operatorsSecret: required with cert-manager or without TLS, because only an operator can create the first grant. Name a Secret with the key \"operators\", the file that `registryctl token new` writes." }}
    {{- end }}
    {{- range list "serviceMonitor" "bridge" }}
      {{- $client := get $.Values . }}
      {{- if and $client.enabled (not $client.tokenSecret) }}
        {{- fail (printf "%s.tokenSecret: required with access control. Name a Secret with a registry token under the key \"token\"." .) }}
      {{- end }}
    {{- end }}
  {{- end }}
  {{- if gt (int (.readReplicas).minReady) (int (.readReplicas).count) }}
    {{- fail "readReplicas.minReady: exceeds readReplicas.count, which would suspend lease expiry. Lower it, or set it to null." }}
  {{- end }}
  {{- if and (.readReplicas).tlsSecret (or .tls.certManager.enabled (not (include "registry.hasTls" $))) }}
    {{- fail "readReplicas.tlsSecret: has no effect with cert-manager, or if TLS is off" }}
  {{- end }}
  {{- if and .backup.storageClass (not .backup.size) }}
    {{- fail "backup.storageClass: has no effect without backup.size" }}
  {{- end }}
  {{- if and .bridge.enabled .bridge.istioDomain (not .bridge.allowCidrs) }}
    {{- fail "bridge.istioDomain: also requires bridge.allowCidrs" }}
  {{- end }}
  {{- if and .bridge.enabled .bridge.istioRegion (not .bridge.istioDomain) }}
    {{- fail "bridge.istioRegion: also requires bridge.istioDomain" }}
  {{- end }}
  {{- if and .bridge.enabled .bridge.createServices }}
    {{- if not .bridge.allowCidrs }}
      {{- fail "bridge.createServices: also requires bridge.allowCidrs" }}
    {{- end }}
    {{- if and .bridge.kubeNamespaces (not (has .bridge.createIn .bridge.kubeNamespaces)) }}
      {{- fail (printf "bridge.createIn: %s is not in bridge.kubeNamespaces" .bridge.createIn) }}
    {{- end }}
  {{- end }}
  {{- range concat (keys (.podLabels | default dict)) (keys (.bridge.podLabels | default dict)) }}
    {{- if has . (list "app.kubernetes.io/name" "app.kubernetes.io/instance") }}
      {{- fail (printf "podLabels: %s is part of the selector, and cannot be changed" .) }}
    {{- end }}
  {{- end }}
{{- end }}
{{- end }}

{{/* A node does not start with an unknown setting, and all nodes share one ConfigMap. */}}
{{- define "registry.checkSettings" -}}
{{- $known := .Files.Lines "settings.txt" }}
{{- $managed := dict
  "cluster.id" "Set clusterId instead" "cluster.members" "Set nodes instead" "node.id" "It is the pod's name"
  "node.data-dir" "It is on the pod's volume" "node.bind-host" "A node listens on all addresses of its pod"
  "node.role" "Set readReplicas.count instead" "replicas.min-ready" "Set readReplicas.minReady instead"
  "node.balancer-address" "It is the address of the pod's Service"
  "node.grpc-address" "It is the pod's address" "node.http-address" "It is the pod's address"
  "tls.mode" "Set tls.mode instead" "tls.cert" "Set tls.secretNames instead" "tls.key" "Set tls.secretNames instead"
  "tls.ca" "Set tls.caSecret instead" "auth.mode" "Set accessControl.enabled instead"
  "auth.operators" "Set accessControl.operatorsSecret instead" "backup.dir" "Set backup.size or backup.existingClaim instead"
  "backup.interval" "Set backup.interval instead" "backup.keep" "Set backup.keep instead"
  "insecure" "Set the value insecure instead" }}
{{- range $section, $settings := .Values.config }}
  {{- with get $managed $section }}{{ fail (printf "config.%s: the chart manages this setting. %s." $section .) }}{{ end }}
  {{- if not (kindIs "map" ($settings | default dict)) }}
    {{- fail (printf "config.%s: expected a section of settings. Nest them as in node.yaml, such as config: {kv: {enabled: true}}." $section) }}
  {{- end }}
  {{- range $key, $_ := $settings | default dict }}
    {{- $setting := print $section "." $key }}
    {{- with get $managed $setting }}{{ fail (printf "config.%s: the chart manages this setting. %s." $setting .) }}{{ end }}
    {{- if not (has $setting $known) }}
      {{- $others := list }}
      {{- range $known }}{{ if hasPrefix (print $section ".") . }}{{ $others = append $others . }}{{ end }}{{ end }}
      {{- fail (printf "config.%s: unknown node setting (expected: %s)" $setting (join ", " $others | default "a setting from node.yaml")) }}
    {{- end }}
  {{- end }}
{{- end }}
{{- range $variable := .Values.extraEnv }}
  {{- range $setting, $advice := $managed }}
    {{- if eq $variable.name (print "REGISTRY_" (regexReplaceAll "[.-]" $setting "_" | upper)) }}
      {{- fail (printf "extraEnv: the chart manages %s. %s." $variable.name $advice) }}
    {{- end }}
  {{- end }}
{{- end }}
{{- end }}

{{- define "registry.checkPorts" -}}
{{- $used := dict "7401" "grpc" "7501" "http" "7601" "raft" "7701" "peer" }}
{{- range include "registry.extraPorts" . | fromYamlArray }}
  {{- $port := int .port }}
  {{- if lt $port 1024 }}
    {{- fail (printf "config.%s.port: %d (expected: 1024 or more, because the node does not run as root)" .api $port) }}
  {{- end }}
  {{- $owner := get $used (toString $port) | default .api }}
  {{- if ne $owner .api }}{{ fail (printf "config.%s.port: %d is already the %s port" .api $port $owner) }}{{ end }}
  {{- $_ := set $used (toString $port) .api }}
{{- end }}
{{- end }}
