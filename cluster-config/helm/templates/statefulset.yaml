{{- include "registry.checkSecurity" . }}
{{- include "registry.checkValues" . }}
{{- include "registry.checkUpgrade" . }}
{{- $name := include "registry.name" . }}
{{- $selector := include "registry.selector" . -}}
apiVersion: apps/v1
kind: StatefulSet
{{ include "registry.metadata" (dict "root" .) }}
spec:
  serviceName: {{ $name }}-nodes
  replicas: {{ int .Values.nodes }}
  # Start all pods at once, because a node cannot become ready without a majority. Updates still proceed one pod at a
  # time.
  podManagementPolicy: Parallel
  updateStrategy: { type: RollingUpdate }
  # An update waits until the restarted node is ready, and so has caught up. Some Kubernetes releases ignore this
  # additional pause under the Parallel policy.
  minReadySeconds: 10
  selector:
    matchLabels: {{ $selector }}
  template:
    {{- include "registry.pod" . | nindent 4 }}
  # Keep the volumes when the StatefulSet is deleted or scaled, because a majority of the nodes must keep their data.
  persistentVolumeClaimRetentionPolicy: { whenDeleted: Retain, whenScaled: Retain }
  # Use a local disk or a dedicated block device for the data. Network file systems are unsuitable for the Raft log.
  volumeClaimTemplates:
    {{- range $claim, $volume := include "registry.claims" . | fromYaml }}
    - metadata:
        name: {{ $claim }}
        labels: {{ $selector }}
      spec:
        accessModes: [ReadWriteOnce]
        {{- include "registry.optional" (list 8 (dict "storageClassName" $volume.storageClass)) }}
        resources:
          requests: { storage: {{ $volume.size }} }
    {{- end }}
