{{- with .Values.monitorSecret }}
{{- $region := include "meridian.region" $ }}
{{- $labels := include "meridian.labels" $ }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ $region }}
  labels: { {{- $labels }}}
spec:
  selector:
    matchLabels: { {{- $labels }}}
    matchExpressions: [{key: app.kubernetes.io/component, operator: In, values: [node, gateway]}]
  podMetricsEndpoints:
    - port: http
      scheme: https
      authorization: {credentials: {name: {{ quote . }}, key: token}}
      {{- /* Prometheus dials the pod's address, which no certificate names. All of them name localhost. */}}
      tlsConfig: {ca: {secret: {name: {{ quote . }}, key: ca.crt}}, serverName: localhost}
      {{- /* The alerts and the dashboards go by these labels. */}}
      relabelings:
        - {sourceLabels: [__meta_kubernetes_pod_label_app_kubernetes_io_component], targetLabel: job, replacement: meridian-$1}
        - {sourceLabels: [__meta_kubernetes_pod_name], targetLabel: process}
        - {targetLabel: region, replacement: {{ quote $region }}}
{{- end }}
