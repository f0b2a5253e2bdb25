{{- if .Values.prometheusRule.enabled }}
{{- $disabled := .Values.prometheusRule.disabled | default list }}
{{- $unknown := $disabled }}
{{- $rules := list }}
{{- range include "finops.alerts" . | fromYamlArray }}
  {{- $unknown = without $unknown .alert }}
  {{- if not (has .alert $disabled) }}{{ $rules = append $rules . }}{{ end }}
{{- end }}
{{- with $unknown }}{{ fail (printf "prometheusRule.disabled: unknown alerts %v; see docs/reference/metrics.md for the names" .) }}{{ end }}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: finops-operator
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- mergeOverwrite (include "finops.labels" . | fromYaml) (.Values.prometheusRule.labels | default dict) | toYaml | nindent 4 }}
spec:
  groups:
    - name: provider-finops
      rules: {{- toYaml $rules | nindent 8 }}
{{- end }}
