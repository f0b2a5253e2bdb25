{{- if .Values.certManager.enabled }}
{{- $issuerRef := .Values.certManager.issuerRef }}
{{- range include "finops.load" (list . "install/cert-manager/certificate.yaml") | fromJsonArray }}
{{- if eq .kind "Certificate" }}
  {{- $_ := set .spec "secretName" (include "finops.webhookSecret" $) }}
  {{- $_ := set .spec "issuerRef" ($issuerRef | default .spec.issuerRef) }}
{{- end }}
{{- if not (and (eq .kind "Issuer") $issuerRef) }}
---
{{ toYaml . }}
{{- end }}
{{- end }}
{{- end }}
