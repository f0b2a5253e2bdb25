{{- if (.Values.billAllNamespaces).enabled }}
apiVersion: finops.stakater.com/v1alpha1
kind: Offering
metadata:
  name: all-namespaces
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "finops.labels" . | nindent 4 }}
  annotations:
    finops.stakater.com/optional-rates: "true"
    # The Subscriptions outlive the set and the release, and block its deletion.
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
spec:
  pricing:
    resourcePricing:
      - name: cpuHour
      - name: ramGbHour
      - name: gpuHour
      - name: pvGbHour
      - name: networkGb
---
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
        name: all-namespaces
        namespace: {{ .Release.Namespace | quote }}
{{- end }}
