{{- if .Values.rollout.enabled }}
{{- $layout := include "meridian.layout" . | fromJson }}
{{- $name := printf "%s-rollout" $layout.name }}
{{- $labels := include "meridian.labels" . }}
{{- $pods := list }}
{{- $targets := list }}
{{- range $set := $layout.sets }}
  {{- range $set.pods }}
    {{- $pods = append $pods .name }}
    {{- $targets = append $targets (printf "%s=%s" .name (include "meridian.revision" (list $ $set))) }}
  {{- end }}
{{- end }}
apiVersion: v1
kind: ServiceAccount
metadata: {name: {{ $name }}, labels: { {{- $labels }}}}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: {{ $name }}, labels: { {{- $labels }}}}
rules:
  - {apiGroups: [""], resources: [pods], verbs: [get], resourceNames: {{ toJson $pods }}}
  - {apiGroups: [""], resources: [pods/eviction], verbs: [create], resourceNames: {{ toJson $pods }}}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: {{ $name }}, labels: { {{- $labels }}}}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}}
subjects: [{kind: ServiceAccount, name: {{ $name }}, namespace: {{ quote .Release.Namespace }}}]
---
apiVersion: v1
kind: ConfigMap
metadata: {name: {{ $name }}, labels: { {{- $labels }}}}
data:
  rollout.sh: |
    {{- .Files.Get "files/rollout.sh" | nindent 4 }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}
  labels: { {{- $labels }}}
  annotations:
    helm.sh/hook: post-upgrade,post-rollback
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  activeDeadlineSeconds: {{ int .Values.rollout.deadlineSeconds }}
  template:
    metadata:
      labels: { {{- $labels }}, app.kubernetes.io/component: rollout}
    spec:
      {{- include "meridian.pod" . | nindent 6 }}
      serviceAccountName: {{ $name }}
      restartPolicy: Never
      nodeSelector: {{ toJson .Values.nodes.nodeSelector }}
      tolerations: {{ toJson .Values.nodes.tolerations }}
      containers:
        - name: rollout
          {{- include "meridian.container" . | nindent 10 }}
          args: {{ concat (list "bash" "/etc/meridian/rollout.sh" $layout.podDomain) $targets | toJson }}
          resources: {requests: {cpu: 10m, memory: 64Mi}}
          volumeMounts: [{name: script, mountPath: /etc/meridian, readOnly: true}]
      volumes: [{name: script, configMap: {name: {{ $name }}}}]
{{- end }}
