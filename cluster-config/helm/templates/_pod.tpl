{{/* The pod template of a voter or a read replica. Takes the root context, in which isReplica is set for a replica. */}}
{{- define "registry.pod" -}}
{{- $name := include "registry.name" . }}
{{- $selector := include "registry.selector" . }}
{{- $antiAffinity := .Values.podAntiAffinity }}
{{- if .isReplica }}{{ $selector = include "registry.replicas.selector" . }}{{ $antiAffinity = "none" }}{{ end }}
{{- $backups := and (or .Values.backup.size .Values.backup.existingClaim) (not .isReplica) }}
{{- /* The kubelet does not verify certificates, and probes need no token. */}}
{{- $scheme := ternary "" ", scheme: HTTPS" (empty (include "registry.hasTls" .)) }}
{{- $annotations := dict "checksum/config" (include (print .Template.BasePath "/configmap.yaml") . | fromYaml | dig "data" "node.yaml" "" | sha256sum) }}
{{- if not .Values.serviceMonitor.enabled }}
{{- $_ := merge $annotations (dict "prometheus.io/scrape" "true" "prometheus.io/port" "7501" "prometheus.io/path" "/metrics") }}
{{- if include "registry.clientTls" . }}{{ $_ := set $annotations "prometheus.io/scheme" "https" }}{{ end }}
{{- end }}
{{- $auth := get (.Values.config | default dict) "auth" | default dict -}}
metadata:
  labels:
    {{- merge (fromYaml $selector) (.Values.podLabels | default dict) (include "registry.meshLabels" $ | fromYaml) | toYaml | nindent 4 }}
  annotations:
    {{- merge (dict) (.Values.podAnnotations | default dict) (include "registry.meshAnnotations" $ | fromYaml) $annotations | toYaml | nindent 4 }}
spec:
  {{- /* A node uses its service account only to fetch the keys that verify service account tokens. */}}
  automountServiceAccountToken: {{ pick $auth "jwt-keys-ca" "jwt-keys-token-file" "jwt-issuers" | toJson | contains "/secrets/kubernetes.io/serviceaccount/" }}
  # Service links would add REGISTRY_... variables for the client Service, which the node would read as settings.
  enableServiceLinks: false
  # Longer than preStop plus the node's four shutdown timeouts, with one extra second each.
  terminationGracePeriodSeconds: {{ include "registry.gracePeriod" . }}
  {{- include "registry.optional" (list 2 (pick .Values "imagePullSecrets" "nodeSelector" "tolerations" "priorityClassName" "serviceAccountName")) }}
  {{- include "registry.optional" (list 2 (dict "securityContext" .Values.podSecurityContext)) }}
  {{- if or .Values.nodeAffinity (ne $antiAffinity "none") }}
  affinity:
    {{- include "registry.optional" (list 4 (pick .Values "nodeAffinity")) }}
    {{- if eq $antiAffinity "required" }}
    podAntiAffinity:
      # Keep the nodes on separate machines, so that one machine failure cannot take down two.
      requiredDuringSchedulingIgnoredDuringExecution:
        - topologyKey: kubernetes.io/hostname
          labelSelector:
            matchLabels: {{ $selector }}
    {{- else if eq $antiAffinity "preferred" }}
    podAntiAffinity:
      preferredDuringSchedulingIgnoredDuringExecution:
        - weight: 100
          podAffinityTerm:
            topologyKey: kubernetes.io/hostname
            labelSelector:
              matchLabels: {{ $selector }}
    {{- end }}
  {{- end }}
  topologySpreadConstraints:
    - maxSkew: 1
      topologyKey: topology.kubernetes.io/zone
      whenUnsatisfiable: {{ .Values.zoneSpread }}
      labelSelector:
        matchLabels: {{ $selector }}
    {{- if .isReplica }}
    # Not an anti-affinity, because there may be more replicas than machines, and an update starts an additional one.
    - maxSkew: 1
      topologyKey: kubernetes.io/hostname
      whenUnsatisfiable: ScheduleAnyway
      labelSelector:
        matchLabels: {{ $selector }}
    {{- end }}
  containers:
    - name: node
      image: {{ include "registry.image" . }}
      {{- include "registry.optional" (list 6 (dict "imagePullPolicy" .Values.image.pullPolicy)) }}
      {{- if and .isReplica (include "registry.clientTls" .) }}
      {{- include "registry.replicas.tlsCommand" . | nindent 6 }}
      {{- end }}
      args: [/etc/registry/node.yaml]
      env:
        {{- include "registry.env" . | nindent 8 }}
        {{- with .Values.extraEnv }}{{ toYaml . | nindent 8 }}{{ end }}
      ports:
        - { name: grpc, containerPort: 7401 }
        - { name: http, containerPort: 7501 }
        {{- if not .isReplica }}
        - { name: raft, containerPort: 7601 }
        - { name: peer, containerPort: 7701 }
        {{- end }}
        {{- range include "registry.extraPorts" . | fromYamlArray }}
        - { name: {{ .name }}, containerPort: {{ .port }}, protocol: {{ .protocol }} }
        {{- end }}
      # Keep serving for five seconds, because clients are routed here until the endpoint removal has reached every
      # machine.
      lifecycle:
        preStop: { exec: { command: [sleep, "5"] } }
      # /livez responds before the node replays its log, so this only needs to cover JVM startup on a busy machine.
      startupProbe:
        httpGet: { path: /livez, port: http{{ $scheme }} }
        periodSeconds: 2
        timeoutSeconds: 2
        failureThreshold: 60
      # Fails only if the node hangs. A node that is waiting for a majority must not be restarted.
      livenessProbe:
        httpGet: { path: /livez, port: http{{ $scheme }} }
        periodSeconds: 10
        timeoutSeconds: 5
        failureThreshold: 6
      readinessProbe:
        httpGet: { path: /readyz, port: http{{ $scheme }} }
        periodSeconds: 2
        timeoutSeconds: 2
        failureThreshold: 2
      # The Java heap may grow to half of the memory. No CPU limit, because a throttled leader loses its leadership.
      {{- include "registry.optional" (list 6 (pick .Values "resources")) }}
      {{- include "registry.containerSecurityContext" . | nindent 6 }}
      volumeMounts:
        {{- if include "registry.hasSecrets" . }}{{ include "registry.secretsMount" . | nindent 8 }}{{ end }}
        - { name: data, mountPath: /var/lib/registry }
        - { name: config, mountPath: /etc/registry, readOnly: true }
        - { name: tmp, mountPath: /tmp }
        {{- if $backups }}
        - { name: backups, mountPath: /var/backups/registry }
        {{- end }}
        {{- with .Values.extraVolumeMounts }}{{ toYaml . | nindent 8 }}{{ end }}
  volumes:
    {{- if include "registry.hasSecrets" . }}{{ include "registry.secretsVolume" . | nindent 4 }}{{ end }}
    - name: config
      configMap: { name: {{ $name }} }
    - name: tmp
      emptyDir: { medium: Memory, sizeLimit: 64Mi }
    {{- if .isReplica }}
    - name: data
      emptyDir: {}
    {{- end }}
    {{- if and $backups .Values.backup.existingClaim }}
    - name: backups
      persistentVolumeClaim: { claimName: {{ quote .Values.backup.existingClaim }} }
    {{- end }}
    {{- with .Values.extraVolumes }}{{ toYaml . | nindent 4 }}{{ end }}
{{- end }}
