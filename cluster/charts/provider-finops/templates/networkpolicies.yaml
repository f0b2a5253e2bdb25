{{- if .Values.networkPolicy.enabled }}
{{- range include "finops.load" (list . "install/controller/30-network.yaml") | fromJsonArray }}
{{- $_ := set .spec "egress" (concat .spec.egress ($.Values.networkPolicy.extraEgress | default list)) }}
---
{{ toYaml . }}
{{- end }}
{{- end }}
