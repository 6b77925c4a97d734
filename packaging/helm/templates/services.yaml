{{- $layout := include "meridian.layout" . | fromJson -}}
{{- $labels := include "meridian.labels" . -}}
# It gives each pod its name in the topology, which peers need before the pod is ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ $layout.name }}-pods
  labels: { {{- $labels }}}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { {{- $labels }}}
  ports: [{name: http, port: 7101, targetPort: http}]
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $layout.name }}
  labels: { {{- $labels }}}
  annotations: {{ toJson .Values.nodes.service.annotations }}
spec:
  type: {{ .Values.nodes.service.type }}
  selector: { {{- $labels }}, app.kubernetes.io/component: node}
  ports:
    - {name: redis, port: 6379, targetPort: redis}
    {{- if .Values.sentinel }}
    - {name: sentinel, port: 26379, targetPort: sentinel}
    {{- end }}
    - {name: http, port: 7101, targetPort: http}
{{- range $layout.sets }}
{{- if eq .role "gateway" }}
{{- range .pods }}
---
# Other regions dial each gateway by itself.
apiVersion: v1
kind: Service
metadata:
  name: {{ .name }}
  labels: { {{- $labels }}}
  annotations: {{ toJson $.Values.gateways.service.annotations }}
spec:
  type: {{ $.Values.gateways.service.type }}
  publishNotReadyAddresses: true
  selector: { {{- $labels }}, statefulset.kubernetes.io/pod-name: {{ .name }}}
  ports: [{name: wan, port: 7129, targetPort: wan}]
{{- end }}
{{- end }}
{{- end }}
