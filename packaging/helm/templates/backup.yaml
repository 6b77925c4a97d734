{{- with .Values.backup }}
{{- if .to }}
{{- $_ := required "backup.to needs backup.bucketSecret" .bucketSecret }}
{{- $_ := required "backup.to needs adminSecret" $.Values.adminSecret }}
{{- $options := toStrings .options }}
{{- if .unencrypted }}{{ $options = append (without $options "--unencrypted") "--unencrypted" }}{{ end }}
{{- if eq (empty .keySecret) (not (has "--unencrypted" $options)) }}
  {{- fail "backup.to needs either backup.keySecret, with a new prefix if the earlier backups had no key, or backup.unencrypted=true" }}
{{- end }}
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
              args: {{ concat (list "meridian" "backup" $url "--region" $region) $options | toJson }}
              resources: {{ toJson .resources }}
          {{- include "meridian.commandLine" $ | nindent 10 }}
{{- end }}
{{- end }}
