{{- if .Values.tenantIsolation.enabled }}
{{ include "finops.render" (list . "install/tenant-isolation/*.yaml") }}
{{- end }}
