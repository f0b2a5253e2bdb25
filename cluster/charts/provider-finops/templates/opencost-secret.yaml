{{- if and (include "finops.hasOpenCost" .) (not .Values.opencost.existingSecret) }}
{{- if contains "@" (.Values.opencost.url | default "") }}
  {{- fail "opencost.url contains credentials: store the URL in a Secret and set opencost.existingSecret" }}
{{- end }}
apiVersion: v1
kind: Secret
metadata:
  name: finops-operator-opencost-config
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "finops.labels" . | nindent 4 }}
data:
  {{ .Values.opencost.existingSecretKey | quote }}: {{ required "set opencost.url or opencost.existingSecret" .Values.opencost.url | b64enc }}
{{- end }}
