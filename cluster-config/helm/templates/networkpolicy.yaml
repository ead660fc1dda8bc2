{{- if .Values.networkPolicy.enabled -}}
# Restricts the raft and peer ports to registry nodes.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
{{ include "registry.metadata" (dict "root" .) }}
spec:
  podSelector:
    matchLabels: {{ include "registry.selector" . }}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels: {{ include "registry.selector" . }}
      ports:
        - { protocol: TCP, port: raft }
        - { protocol: TCP, port: peer }
    {{- if include "registry.hasReplicas" . }}
    - from:
        - podSelector:
            matchLabels: {{ include "registry.replicas.selector" . }}
      ports:
        - { protocol: TCP, port: peer }
    {{- end }}
    {{- include "registry.clientIngress" . | nindent 4 }}
{{- end }}
