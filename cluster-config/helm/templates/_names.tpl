{{/* Names, labels and addresses. Each template takes the root context. */}}

{{/*
The base name of all objects. A release name may be too long for a StatefulSet, start with a digit or contain dots, which a Service
name may not. Such a name is adjusted, and gets a hash so that different releases keep different names.
*/}}
{{- define "registry.name" -}}
{{- $name := .Release.Name -}}
{{- if not (contains "registry" $name) }}{{ $name = print $name "-registry" }}{{ end -}}
{{- if not (regexMatch "^[a-z][-a-z0-9]{0,51}$" $name) -}}
  {{- $prefix := print "registry-" (replace "." "-" .Release.Name) | trunc 43 | trimAll "-" -}}
  {{- $name = print $prefix "-" (sha256sum .Release.Name | trunc 8) -}}
{{- end -}}
{{- .Values.fullnameOverride | default $name -}}
{{- end }}

{{/* The default includes the namespace, so that two clusters reject each other's messages if a pod address is reused. */}}
{{- define "registry.clusterId" -}}
{{- $id := print (include "registry.name" .) "." .Release.Namespace -}}
{{- if gt (len $id) 54 }}{{ $id = print (trunc 45 $id | trimAll "-.") "-" (sha256sum $id | trunc 8) }}{{ end -}}
{{- .Values.clusterId | default $id -}}
{{- end }}

{{/* The node ids, separated by spaces. */}}
{{- define "registry.nodeIds" -}}
{{- range $i := until (int .Values.nodes) }}{{ if $i }} {{ end }}{{ include "registry.name" $ }}-{{ $i }}{{ end -}}
{{- end }}

{{/* The DNS domain of the pods. */}}
{{- define "registry.podDomain" -}}
{{ include "registry.name" . }}-nodes.{{ .Release.Namespace }}.svc
{{- end }}

{{/* The DNS name of the client Service. */}}
{{- define "registry.serviceHost" -}}
{{ include "registry.name" . }}.{{ .Release.Namespace }}.svc
{{- end }}

{{- define "registry.image" -}}
{{- $version := .Values.image }}
{{- if and .isReplica (or .Values.readReplicas.image.tag .Values.readReplicas.image.digest) }}{{ $version = .Values.readReplicas.image }}{{ end }}
{{- with $version -}}
{{ $.Values.image.repository }}{{ if .digest }}@{{ .digest }}{{ else }}:{{ .tag | default $.Chart.AppVersion }}{{ end }}
{{- end -}}
{{- end }}

{{/* The labels that select the nodes. They are immutable in a StatefulSet. */}}
{{- define "registry.selector" -}}
{ app.kubernetes.io/name: service-registry{{ include "registry.releaseLabel" . }} }
{{- end }}

{{/* The bridge has its own name label, so that no selector of the nodes matches it. */}}
{{- define "registry.bridge.selector" -}}
{ app.kubernetes.io/name: service-registry-bridge{{ include "registry.releaseLabel" . }} }
{{- end }}

{{- define "registry.releaseLabel" -}}
{{ if not .Values.legacySelector }}, app.kubernetes.io/instance: {{ quote .Release.Name }}{{ end }}
{{- end }}

{{/* An object's metadata. Takes a dict: root, and optionally suffix (of the name), selector (a template name) and labels. */}}
{{- define "registry.metadata" -}}
metadata:
  name: {{ include "registry.name" .root }}{{ .suffix }}
  namespace: {{ quote .root.Release.Namespace }}
  labels:
    {{- $chart := dict "helm.sh/chart" (print .root.Chart.Name "-" .root.Chart.Version | replace "+" "_") }}
    {{- $_ := set $chart "app.kubernetes.io/managed-by" .root.Release.Service }}
    {{- $selector := include (.selector | default "registry.selector") .root | fromYaml }}
    {{- merge $selector (.labels | default dict) $chart | toYaml | nindent 4 }}
{{- end }}
