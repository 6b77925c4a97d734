{{/* The name of this release's region. */}}
{{- define "meridian.region" -}}
{{- .Values.region | default .Release.Name -}}
{{- end -}}

{{/*
The stateful sets of a region and their processes, as JSON. It takes the root and the region's name.
A process has the name of its pod. The gateways come last, which is the order of an upgrade.
*/}}
{{- define "meridian.layoutOf" -}}
{{- $root := index . 0 -}}
{{- $name := index . 1 -}}
{{- $region := get $root.Values.regions $name -}}
{{- $namespace := $region.namespace | default "meridian" -}}
{{- $domain := printf "%s.svc.%s" $namespace ($region.clusterDomain | default "cluster.local") -}}
{{- $sets := list -}}
{{- range $z, $zone := $region.zones -}}
  {{- $set := printf "%s-%s" $name (substr $z (add1 $z | int) "abcdefghijklmnopqrstuvwxyz") -}}
  {{- $pods := list -}}
  {{- range $n := until ($region.nodesPerZone | default 1 | int) -}}
    {{- $pods = append $pods (dict "name" (printf "%s-%d" $set $n) "id" (add (mul $z 1000) $n 1)) -}}
  {{- end -}}
  {{- $sets = append $sets (dict "name" $set "role" "node" "zone" $zone "pods" $pods) -}}
{{- end -}}
{{- $count := dig "gateways" (gt (len $root.Values.regions) 1 | ternary 2 0) $region | int -}}
{{- if and $region.wanHosts (ne (len ($region.wanHosts | default list)) $count) -}}
  {{- fail (printf "regions.%s.wanHosts needs one host for each of its %d gateways" $name $count) -}}
{{- end -}}
{{- $pods := list -}}
{{- range $n := until $count -}}
  {{- $pod := printf "%s-gw-%d" $name $n -}}
  {{- $wan := printf "%s.%s" $pod $domain -}}
  {{- with $region.wanHosts }}{{ $wan = index . $n }}{{ end -}}
  {{- $pods = append $pods (dict "name" $pod "id" (add1 $n) "wanHost" $wan) -}}
{{- end -}}
{{- if $pods -}}
  {{- $sets = append $sets (dict "name" (printf "%s-gw" $name) "role" "gateway" "pods" $pods) -}}
{{- end -}}
{{- dict "name" $name "namespace" $namespace "domain" $domain "sets" $sets
    "podDomain" (printf "%s-pods.%s" $name $domain) | toJson -}}
{{- end -}}

{{/* The same for this release's region. */}}
{{- define "meridian.layout" -}}
{{- $name := include "meridian.region" . -}}
{{- if not (hasKey .Values.regions $name) -}}
  {{- fail (printf "regions has no %s: name the release after its region, or set region" $name) -}}
{{- end -}}
{{- $layout := include "meridian.layoutOf" (list . $name) -}}
{{- $namespace := (fromJson $layout).namespace -}}
{{- if ne $namespace .Release.Namespace -}}
  {{- fail (printf "pass --namespace %s, or set regions.%s.namespace" $namespace $name) -}}
{{- end -}}
{{- $layout -}}
{{- end -}}
