{{- if .Values.networkPolicy.enabled }}
{{- $extra := .Values.networkPolicy.extraEgress | default list }}
{{- with (.Values.prometheus).url }}
  {{- $url := urlParse . }}
  {{- $port := regexFind ":[0-9]+$" $url.host | trimPrefix ":" | default (ternary "443" "80" (eq $url.scheme "https")) }}
  {{- $extra = append $extra (dict "ports" (list (dict "port" (atoi $port) "protocol" "TCP"))) }}
{{- end }}
{{- range include "finops.load" (list . "install/controller/30-network.yaml") | fromJsonArray }}
{{- if .spec.ingress }}{{ include "finops.admit" (list . (include "finops.webhookPorts" $ | fromJsonArray)) }}{{ end }}
{{- $_ := set .spec "egress" (concat .spec.egress $extra) }}
---
{{ toYaml . }}
{{- end }}
{{- end }}
