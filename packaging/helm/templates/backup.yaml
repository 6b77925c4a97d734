{{- with .Values.backup }}
{{- if .to }}
{{- $region := include "meridian.region" $ }}
{{- $labels := printf "%s, app.kubernetes.io/component: backup" (include "meridian.labels" $) }}
{{- $url := printf "%s/%s" (trimSuffix "/" .to) $region }}
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ $region }}-backup
  labels: { {{- $labels }}}
spec:
  schedule: {{ quote .schedule }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      {{- /* The command has its own retries, and each further run could add a backup. */}}
      backoffLimit: 1
      template:
        metadata:
          labels: { {{- $labels }}}
        spec:
          {{- include "meridian.pod" $ | nindent 10 }}
          automountServiceAccountToken: false
          restartPolicy: Never
          nodeSelector: {{ toJson $.Values.nodes.nodeSelector }}
          tolerations: {{ toJson $.Values.nodes.tolerations }}
          containers:
            - name: backup
              {{- include "meridian.container" $ | nindent 14 }}
              args: {{ concat (list "meridian" "backup" $url "--region" $region) (toStrings .options) | toJson }}
              envFrom: [{secretRef: {name: {{ required "backup.to needs backup.bucketSecret" .bucketSecret | quote }}}}]
              {{- if .keySecret }}
              env: [{name: MERIDIAN_BACKUP_KEY_FILE, value: /mnt/backup.key}]
              {{- end }}
              resources: {{ toJson .resources }}
              volumeMounts:
                {{- include "meridian.mounts" $ | nindent 16 }}
                - {name: scratch, mountPath: /var/tmp}
                {{- if .keySecret }}
                - {name: key, mountPath: /mnt, readOnly: true}
                {{- end }}
          {{- include "meridian.volumes" (list $ (required "backup.to needs adminSecret" $.Values.adminSecret)) | nindent 10 }}
            - {name: scratch, emptyDir: {}}
            {{- if .keySecret }}
            - {name: key, secret: {secretName: {{ quote .keySecret }}, defaultMode: 0440}}
            {{- end }}
{{- end }}
{{- end }}
