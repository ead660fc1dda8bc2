{{- with .Values.bridge }}{{ if .enabled }}
{{- $selector := include "registry.bridge.selector" $ }}
{{- $tls := include "registry.clientTls" $ }}
{{- $scrape := ternary (dict) (dict "prometheus.io/scrape" "true" "prometheus.io/port" "8080") $.Values.serviceMonitor.enabled -}}
apiVersion: apps/v1
kind: Deployment
{{ include "registry.metadata" (dict "root" $ "suffix" "-bridge" "selector" "registry.bridge.selector") }}
spec:
  # Only one bridge may run for each Kubernetes cluster. Its copies remain while it restarts.
  replicas: 1
  strategy: { type: Recreate }
  selector:
    matchLabels: {{ $selector }}
  template:
    metadata:
      labels:
        {{- merge (fromYaml $selector) (.podLabels | default dict) (include "registry.meshLabels" $ | fromYaml) | toYaml | nindent 8 }}
      {{- include "registry.optional" (list 6 (dict "annotations" (merge (dict) (.podAnnotations | default dict) (include "registry.meshAnnotations" $ | fromYaml) $scrape))) }}
    spec:
      serviceAccountName: {{ include "registry.name" $ }}-bridge
      enableServiceLinks: false
      {{- include "registry.optional" (list 6 (pick . "nodeSelector" "tolerations")) }}
      {{- include "registry.optional" (list 6 (pick $.Values "imagePullSecrets" "priorityClassName")) }}
      {{- include "registry.optional" (list 6 (dict "securityContext" $.Values.podSecurityContext)) }}
      containers:
        - name: bridge
          image: {{ include "registry.image" $ }}
          {{- include "registry.optional" (list 10 (dict "imagePullPolicy" $.Values.image.pullPolicy)) }}
          command: [registryctl, kubernetes]
          args:
            - --cluster={{ .cluster }}
            - --namespace={{ .namespace }}
            - --health-port=8080
            {{- range $from, $to := .mapNamespaces }}
            - --map-namespace={{ $from }}={{ $to }}
            {{- end }}
            {{- range .kubeNamespaces }}
            - --kube-namespace={{ . }}
            {{- end }}
            {{- range .allowCidrs }}
            - {{ print "--allow-cidr=" . | quote }}
            {{- end }}
            {{- range .createServices }}
            - {{ print "--create-services=" . | quote }}
            {{- end }}
            {{- if .createServices }}
            - --create-in={{ .createIn }}
            {{- end }}
            {{- range $option, $value := dict "take-over" .takeOver "istio-domain" .istioDomain "istio-region" .istioRegion }}
            {{- if $value }}
            - {{ printf "--%s=%s" $option $value | quote }}
            {{- end }}
            {{- end }}
            {{- range .extraArgs }}
            - {{ quote . }}
            {{- end }}
          env:
            - name: REGISTRY_ADDRESSES
              value: "{{ range $i, $id := include "registry.nodeIds" $ | splitList " " }}{{ if $i }},{{ end }}{{ $id }}.{{ include "registry.podDomain" $ }}:7401{{ end }}"
            {{- if $tls }}
            - { name: REGISTRY_CA, value: /run/registry/ca.pem }
            {{- end }}
            {{- if .tokenSecret }}
            - { name: REGISTRY_TOKEN_FILE, value: /run/registry/token }
            {{- end }}
            - { name: JDK_JAVA_OPTIONS, value: "-XX:MaxRAMPercentage=60 -XX:+ExitOnOutOfMemoryError" }
          ports:
            - { name: health, containerPort: 8080 }
          startupProbe:
            httpGet: { path: /healthz, port: health }
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 60
          # Checks only that the process responds, because a restart does not fix an unreachable server.
          livenessProbe:
            httpGet: { path: /healthz, port: health }
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: { path: /readyz, port: health }
            periodSeconds: 5
            timeoutSeconds: 2
          {{- include "registry.optional" (list 10 (pick . "resources")) }}
          {{- include "registry.containerSecurityContext" $ | nindent 10 }}
          volumeMounts:
            - { name: tmp, mountPath: /tmp }
            {{- if or $tls .tokenSecret }}
            - { name: secrets, mountPath: /run/registry, readOnly: true }
            {{- end }}
      volumes:
        - name: tmp
          emptyDir: { medium: Memory, sizeLimit: 16Mi }
        {{- if or $tls .tokenSecret }}
        - name: secrets
          projected:
            # 0440: the files belong to root and to the pod's fsGroup.
            defaultMode: 288
            sources:
              {{- if $tls }}
              {{- $ca := include "registry.caSecret" $ | fromYaml }}
              - secret:
                  name: {{ quote $ca.name }}
                  items:
                    - { key: {{ quote $ca.key }}, path: ca.pem }
              {{- end }}
              {{- with .tokenSecret }}
              - secret:
                  name: {{ quote . }}
                  items:
                    - { key: token, path: token }
              {{- end }}
        {{- end }}
{{- if $.Values.serviceMonitor.enabled }}
---
apiVersion: v1
kind: Service
{{ include "registry.metadata" (dict "root" $ "suffix" "-bridge" "selector" "registry.bridge.selector") }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{ $selector }}
  ports:
    - { name: health, port: 8080, targetPort: health }
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
{{ include "registry.metadata" (dict "root" $ "suffix" "-bridge" "selector" "registry.bridge.selector" "labels" $.Values.serviceMonitor.labels) }}
spec:
  selector:
    matchLabels: {{ $selector }}
  endpoints:
    - port: health
      path: /metrics
      interval: {{ $.Values.serviceMonitor.interval }}
      relabelings:
        # The shipped alerts would treat a job whose name starts with "registry" as a cluster without a leader.
        - { action: replace, targetLabel: job, replacement: kubernetes-bridge }
{{- end }}
{{- end }}{{ end }}
