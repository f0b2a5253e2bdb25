{{- if (.Values.billAllNamespaces).enabled }}
{{- $offering := include "finops.allNamespacesOffering" . }}
{{- $custom := include "finops.hasExampleMeters" . }}
{{- if and (not $custom) (not (include "finops.hasOpenCost" .)) (include "finops.seesCluster" .) }}
  {{- /* Earlier charts accepted these values, so a release that has them must still upgrade. */}}
  {{- $served := .Capabilities.APIVersions.Has "finops.stakater.com/v1alpha1/Offering" }}
  {{- if not (and $served (lookup "finops.stakater.com/v1alpha1" "Offering" .Release.Namespace $offering)) }}
    {{- fail "billAllNamespaces would bill nothing, because the built-in meters need OpenCost: set examples.meters=true and prometheus.url, or opencost.enabled=true" }}
  {{- end }}
{{- end }}
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata:
  name: {{ $offering }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "finops.labels" . | nindent 4 }}
  annotations:
    {{- if not $custom }}
    finops.stakater.com/optional-rates: "true"
    {{- end }}
    # The Subscriptions outlive the set and the release, and block its deletion.
    {{- include "finops.keep" . | nindent 4 }}
spec:
  pricing:
    {{- if $custom }}
    customMeters:
      {{- range include "finops.examples" (list . "CustomMeter") | fromJsonArray }}
      - name: {{ .metadata.name }}
      {{- end }}
    {{- else }}
    resourcePricing:
      - name: cpuHour
      - name: ramGbHour
      - name: gpuHour
      - name: pvGbHour
      - name: networkGb
    {{- end }}
---
# One set for both Offerings, so that no namespace is subscribed to both.
apiVersion: finops.stakater.com/v1alpha1
kind: SubscriptionSet
metadata:
  name: all-namespaces
  labels: {{- include "finops.labels" . | nindent 4 }}
spec:
  namespaceSelector: {{ .Values.billAllNamespaces.namespaceSelector | default dict | toJson }}
  template:
    spec:
      offeringRef:
        name: {{ $offering }}
        namespace: {{ .Release.Namespace | quote }}
{{- end }}
