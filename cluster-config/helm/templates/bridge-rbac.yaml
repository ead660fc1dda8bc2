{{- with .Values.bridge }}{{ if .enabled }}
{{- $account := print (include "registry.name" $) "-bridge" }}
{{- /* The name includes the release's namespace, because the role is outside of it. */}}
{{- $role := print $.Release.Namespace ":" $account }}
{{- /* The namespaces that get a role. The empty name stands for the whole cluster. */}}
{{- $watched := .kubeNamespaces | default (list "") }}
{{- $namespaces := $watched }}
{{- if .createServices }}{{ $namespaces = append $namespaces .createIn }}{{ end -}}
apiVersion: v1
kind: ServiceAccount
{{ include "registry.metadata" (dict "root" $ "suffix" "-bridge" "selector" "registry.bridge.selector") }}
{{- range $namespace := uniq $namespaces }}
{{- $kind := ternary "ClusterRole" "Role" (empty $namespace) }}
{{- $metadata := dict "name" $role "labels" (include "registry.bridge.selector" $ | fromYaml) }}
{{- if $namespace }}{{ $_ := set $metadata "namespace" $namespace }}{{ end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $kind }}
metadata:
  {{- toYaml $metadata | nindent 2 }}
rules:
  {{- if has $namespace $watched }}
  - { apiGroups: [""], resources: [services], verbs: [list, watch] }
  # Export (--allow-cidr) also needs create, patch and delete.
  - { apiGroups: [discovery.k8s.io], resources: [endpointslices], verbs: [list, watch{{ if $.Values.bridge.allowCidrs }}, create, patch, delete{{ end }}] }
  {{- if $.Values.bridge.istioDomain }}
  - { apiGroups: [networking.istio.io], resources: [serviceentries], verbs: [list, watch, create, patch, delete] }
  {{- end }}
  {{- end }}
  {{- if not $namespace }}
  # The UID of this namespace identifies the cluster.
  - { apiGroups: [""], resources: [namespaces], resourceNames: [kube-system], verbs: [get] }
  {{- end }}
  {{- if and $.Values.bridge.createServices (eq $namespace $.Values.bridge.createIn) }}
  - { apiGroups: [""], resources: [services], verbs: [create] }
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $kind }}Binding
metadata:
  {{- toYaml $metadata | nindent 2 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: {{ $kind }}, name: {{ quote $role }} }
subjects:
  - { kind: ServiceAccount, name: {{ $account }}, namespace: {{ quote $.Release.Namespace }} }
{{- end }}
{{- end }}{{ end }}
