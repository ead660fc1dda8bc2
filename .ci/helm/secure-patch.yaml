{{- /* The template of cluster-config/kubernetes/secure/patch.yaml. generate-manifests renders it as a part of the chart. */ -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ include "registry.name" . }}
  namespace: {{ .Release.Namespace }}
spec:
  template:
    metadata:
      annotations:
        prometheus.io/scheme: https
    spec:
      containers:
        - name: node
          env:
            # The id is repeated because $(...) expands only earlier variables, and Kustomize puts a patch's variables first.
            {{- include "registry.env" . | nindent 12 }}
          # The kubelet does not verify certificates, and probes need no token.
          startupProbe: { httpGet: { scheme: HTTPS } }
          livenessProbe: { httpGet: { scheme: HTTPS } }
          readinessProbe: { httpGet: { scheme: HTTPS } }
          volumeMounts:
            {{- include "registry.secretsMount" . | nindent 12 }}
      volumes:
        {{- include "registry.secretsVolume" . | nindent 8 }}
{{- range list "" "-nodes" }}
---
# Gateways and service meshes would use plaintext for a port with appProtocol kubernetes.io/h2c or the name http.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "registry.name" $ }}{{ . }}
  namespace: {{ $.Release.Namespace }}
spec:
  ports:
    - { port: 7401, appProtocol: https }
    - { port: 7501, appProtocol: https }
{{- end }}
