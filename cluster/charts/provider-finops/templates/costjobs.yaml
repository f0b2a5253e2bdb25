{{- $types := dict "allocations" "ResourceCostCollection" "charges" "SubscriptionChargeCollection" }}
{{- $accounts := dict "allocations" "finops-operator-allocation-runner" "charges" "finops-operator-charge-runner" }}
{{- range $name, $job := .Values.costJobs }}
{{- if $job.enabled }}
---
apiVersion: finops.stakater.com/v1alpha1
kind: CostJob
metadata:
  name: {{ $name }}-hourly
  namespace: {{ $.Release.Namespace | quote }}
  labels: {{- include "finops.labels" $ | nindent 4 }}
  annotations:
    finops.stakater.com/service-account: {{ get $accounts $name }}
spec:
  type: {{ get $types $name }}
  {{- toYaml $job.spec | nindent 2 }}
{{- end }}
{{- end }}
