{{- if .Values.adminSecret }}
{{- $labels := printf "%s, app.kubernetes.io/component: admin" (include "meridian.labels" .) }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "meridian.region" . }}-admin
  labels: { {{- $labels }}}
spec:
  selector:
    matchLabels: { {{- $labels }}}
  template:
    metadata:
      labels: { {{- $labels }}}
    spec:
      {{- include "meridian.pod" . | nindent 6 }}
      automountServiceAccountToken: false
      containers:
        - name: admin
          {{- include "meridian.container" . | nindent 10 }}
          args: [sleep, infinity]
          resources: {requests: {cpu: 10m, memory: 64Mi}}
      {{- include "meridian.commandLine" . | nindent 6 }}
{{- end }}
