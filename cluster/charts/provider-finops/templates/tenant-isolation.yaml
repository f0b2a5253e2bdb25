{{- if .Values.tenantIsolation.enabled }}
{{- range include "finops.load" (list . "install/tenant-isolation/*.yaml") | fromJsonArray }}
{{- if or (include "finops.reservesPrices" $) (ne .metadata.name "finops-operator-prices-and-collectors") }}
---
{{ toYaml . }}
{{- end }}
{{- end }}
{{- end }}
