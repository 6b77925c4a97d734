{{- $layout := include "meridian.layout" . | fromJson -}}
{{- range $set := $layout.sets }}
{{- $values := get $.Values (printf "%ss" $set.role) }}
{{- $labels := printf "%s, app.kubernetes.io/component: %s, meridian/set: %s" (include "meridian.labels" $) $set.role $set.name }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $set.name }}
  labels: { {{- $labels }}}
spec:
  serviceName: {{ $layout.name }}-pods
  replicas: {{ len $set.pods }}
  # No node is ready without its peers.
  podManagementPolicy: Parallel
  # The sets would all roll at once, and take the quorum away. The job of rollout.yaml does it instead.
  updateStrategy: {type: OnDelete}
  selector:
    matchLabels: { {{- $labels }}}
  template:
    metadata:
      labels: { {{- $labels }}, meridian/revision: {{ include "meridian.revision" (list $ $set) }}}
      annotations: {{ toJson $values.podAnnotations }}
    spec:
      {{- include "meridian.server" (list $ $set) | nindent 6 }}
  {{- if eq $set.role "node" }}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: {{ quote $values.storage }}}}
        {{- with $values.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
  {{- end }}
{{- end }}
