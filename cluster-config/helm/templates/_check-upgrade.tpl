{{/*
Fails if the new values would break the cluster that is already in the namespace. These checks read live objects, so they are
skipped by `helm template`, by a client-side dry run and by `helm rollback`.
*/}}
{{- define "registry.checkUpgrade" -}}
{{- $name := include "registry.name" . }}
{{- $set := lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
{{- $config := lookup "v1" "ConfigMap" .Release.Namespace $name | dig "data" "node.yaml" "" | fromYaml }}
{{- $live := dict "root" . "name" $name "set" $set "config" $config }}
{{- include "registry.checkIdentity" $live }}
{{- include "registry.checkMembers" $live }}
{{- include "registry.checkTlsStep" $live }}
{{- if $set }}{{ include "registry.checkClaims" $live }}{{ end }}
{{- end }}

{{- define "registry.checkIdentity" -}}
{{- $release := .root.Release }}
{{- if and $release.IsUpgrade (not .set) }}
  {{- range (lookup "apps/v1" "StatefulSet" $release.Namespace "").items }}
    {{- $ours := eq (dig "metadata" "annotations" "meta.helm.sh/release-name" "" .) $release.Name }}
    {{- $renamed := not (lookup "v1" "ConfigMap" $release.Namespace $.name) }}
    {{- if and $ours $renamed (eq (dig "metadata" "labels" "app.kubernetes.io/name" "" .) "service-registry") }}
      {{- fail (printf "fullnameOverride: renaming %s to %s would replace the cluster with an empty one. Keep the name %s." .metadata.name $.name .metadata.name) }}
    {{- end }}
  {{- end }}
{{- end }}
{{- $id := include "registry.clusterId" .root }}
{{- $liveId := dig "cluster" "id" $id .config | toString }}
{{- if ne $id $liveId }}
  {{- fail (printf "clusterId: the cluster has the id %s, and its nodes would not start with the id %s. Set clusterId to %s." $liveId $id $liveId) }}
{{- end }}
{{- if and .set (ne (toJson .set.spec.selector.matchLabels) (include "registry.selector" .root | fromYaml | toJson)) }}
  {{- fail (printf "legacySelector: the selector of the StatefulSet %s is immutable. Set legacySelector to %t." .name (not .root.Values.legacySelector)) }}
{{- end }}
{{- end }}

{{/* Kubernetes does not know the Raft membership, so the operator confirms each removal. After an uninstall, the claims show the size. */}}
{{- define "registry.checkMembers" -}}
{{- $nodes := int .root.Values.nodes }}
{{- $liveNodes := dig "cluster" "members" list .config | len }}
{{- $unconfirmed := list }}
{{- range $i := untilStep 3 5 1 }}
  {{- $id := print $.name "-" $i }}
  {{- $claim := lookup "v1" "PersistentVolumeClaim" $.root.Release.Namespace (print "data-" $id) }}
  {{- $wasMember := or (lt $i $liveNodes) (and $claim (not $liveNodes)) }}
  {{- if and $wasMember (ge $i $nodes) (not (has $id ($.root.Values.removedMembers | default list))) }}
    {{- $unconfirmed = append $unconfirmed $id }}
  {{- end }}
  {{- if and $claim (lt $i $nodes) (not $wasMember) }}
    {{- fail (printf "nodes: the claim data-%s has the data of a removed member, which cannot rejoin. Delete the claim before you grow the cluster." $id) }}
  {{- end }}
{{- end }}
{{- with $unconfirmed }}
  {{- fail (printf "nodes: the cluster has more than %d nodes, and would lose its quorum at the next restart of a node. Keep nodes=5, or run `registryctl members remove` for %s, and then confirm it with --set 'removedMembers={%s}'." $nodes (join " and " .) (join "," .)) }}
{{- end }}
{{- end }}

{{/* Two nodes can communicate only if their TLS modes are equal or adjacent. The pods are checked too, because a rollout may be unfinished. */}}
{{- define "registry.checkTlsStep" -}}
{{- $modes := list "off" "accept" "prefer" "required" }}
{{- $steps := dict "off" 0 "accept" 1 "prefer" 2 "required" 3 }}
{{- $mode := include "registry.tlsMode" .root }}
{{- $running := list }}
{{- if and .set .set.spec.replicas }}
  {{- $running = append $running (list (print "the StatefulSet " .name) .set.spec.template.spec) }}
{{- end }}
{{- range $i := until 5 }}
  {{- with lookup "v1" "Pod" $.root.Release.Namespace (print $.name "-" $i) }}
    {{- $running = append $running (list (print "the pod " .metadata.name) .spec) }}
  {{- end }}
{{- end }}
{{- if include "registry.hasReplicas" .root }}
  {{- $selector := include "registry.replicas.selector" .root | fromYaml }}
  {{- range (lookup "v1" "Pod" .root.Release.Namespace "").items }}
    {{- $labels := pick (.metadata.labels | default dict) "app.kubernetes.io/name" "app.kubernetes.io/instance" }}
    {{- if and (deepEqual $labels $selector) (not (has .status.phase (list "Failed" "Succeeded"))) }}
      {{- $running = append $running (list (print "the pod " .metadata.name) .spec) }}
    {{- end }}
  {{- end }}
{{- end }}
{{- range $running }}
  {{- $liveMode := include "registry.liveMode" (list "tls" (last .) $.config) | default "off" }}
  {{- $from := get $steps $liveMode | int }}
  {{- $distance := sub (get $steps $mode) $from }}
  {{- if or (gt $distance 1) (lt $distance -1) }}
    {{- $next := index $modes (add $from (ternary 1 -1 (gt $distance 0))) }}
    {{- fail (printf "tls.mode: %s has the mode %s, and cannot communicate with a node in the mode %s. Upgrade to tls.mode=%s first, and wait until all pods have restarted." (first .) $liveMode $mode $next) }}
  {{- end }}
{{- end }}
{{- end }}

{{/* The setting tls.mode or auth.mode of an existing pod, or empty. Takes a list: the section, the pod's spec and its node.yaml. */}}
{{- define "registry.liveMode" -}}
{{- $variable := print "REGISTRY_" (first . | upper) "_MODE" }}
{{- $mode := dig (first .) "mode" "" (last .) | default "" }}
{{- range (index . 1).containers }}{{ range .env }}
  {{- if eq .name $variable }}{{ $mode = .value }}{{ end }}
{{- end }}{{ end }}
{{- $mode }}
{{- end }}

{{/* The API server would reject this change too, but only after Helm has updated the ConfigMap that restarting nodes read. */}}
{{- define "registry.checkClaims" -}}
{{- $old := list }}
{{- range .set.spec.volumeClaimTemplates }}
  {{- $old = append $old (include "registry.describeClaim" (list .metadata.name .spec.resources.requests.storage .spec.storageClassName)) }}
{{- end }}
{{- $new := list }}
{{- range $claim, $volume := include "registry.claims" .root | fromYaml }}
  {{- $new = append $new (include "registry.describeClaim" (list $claim $volume.size $volume.storageClass)) }}
{{- end }}
{{- if ne (join ", " $old) (join ", " $new) }}
  {{- fail (printf "storage, backup: the volumes of the StatefulSet %s are immutable, and cannot change from [%s] to [%s]. For backups, you can set backup.existingClaim instead. Otherwise, follow \"Change the volumes\" in docs/operations/deploy.md." .name (join ", " $old) (join ", " $new)) }}
{{- end }}
{{- end }}

{{/* Takes a list: name, size and storage class. Writes the size as the API server stores it, such as 1Gi for 1024Mi. */}}
{{- define "registry.describeClaim" -}}
{{- $number := index . 1 | regexFind "^[0-9]+" | atoi }}
{{- $unit := index . 1 | regexFind "[A-Za-z]*$" }}
{{- range list (list "Mi" "Gi" 1024) (list "Gi" "Ti" 1024) (list "M" "G" 1000) (list "G" "T" 1000) }}
  {{- if and (eq $unit (first .)) (eq (mod $number (last .)) 0) }}{{ $number = div $number (last .) }}{{ $unit = index . 1 }}{{ end }}
{{- end }}
{{- first . }} {{ $number }}{{ $unit }}{{ with last . }} of class {{ . }}{{ end }}
{{- end }}
