{{- if .Values.networkPolicy.enabled -}}
# Restricts the raft and peer ports to registry nodes. Without TLS, anyone who can reach them can write to the log.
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
    # The client ports. Without a "from" clause, they are open to all namespaces.
    - ports:
        - { protocol: TCP, port: grpc }
        - { protocol: TCP, port: http }
        {{- range include "registry.extraPorts" . | fromYamlArray }}
        - { protocol: {{ .protocol }}, port: {{ .name }} }
        {{- end }}
      {{- with .Values.networkPolicy.clients }}
      from:
        - podSelector:
            matchLabels: {{ include "registry.selector" $ }}
        - podSelector:
            matchLabels: {{ include "registry.bridge.selector" $ }}
        {{- toYaml . | nindent 8 }}
      {{- end }}
{{- end }}
