{{- if .Values.networkPolicy.enabled }}
{{- $extra := .Values.networkPolicy.extraEgress | default list }}
{{- with (.Values.prometheus).url }}
  {{- $url := urlParse . }}
  {{- $port := regexFind ":[0-9]+$" $url.host | trimPrefix ":" | default (ternary "443" "80" (eq $url.scheme "https")) }}
  {{- $extra = append $extra (dict "ports" (list (dict "port" (atoi $port) "protocol" "TCP"))) }}
{{- end }}
{{- $bills := dig "cloudCosts" "spec" "cloudCosts" "s3" dict .Values.costJobs }}
{{- if or (.Values.prometheus).sigv4Region $bills.useDefaultCredentials (dig "monthClose" "spec" "monthClose" "delivery" "s3" "useDefaultCredentials" false .Values.costJobs) }}
  {{- /* The EKS Pod Identity agent. IRSA needs only port 443. */}}
  {{- $agent := list (dict "ipBlock" (dict "cidr" "169.254.170.23/32")) (dict "ipBlock" (dict "cidr" "fd00:ec2::23/128")) }}
  {{- $extra = append $extra (dict "to" $agent "ports" (list (dict "port" 80 "protocol" "TCP"))) }}
{{- end }}
{{- $delivery := list }}
{{- with dig "monthClose" "spec" "monthClose" "delivery" dict .Values.costJobs }}
  {{- with (.mail).port }}{{ $delivery = append $delivery (dict "port" (int .) "protocol" "TCP") }}{{ end }}
{{- end }}
{{- range compact (list (dig "monthClose" "spec" "monthClose" "delivery" "s3" "endpoint" "" .Values.costJobs) $bills.endpoint) }}
  {{- $url := urlParse . }}
  {{- $port := regexFind ":[0-9]+$" $url.host | trimPrefix ":" | default (ternary "443" "80" (eq $url.scheme "https")) }}
  {{- $delivery = append $delivery (dict "port" (atoi $port) "protocol" "TCP") }}
{{- end }}
{{- range include "finops.load" (list . "install/controller/30-network.yaml") | fromJsonArray }}
{{- if .spec.ingress }}{{ include "finops.admit" (list . (include "finops.webhookPorts" $ | fromJsonArray)) }}{{ end }}
{{- $_ := set .spec "egress" (concat .spec.egress $extra) }}
{{- if and $delivery (eq .metadata.name "finops-operator-collectors") }}
  {{- $_ := set .spec "egress" (append .spec.egress (dict "ports" $delivery)) }}
{{- end }}
---
{{ toYaml . }}
{{- end }}
{{- end }}
