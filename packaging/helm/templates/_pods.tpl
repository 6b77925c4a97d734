{{/* The labels of everything in the release, as entries of a flow mapping. */}}
{{- define "meridian.labels" -}}
app.kubernetes.io/name: meridian, app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end -}}

{{/* What the specifications of all pods have. */}}
{{- define "meridian.pod" -}}
imagePullSecrets: {{ toJson .Values.imagePullSecrets }}
enableServiceLinks: false
securityContext:
  runAsNonRoot: true
  runAsUser: 999
  runAsGroup: 999
  fsGroup: 999
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
{{- end -}}

{{/* What all containers have. */}}
{{- define "meridian.container" -}}
image: {{ required "set image to where the cluster can pull Meridian's image" .Values.image | quote }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
{{- end -}}

{{/* The specification of the pods of a stateful set. It takes the root and the set. */}}
{{- define "meridian.server" -}}
{{- $root := index . 0 -}}
{{- $set := index . 1 -}}
{{- $region := include "meridian.region" $root -}}
{{- $isNode := eq $set.role "node" -}}
{{- $values := get $root.Values (printf "%ss" $set.role) -}}
{{ include "meridian.pod" $root }}
automountServiceAccountToken: false
terminationGracePeriodSeconds: 30
{{- $zone := $isNode | ternary (dict $root.Values.zoneLabel $set.zone) dict }}
nodeSelector: {{ merge $zone $values.nodeSelector | toJson }}
tolerations: {{ toJson $values.tolerations }}
affinity:
  podAntiAffinity:
    preferredDuringSchedulingIgnoredDuringExecution:
      - weight: 100
        podAffinityTerm:
          topologyKey: {{ $isNode | ternary "kubernetes.io/hostname" $root.Values.zoneLabel }}
          labelSelector:
            matchLabels: { {{- include "meridian.labels" $root }}, app.kubernetes.io/component: {{ $set.role }}}
containers:
  - name: {{ $set.role }}
    {{- include "meridian.container" $root | nindent 4 }}
    args: [{{ $set.role }}, $(POD_NAME)]
    env:
      - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
      {{- range $name, $value := $values.env }}
      - {name: {{ quote $name }}, value: {{ kindIs "string" $value | ternary $value (toJson $value) | quote }}}
      {{- end }}
    ports:
      - {name: http, containerPort: 7101}
      - {name: ring, containerPort: 7111}
      {{- if $isNode }}
      - {name: client, containerPort: 7121}
      - {name: redis, containerPort: 6379}
      {{- if $root.Values.sentinel }}
      - {name: sentinel, containerPort: 26379}
      {{- end }}
      {{- else }}
      - {name: wan, containerPort: 7129}
      {{- end }}
    {{- /* The pod serves on until the proxies and load balancers have dropped its address. */}}
    lifecycle:
      preStop:
        exec: {command: [sleep, "10"]}
    {{- /* Opening or salvaging a large disk can take long. */}}
    startupProbe:
      httpGet: {scheme: HTTPS, port: http, path: /health}
      periodSeconds: 2
      timeoutSeconds: 5
      failureThreshold: 1800
    livenessProbe:
      httpGet: {scheme: HTTPS, port: http, path: /health}
      timeoutSeconds: 5
      failureThreshold: 6
    {{- /* One partition without a quorum fails /ready on all nodes, which would empty the service. */}}
    readinessProbe:
      httpGet: {scheme: HTTPS, port: http, path: {{ $isNode | ternary "/ready/node" "/ready" }}}
      periodSeconds: 2
      timeoutSeconds: 5
    resources: {{ toJson $values.resources }}
    volumeMounts:
      {{- if $isNode }}
      - {name: data, mountPath: /var/lib/meridian}
      {{- end }}
      {{- include "meridian.mounts" $root | nindent 6 }}
{{ include "meridian.volumes" (list $root ($root.Values.credentialsSecret | default (printf "%s-credentials" $region))) }}
{{- end -}}

{{/* Whole volumes are mounted, because only those follow a change of the secret. */}}
{{- define "meridian.mounts" -}}
- {name: topology, mountPath: /etc/meridian, readOnly: true}
- {name: credentials, mountPath: /var/lib/meridian/credentials, readOnly: true}
{{- end -}}

{{/* The volumes of those mounts. It takes the root and the name of a secret. */}}
{{- define "meridian.volumes" -}}
volumes:
  - {name: topology, configMap: {name: {{ include "meridian.region" (index . 0) }}-topology}}
  - {name: credentials, secret: {secretName: {{ index . 1 | quote }}, defaultMode: 0440}}
{{- end -}}

{{/* What tells a current pod of a set from an outdated one. It takes the root and the set. */}}
{{- define "meridian.revision" -}}
{{- $values := get (index . 0).Values (printf "%ss" (index . 1).role) -}}
r{{ print (include "meridian.server" .) (toJson $values.podAnnotations) | sha256sum | trunc 16 }}
{{- end -}}

{{/* The end of a pod whose last container runs the command line, with all that backups and restores need. */}}
{{- define "meridian.commandLine" }}
    env:
      - {name: TMPDIR, value: /var/tmp}
      {{- if .Values.backup.keySecret }}
      - {name: MERIDIAN_BACKUP_KEY_FILE, value: /mnt/backup.key}
      {{- end }}
    {{- with .Values.backup.bucketSecret }}
    envFrom: [{secretRef: {name: {{ quote . }}}}]
    {{- end }}
    volumeMounts:
      {{- include "meridian.mounts" . | nindent 6 }}
      - {name: scratch, mountPath: /var/tmp}
      {{- if .Values.backup.keySecret }}
      - {name: key, mountPath: /mnt, readOnly: true}
      {{- end }}
{{ include "meridian.volumes" (list . .Values.adminSecret) }}
  - {name: scratch, emptyDir: {}}
  {{- with .Values.backup.keySecret }}
  - {name: key, secret: {secretName: {{ quote . }}, defaultMode: 0440}}
  {{- end }}
{{- end -}}
