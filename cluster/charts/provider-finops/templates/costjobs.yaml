{{- $types := dict "allocations" "ResourceCostCollection" "charges" "SubscriptionChargeCollection" "meters" "CustomMeterCollection" "monthClose" "MonthClose" "cloudCosts" "CloudCostCollection" }}
{{- $accounts := dict "allocations" "finops-operator-allocation-runner" "charges" "finops-operator-charge-runner" "meters" "finops-operator-meter-runner" "monthClose" "finops-operator-close-runner" "cloudCosts" "finops-operator-cloud-runner" }}
{{- $collectors := include "finops.collectors" . | fromJsonArray }}
{{- $jobs := dict "meters" (dict "enabled" true "spec" (dict "interval" "1h")) }}
{{- range $name, $job := .Values.costJobs }}{{ $_ := set $jobs $name $job }}{{ end }}
{{- range $name, $job := $jobs }}
{{- if or (has $name $collectors) (and (has $name (list "monthClose" "cloudCosts")) $job.enabled) }}
{{- if ne (eq $name "monthClose") (not (empty (($job.spec.monthClose).issuer).name)) }}
  {{- fail "costJobs.monthClose needs spec.monthClose.issuer.name, and the other CostJobs take no spec.monthClose" }}
{{- end }}
{{- if ne (eq $name "cloudCosts") (not (empty (($job.spec.cloudCosts).s3).bucket)) }}
  {{- fail "costJobs.cloudCosts needs spec.cloudCosts.s3, and the other CostJobs take no spec.cloudCosts" }}
{{- end }}
---
apiVersion: finops.stakater.com/v1alpha1
kind: CostJob
metadata:
  name: {{ kebabcase $name }}-hourly
  namespace: {{ $.Release.Namespace | quote }}
  labels: {{- include "finops.labels" $ | nindent 4 }}
  annotations:
    finops.stakater.com/service-account: {{ get $accounts $name }}
spec:
  type: {{ get $types $name }}
  {{- toYaml $job.spec | nindent 2 }}
{{- end }}
{{- end }}
