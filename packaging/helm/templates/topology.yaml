{{- /* The manual cuts the file out of this by its indentation, so nothing else is indented as far. */ -}}
{{- $own := include "meridian.layout" . | fromJson -}}
{{- range list "system" "epoch" "placements" "namespaces" }}
  {{- $_ := required (printf "set topology.%s" .) (get $.Values.topology .) }}
{{- end }}
{{- if hasKey .Values.topology "regions" }}{{ fail "set regions, not topology.regions" }}{{ end }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $own.name }}-topology
  labels: { {{- include "meridian.labels" . }}}
data:
  topology.yaml: |
    {{- toYaml .Values.topology | nindent 4 }}
    regions:
      {{- range $name, $region := .Values.regions }}
      {{- $layout := include "meridian.layoutOf" (list $ $name) | fromJson }}
      {{ $name }}:
        id: {{ int $region.id }}
        {{- with $region.state }}
        state: {{ . }}
        {{- end }}
        nodes:
        {{- range $set := $layout.sets }}
        {{- if eq $set.role "node" }}
          {{- range $set.pods }}
          {{ .name }}: {id: {{ int .id }}, rack: {{ quote $set.zone }}, host: {{ .name }}.{{ $layout.podDomain }}, http: 7101, ring: 7111, client: 7121, redis: 6379{{ if $.Values.sentinel }}, sentinel: 26379{{ end }}}
          {{- end }}
        {{- else }}
        gateways:
          {{- range $set.pods }}
          {{ .name }}: {id: {{ int .id }}, host: {{ .name }}.{{ $layout.podDomain }}, http: 7101, ring: 7111, wan: {host: {{ quote .wanHost }}, port: 7129}}
          {{- end }}
        {{- end }}
        {{- end }}
      {{- end }}
