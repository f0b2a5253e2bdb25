{{ include "finops.render" (list . "install/access/*.yaml") }}
{{ include "finops.render" (list . "rbac/*.yaml") }}
{{- if .Values.opencost.tenantOperator }}
{{ include "finops.render" (list . "install/tenant-operator/*.yaml") }}
{{- end }}
