{{- $annotations := .Values.serviceAccountAnnotations | default dict }}
{{- $accounts := dict "finops-operator-controller-manager" $annotations.controller "finops-operator-meter-runner" $annotations.meters "finops-operator-close-runner" $annotations.monthClose "finops-operator-cloud-runner" $annotations.cloudCosts }}
{{- range include "finops.load" (list . "install/access/*.yaml") | fromJsonArray }}
{{- if and (eq .kind "ServiceAccount") (get $accounts .metadata.name) }}
  {{- $_ := set .metadata "annotations" (get $accounts .metadata.name) }}
{{- end }}
---
{{ toYaml . }}
{{- end }}
{{ include "finops.render" (list . "rbac/*.yaml") }}
{{- if .Values.opencost.tenantOperator }}
{{ include "finops.render" (list . "install/tenant-operator/*.yaml") }}
{{- end }}
