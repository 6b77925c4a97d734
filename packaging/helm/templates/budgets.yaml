{{- $layout := include "meridian.layout" . | fromJson -}}
{{- range $role := list "node" (last $layout.sets).role | uniq }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $layout.name }}-{{ $role }}s
  labels: { {{- include "meridian.labels" $ }}}
spec:
  maxUnavailable: 1
  # Otherwise two broken pods could never be replaced.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: { {{- include "meridian.labels" $ }}, app.kubernetes.io/component: {{ $role }}}
{{- end }}
